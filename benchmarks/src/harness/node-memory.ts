import { setTimeout as sleep } from 'node:timers/promises';

import type { KvClient } from '@kv/client';

import { megabytes, print } from './output.js';

interface Cluster {
  readonly client: KvClient;
  readonly endpoints: readonly string[];
}

interface Memory {
  readonly bytes: number;
  readonly remainders: number;
  readonly remainderBytes: number;
}

const purgeMsMax = 60_000;

/** Prints the memory of the fullest node before some work, at its end, and once its tombstones and promises are purged. */
export async function printMemoryAround(cluster: Cluster, work: () => Promise<void>): Promise<void> {
  const before = await settledMemory(cluster);
  await work();
  const endMs = performance.now();
  const atEnd = await memory(cluster);
  const after = await settledMemory(cluster);
  for (const [when, { bytes, remainders }] of [
    ['before', before],
    ['at the end', atEnd],
    [`${Math.round((performance.now() - endMs) / 1_000)} s later`, after],
  ] as const)
    print(`  memory of the fullest node ${when}: ${megabytes(bytes)}, ${remainders} remainders`);
}

async function settledMemory(cluster: Cluster): Promise<Memory> {
  const giveUpAtMs = performance.now() + purgeMsMax;
  while ((await memory(cluster)).remainderBytes > 0 && performance.now() < giveUpAtMs) await sleep(500);
  // The cleaner frees segments shortly after their records are gone.
  await sleep(2_000);
  return memory(cluster);
}

async function memory({ client, endpoints }: Cluster): Promise<Memory> {
  const statuses = await Promise.all(endpoints.map((endpoint) => client.status(endpoint)));
  return {
    bytes: Math.max(...statuses.map((status) => status.memoryBytes)),
    remainders: Math.max(...statuses.map((status) => status.tombstones)),
    remainderBytes: Math.max(...statuses.map((status) => status.purging?.remainderBytes ?? 0)),
  };
}
