import { compareBytes } from '../../record/compare-bytes.js';
import type { ReadableMemory } from '../readable-memory.js';
import { compareAt, type KeyRange } from './key-range.js';
import { OrderedKeys } from './ordered-keys.js';
import { type Slices, walkAllKeys } from './walk-keys.js';

/** A search for the few keys of a range. It takes a tenth of the work of sorting all keys, and serves requests until they are sorted. */
export class KeySearch {
  readonly range: KeyRange;
  readonly name: string;
  readonly found = new OrderedKeys();

  constructor(range: KeyRange) {
    this.range = range;
    this.name = range.toString();
  }

  /** Is true if the range has too many keys, so that only some were found. */
  get isInVain(): boolean {
    return this.found.size > foundMax;
  }
}

/** Runs the searches in one walk. The edges of their ranges cut all keys into spans, and a binary search finds the span of each key. */
export function searchKeys(memory: ReadableMemory, searches: readonly KeySearch[]): Slices {
  const edges = [new Uint8Array(0), ...searches.flatMap(({ range }) => range.edges())]
    .sort(compareBytes)
    .filter((edge, index, sorted) => index === 0 || compareBytes(edge, sorted[index - 1]!) !== 0);
  const searchesOfSpans = edges.map((edge) =>
    searches.filter(({ range }) => range.holds(edge, 0, edge.length)),
  );
  let span = 0;
  return walkAllKeys(memory, searchedAtOnce, (bytes, start, length) => {
    // Most keys lie in the span of the key before them.
    let high = span;
    if (span > 0 && compareAt(bytes, start, length, edges[span]!) < 0) span = 0;
    else if (span + 1 < edges.length && compareAt(bytes, start, length, edges[span + 1]!) >= 0)
      high = edges.length - 1;
    while (span < high) {
      const middle = (span + high + 1) >>> 1;
      if (compareAt(bytes, start, length, edges[middle]!) >= 0) span = middle;
      else high = middle - 1;
    }
    const concerned = searchesOfSpans[span]!;
    for (let index = concerned.length - 1; index >= 0; index -= 1) {
      if (concerned[index]!.isInVain) concerned.splice(index, 1);
      else concerned[index]!.found.insert(bytes.subarray(start, start + length));
    }
  });
}

/** This many keys are put in order within a millisecond. */
const foundMax = 1_024;

/** A slice takes about two milliseconds. That is twice a slice of the sort, because somebody waits for a search. */
const searchedAtOnce = 32_768;
