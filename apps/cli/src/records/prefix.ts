/** The options `--prefix` and `--base64`, which select the same keys in an export and in an import. */
import { startsWith } from '@kv/access';

import { bytesOfArgument } from '../bytes.js';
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
  const isMatch = ([name, count]: [string, number]) => count > 0 && name !== 'excluded' && name !== 'invalid';
  return (counts.excluded ?? 0) > 0 && !Object.entries(counts).some(isMatch);
}
