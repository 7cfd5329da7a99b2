/** The options `--prefix` and `--base64`, which select the same keys in every command. */
import { startsWith } from '@kv/access';

import { bytesOfArgument } from '../bytes.js';
import type { CommandContext } from '../command.js';
import { UsageError } from '../errors.js';

export interface PrefixOptions {
  readonly prefix?: string;
  readonly base64?: boolean;
}

export const base64PrefixOption = ['--base64', 'P is given as base64'] as const;

export const noMatch = 'No key of the input begins with the prefix.';

export function prefixOf({ prefix, base64 = false }: PrefixOptions): Uint8Array | undefined {
  if (prefix !== undefined) return bytesOfArgument(prefix, { name: '--prefix', base64 });
  if (base64) throw new UsageError('--base64 applies only to --prefix, which is not given');
  return undefined;
}

/** Without a prefix, no key is excluded. */
export function isExcluded(key: Uint8Array, prefix: Uint8Array | undefined): boolean {
  return prefix !== undefined && !startsWith(key, prefix);
}

/** Returns whether the prefix has excluded every valid record. */
export function matchesNothing(counts: { readonly excluded?: number }): boolean {
  return (counts.excluded ?? 0) > 0 && !hasMatches(counts);
}

/** Returns whether the counts of an import include a record that has the prefix. */
export function hasMatches(counts: object): boolean {
  return Object.entries(counts).some(
    ([name, count]) => count > 0 && name !== 'excluded' && name !== 'invalid',
  );
}

/**
 * Call this when no key has the prefix.
 *
 * @throws UsageError if the prefix ends in `*`, because the user then meant a pattern
 */
export function refuseWildcard(options: PrefixOptions): void {
  if (!endsInStar(options)) return;
  throw new UsageError(
    `no key begins with ${JSON.stringify(options.prefix)}: --prefix takes no wildcard, so leave out the *`,
  );
}

/** @throws UsageError if the prefix ends in `*`, and no key of the cluster has it */
export async function checkWildcard({
  client,
  options,
  global,
  signal,
}: CommandContext<PrefixOptions>): Promise<void> {
  if (!endsInStar(options)) return;
  // A range cannot be read at linearizable, which a delete or a watch accepts.
  const consistency = global.consistency === 'linearizable' ? 'quorum' : global.consistency;
  const range = { prefix: prefixOf(options), limit: 1, consistency, signal };
  const keys: Uint8Array[] = [];
  for await (const key of client.keys(range)) keys.push(key);
  if (keys.length === 0) refuseWildcard(options);
}

/** Base64 has no `*`, so a prefix that is given that way is never taken for a pattern. */
function endsInStar({ prefix }: PrefixOptions): boolean {
  return prefix?.endsWith('*') === true;
}
