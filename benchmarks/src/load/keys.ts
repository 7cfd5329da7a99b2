import type { Load } from './load.js';

let cache: { readonly valueBytes: number; readonly keys: string[] } = { valueBytes: -1, keys: [] };

/**
 * Returns at least as many keys as the load needs, each of 14 characters. Each size of value has keys of its own, so that a get finds
 * the size that is measured. The keys are cached, because their garbage would otherwise cause pauses that count as the client's.
 */
export function keysOf({ keys: count, valueBytes }: Load): readonly string[] {
  if (cache.valueBytes !== valueBytes) cache = { valueBytes, keys: [] };
  const { keys } = cache;
  const prefix = valueBytes.toString(36).padStart(3, '0');
  while (keys.length < count) keys.push(`${prefix}-${String(keys.length).padStart(10, '0')}`);
  return keys;
}
