import type { KeyOrder } from '../memory/key-order/key-order.js';
import type { KeyRange } from '../memory/key-order/key-range.js';
import type { ReadableMemory } from '../memory/readable-memory.js';
import type { StoredRecord } from '../record/log-position.js';

/**
 * Yields the records of a range in key order. Each is read only when it is reached, so writes
 * may continue meanwhile.
 */
export function* scanKeys(
  memory: ReadableMemory,
  orderOf: () => KeyOrder,
  range: KeyRange,
): Generator<StoredRecord, void> {
  let last: Uint8Array | undefined;
  for (let count = keysAtOnceMin; ; count = keysAtOnceMax) {
    const keys: Uint8Array[] = [];
    for (const key of range.in(orderOf().keys(), last)) {
      // Copy the key, because the list's view is valid only until the list changes.
      keys.push(key.slice());
      if (keys.length === count) break;
    }
    for (const key of keys) {
      const location = memory.find(key);
      if (location === 0) continue;
      yield { record: memory.viewAt(location), position: memory.positionAt(location) };
    }
    if (keys.length < count) return;
    last = keys.at(-1);
  }
}

/** The first group is small, so that a caller that wants one record does not wait for many. */
const keysAtOnceMin = 4;
const keysAtOnceMax = 64;
