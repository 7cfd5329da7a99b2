/** The engine counts the memory of the prefixes that have a quota, and after them of those to evict. */
import type { StorageEngine } from '@kv/storage';

import type { NodeOptions } from '../options.js';
import { quotaPrefixesOf } from '../usage/quotas.js';

export function countedPrefixesOf(options: NodeOptions): Uint8Array[] {
  // The engine takes no prefix that begins with another.
  const named = [...new Set(options.evictPrefixes)];
  const outermost = named.filter(
    (prefix) => !named.some((other) => other !== prefix && prefix.startsWith(other)),
  );
  return [...quotaPrefixesOf(options), ...outermost.map((prefix) => Buffer.from(prefix))];
}

export function evictableBytesOf(
  { prefixBytes }: Pick<StorageEngine, 'prefixBytes'>,
  { quotas = {} }: NodeOptions,
): () => number {
  const first = Object.keys(quotas).length;
  return () => {
    let bytes = 0;
    for (let index = first; index < prefixBytes.length; index += 1) bytes += prefixBytes[index]!;
    return bytes;
  };
}
