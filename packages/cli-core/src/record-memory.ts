import type { StoredRecord } from './ports.js';

/** These follow how a node counts its memory. Tests compare the results with a node's own figure. */
const recordBytes = { fixed: 32, expiry: 8, alignment: 8 };
const usedPerLiveByte = 1.4;

/** A node's index takes at least this much for each key. */
export const indexBytesPerKey = 16;

/** A node evicts once its keys take this share of its memory limit. */
export const evictionShare = 0.7;

/** Returns what a record counts against a node's memory limit, without its share of the index. */
export function memoryBytesOf({ key, value, expiresAtMs }: StoredRecord): number {
  const { fixed, expiry, alignment } = recordBytes;
  const alignedBytes = Math.ceil((key.length + value.length) / alignment) * alignment;
  return usedPerLiveByte * (fixed + (expiresAtMs === undefined ? 0 : expiry) + alignedBytes);
}
