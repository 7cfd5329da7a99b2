import { isPromiseAt } from './record-words.js';
import { locationOf, type Segment, slotOf, wordOf } from './segment.js';
import type { SegmentSpace } from './segment-space.js';

/**
 * Visits the live records as they lie in memory, which takes a tenth of the time of a walk through the index. It follows each segment to
 * its current end. So every record that is live when the walk ends was visited, and a key that was written or moved meanwhile may have been
 * visited twice. Promises are left out.
 */
export class SegmentWalk {
  readonly #space: SegmentSpace;
  readonly #visit: (location: number) => void;
  /** The offset up to which each segment was walked. */
  readonly #offsets = new WeakMap<Segment, number>();
  #added: number;

  constructor(space: SegmentSpace, visit: (location: number) => void) {
    this.#space = space;
    this.#visit = visit;
    this.#added = space.recordsAdded;
  }

  /** Goes on by this many records, and returns whether there may be more. */
  step(records: number): boolean {
    const { segments, recordsAdded } = this.#space;
    // A step also takes what has come since the last one, or it would never catch up with a writer of large batches.
    let left = records + recordsAdded - this.#added;
    this.#added = recordsAdded;
    for (const segment of segments) if (segment !== undefined && left > 0) left -= this.#walk(segment, left);
    return left <= 0;
  }

  isAhead(location: number): boolean {
    return wordOf(location) << 2 >= (this.#offsets.get(this.#space.segments[slotOf(location)]!) ?? 0);
  }

  /** Returns the number of records that it has passed, dead ones included. */
  #walk(segment: Segment, recordsMax: number): number {
    let offset = this.#offsets.get(segment) ?? 0;
    let records = 0;
    for (; records < recordsMax && offset < segment.usedBytes; records += 1) {
      const next = segment.next(offset);
      if (next > 0 && !segment.isDead(offset) && !isPromiseAt(segment.words, offset >>> 2))
        this.#visit(locationOf(segment, offset));
      offset = Math.abs(next);
    }
    if (records > 0) this.#offsets.set(segment, offset);
    return records;
  }
}
