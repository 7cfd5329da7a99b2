import type { CleaningLimits } from './cleaner.js';
import { expiryAt, isRemainderAt } from './records/record-words.js';
import { locationOf, type Segment } from './records/segment.js';
import type { SegmentedMemory } from './segmented-memory.js';

/**
 * Forgets expired records, in slices, or drops their values where this is not the only copy: forgotten by one replica, they would come
 * back from another.
 *
 * Each segment knows a time before which none of its records expires, so records without a time to live cost
 * nothing, and a segment is swept only when something in it may have expired.
 */
export class ExpirySweep {
  readonly #memory: SegmentedMemory;
  #segment: Segment | undefined;
  #offset = 0;

  constructor(memory: SegmentedMemory) {
    this.#memory = memory;
  }

  /** A lower bound on the next expiry in Unix milliseconds, or Infinity if there is none. */
  get nextExpiryMs(): number {
    let next = Infinity;
    for (const segment of this.#memory.space.segments) {
      if (segment !== undefined && segment.earliestExpiryMs < next) next = segment.earliestExpiryMs;
    }
    return next;
  }

  /** @returns whether there is more to do */
  sweep({ nowMs, durableUpTo, bytesMax = sliceBytes }: CleaningLimits): boolean {
    for (let left = bytesMax; left > 0;) {
      const segment = (this.#segment ??= this.#choose(nowMs));
      if (segment === undefined) return false;
      left -= this.#sweepOf(segment, left, { nowMs, durableUpTo });
    }
    return true;
  }

  #choose(nowMs: number): Segment | undefined {
    const found = this.#memory.space.segments.find(
      (segment) => segment !== undefined && segment.earliestExpiryMs <= nowMs,
    );
    if (found === undefined) return undefined;
    this.#offset = 0;
    // The sweep notes the expiries of the remaining records again, as do new writes.
    found.earliestExpiryMs = Infinity;
    return found;
  }

  /** @returns the number of bytes examined */
  #sweepOf(segment: Segment, bytesMax: number, limits: CleaningLimits): number {
    const start = this.#offset;
    const stands = this.#memory.space.segments[segment.slot] === segment;
    let offset = start;
    while (stands && offset < segment.usedBytes && offset - start < bytesMax) {
      const next = segment.next(offset);
      if (next > 0 && !segment.isDead(offset)) this.#look(segment, offset, limits);
      offset = Math.abs(next);
    }
    this.#offset = offset;
    if (!stands || offset >= segment.usedBytes) this.#segment = undefined;
    return Math.max(1, offset - start);
  }

  #look(segment: Segment, offset: number, { nowMs, durableUpTo }: CleaningLimits): void {
    const { words } = segment;
    const expiresAtMs = expiryAt(words, offset >>> 2);
    if (expiresAtMs === 0 || isRemainderAt(words, offset >>> 2)) return;
    const location = locationOf(segment, offset);
    if (expiresAtMs > nowMs) segment.noteExpiry(offset);
    else if (!this.#memory.retainTombstones) this.#memory.forget(location);
    // A record that the log has not written yet is left for the next sweep.
    else if (segment.positionAt(offset) > durableUpTo) segment.expiresFrom(nowMs + 1);
    else this.#memory.dropValue(location);
  }
}

const sliceBytes = 512 * 1024;
