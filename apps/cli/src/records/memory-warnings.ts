/**
 * Tells the operator before the first write that an input will not fit into the nodes. It is an estimate, so
 * the import goes on.
 */
import { startsWith } from '@kv/access';
import { evictionShare, type MemberStatus, memberStatuses } from '@kv/cli-core';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { CommandContext } from '../command.js';
import { formatBytes } from '../terminal/format.js';
import type { SampledKey, SizeSample } from './size-sample.js';

/** A smaller input fits into every node that is meant for use, so the nodes are not asked. */
const inputBytesMin = 256 * 1024;

/** What the input needs on one node. */
interface Need {
  readonly id: string;
  readonly limitBytes: number;
  readonly allBytes: number;
  /** The memory of the keys that the node may not evict. */
  readonly keptBytes: number;
}

export async function warnOfMemory(
  sample: SizeSample,
  context: Pick<CommandContext, 'client' | 'io' | 'signal' | 'err'>,
): Promise<void> {
  const keys = sample.keys();
  if (sumOf(keys) < inputBytesMin) return;
  const needs = (await memberStatuses(context))
    .map((member) => needOf(member, keys))
    .filter(({ limitBytes }) => limitBytes > 0);
  const full = needs.filter(({ keptBytes, limitBytes }) => keptBytes > limitBytes);
  if (full.length > 0) {
    const sizes = full.map((need) => textOf(need.keptBytes, need)).join(', ');
    await context.err.line(
      `warning: the input needs more memory than the nodes have, so some records will fail: ${sizes}. Raise --memory-limit, or add nodes`,
    );
  }
  const evicting = needs.filter(
    ({ allBytes, keptBytes, limitBytes }) => allBytes > keptBytes && allBytes > evictionShare * limitBytes,
  );
  if (evicting.length > 0) {
    const sizes = evicting.map((need) => textOf(need.allBytes, need)).join(', ');
    await context.err.line(
      `warning: keys under an --evict-prefix will be evicted, although they count as imported. Eviction begins at ${100 * evictionShare} % of the memory limit, and the input needs ${sizes}`,
    );
  }
}

function needOf({ member, status, owns }: MemberStatus, keys: readonly SampledKey[]): Need {
  const prefixes = (status.eviction?.prefixes ?? []).map((prefix) => Buffer.from(prefix));
  const owned = keys.filter(({ key }) => owns[partitionOfHash(hashKey(key), owns.length)]);
  const kept = owned.filter(({ key }) => !prefixes.some((prefix) => startsWith(key, prefix)));
  return { id: member.id, limitBytes: status.memoryBytesMax, allBytes: sumOf(owned), keptBytes: sumOf(kept) };
}

function sumOf(keys: readonly SampledKey[]): number {
  return keys.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
}

function textOf(bytes: number, { id, limitBytes }: Need): string {
  return `about ${formatBytes(Math.ceil(bytes))} of ${formatBytes(limitBytes)} on ${id}`;
}
