import type { HashIndex } from './hash-index.js';
import type { HashRange } from './hash-range.js';
import type { ReadableMemory } from '../readable-memory.js';

/**
 * Returns the locations of the first records of a range, in hash order. Records with the same hash are never
 * separated, so a walk can continue with `rest`, whatever happened to the index meanwhile.
 */
export function locationsIn({ index, ahead }: ReadableMemory, range: HashRange, countMax: number): Located {
  const located = lookUp(index, range, countMax);
  ahead.headers(located.locations);
  return located;
}

interface Located {
  readonly locations: number[];
  readonly rest: HashRange;
}

function lookUp(index: HashIndex, { first, last }: HashRange, countMax: number): Located {
  const locations: number[] = [];
  let previous = -1;
  for (let from = first; from <= last;) {
    const table = index.tableOf(from | 0);
    const { words } = table;
    for (let slot = table.firstOf(from | 0); table.entries > 0 && 2 * slot < words.length; slot += 1) {
      if (words[2 * slot + 1] === 0) continue;
      const hash = words[2 * slot]! >>> 0;
      if (hash > last) break;
      if (locations.length >= countMax && hash !== previous)
        return { locations, rest: { first: hash, last } };
      locations.push(words[2 * slot + 1]!);
      previous = hash;
    }
    from = table.hashBehind(from);
  }
  return { locations, rest: { first: last + 1, last } };
}
