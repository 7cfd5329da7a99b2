import { KvError } from '@kv/errors';

import type { LogPosition } from '../../record/log-position.js';
import { AppendedRanges } from './appended-ranges.js';
import { allocateMemory, Segment, segmentBytesMax, segmentSlots, type SegmentState } from './segment.js';
import { SpareMemory } from './spare-memory.js';

/**
 * Manages all segments: those for appending, those that cleaning moves records to, and the sealed ones. New
 * segments are small at first, so that a small store stays small. Later they grow with the store, so that
 * their unused ends stay in proportion.
 */
export class SegmentSpace {
  /** The segments, indexed by slot. */
  readonly segments: (Segment | undefined)[] = [undefined];
  /** The number of records that were appended or moved since opening. */
  recordsAdded = 0;
  readonly #freeSlots: number[] = [];
  readonly ranges: AppendedRanges | undefined;
  #appending: Segment | undefined;
  /** A segment that was made for one long input, which fills it. */
  #long: Segment | undefined;
  #receiving: Segment | undefined;
  /** The bytes that were appended since opening, in units of 8. */
  #appended = 0;
  #usedBytes = 0;
  readonly #spare = new SpareMemory();
  #reservedBytes = 0;
  #sealed = 0;

  /** @param options.logged whether a log takes the appended records */
  constructor({ logged }: { readonly logged: boolean }) {
    this.ranges = logged ? new AppendedRanges() : undefined;
  }

  get appended(): LogPosition {
    return this.#appended as LogPosition;
  }

  /** The used bytes of all segments: live records, dead ones, and gaps. */
  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** The part of `usedBytes` that recovery has not sealed yet. */
  get reservedBytes(): number {
    return this.#reservedBytes;
  }

  /** How many more segments there can be. */
  get segmentsLeft(): number {
    return segmentSlots - this.segments.length + this.#freeSlots.length;
  }

  /** The number of segments that were sealed so far, by which a segment's age is measured. */
  get sealed(): number {
    return this.#sealed;
  }

  /**
   * Returns a segment with room for this many bytes at its end. Call `append` in the same turn to keep them;
   * otherwise they may be overwritten.
   */
  roomFor(bytes: number): Segment {
    if (this.#long !== undefined) this.#endLong(this.#long);
    const appending = this.#appending;
    if (appending !== undefined && bytes <= appending.roomBytes) return appending;
    return this.#openFor(bytes);
  }

  /** Commits the next `bytes` of the segment from `roomFor` as a record. */
  append(segment: Segment, bytes: number): void {
    if (segment.usedBytes === 0 && segment === this.#long) {
      segment.breakPosition = this.#appended;
      this.ranges?.begin(segment);
    }
    this.recordsAdded += 1;
    segment.usedBytes += bytes;
    this.#usedBytes += bytes;
    this.#appended += bytes >>> 3;
    segment.lastPosition = this.#appended;
  }

  /** Like `roomFor`, for records that are moved; `receive` makes them count. */
  roomForMoved(bytes: number): Segment {
    const receiving = this.#receiving;
    if (receiving !== undefined && bytes <= receiving.roomBytes) return receiving;
    if (bytes > this.#nextBytes() >>> 1) return this.#create(bytes, 'receiving moved records');
    if (receiving !== undefined) this.#seal(receiving);
    return (this.#receiving = this.#create(this.#nextBytes(), 'receiving moved records'));
  }

  receive(segment: Segment, bytes: number): void {
    this.recordsAdded += 1;
    segment.usedBytes += bytes;
    this.#usedBytes += bytes;
    if (segment !== this.#receiving) this.#seal(segment);
  }

  /** Creates a segment for recovery. It counts as fully used until it is sealed. */
  reserve(bytes: number): Segment {
    const segment = this.#create(Math.max(8, (bytes + 7) & ~7), 'recovering');
    this.#usedBytes += segment.bytes.length;
    this.#reservedBytes += segment.bytes.length;
    return segment;
  }

  /** @param usedBytes the offset after the last adopted record */
  sealRecovered(segment: Segment, usedBytes: number): void {
    this.#usedBytes += usedBytes - segment.bytes.length;
    this.#reservedBytes -= segment.bytes.length;
    segment.usedBytes = usedBytes;
    this.#seal(segment);
    if (segment.liveBytes === 0) this.drop(segment);
  }

  /**
   * Frees a segment's slot. Its memory is reused unless somebody may have a view of it; then it is left to
   * the garbage collector.
   */
  drop(segment: Segment): void {
    if (!segment.isHeld) this.#spare.put(segment.bytes.buffer as ArrayBuffer);
    this.segments[segment.slot] = undefined;
    this.#freeSlots.push(segment.slot);
    this.#usedBytes -= segment.usedBytes;
    // A store that has shrunk to less than one piece will not ask for such a piece soon.
    this.#spare.keepUpTo(this.#usedBytes);
  }

  /**
   * Seals the open segments that are larger than all live records together. Otherwise a store that has shrunk
   * could never clean them.
   */
  sealOversized(liveBytes: number): void {
    const isOversized = ({ bytes }: Segment): boolean =>
      bytes.length > Math.max(liveBytes, oversizedBytesMin);
    if (this.#long !== undefined) this.#endLong(this.#long);
    if (this.#appending !== undefined && isOversized(this.#appending)) this.#beginAppending(segmentBytesMin);
    if (this.#receiving === undefined || !isOversized(this.#receiving)) return;
    this.#seal(this.#receiving);
    this.#receiving = undefined;
  }

  #openFor(bytes: number): Segment {
    const next = this.#nextBytes();
    // A long record gets a segment of its own: the rest of the present one would be wasted on it.
    if (bytes > next >>> 1 && this.#appending !== undefined) {
      return (this.#long = this.#create(bytes, 'appending'));
    }
    return this.#beginAppending(Math.max(next, bytes));
  }

  #beginAppending(bytes: number): Segment {
    const segment = this.#create(bytes, 'appending');
    segment.breakPosition = this.#appended;
    if (this.#appending !== undefined) this.#seal(this.#appending);
    this.#appending = segment;
    this.ranges?.begin(segment);
    return segment;
  }

  /**
   * Ends the segment of a long input. That input may have many records, so this waits until
   * room for the next is requested.
   */
  #endLong(segment: Segment): void {
    this.#long = undefined;
    if (segment.usedBytes === 0) {
      // None of its input was kept.
      this.drop(segment);
      return;
    }
    this.#seal(segment);
    const appending = this.#appending;
    if (appending === undefined) return;
    // The log's order is: what was appended before, the long segment, and what is appended afterwards.
    this.ranges?.begin(appending);
    appending.breakOffset = appending.usedBytes;
    appending.breakPosition = this.#appended;
  }

  #seal(segment: Segment): void {
    segment.state = 'sealed';
    this.#sealed += 1;
    segment.sealedAs = this.#sealed;
  }

  #nextBytes(): number {
    let bytes = segmentBytesMin;
    while (bytes < segmentBytesMax && bytes * segmentsAimedAt < this.#usedBytes) bytes *= 2;
    return bytes;
  }

  #create(bytes: number, state: SegmentState): Segment {
    const slot = this.#freeSlots.pop() ?? this.segments.length;
    if (slot >= segmentSlots) {
      throw new KvError('memory-full', 'no store holds more than 32 GiB of records', {
        outcome: 'not-applied',
      });
    }
    const length = (bytes + 7) & ~7;
    const memory = this.#spare.take(length) ?? allocateMemory(length);
    const segment = new Segment(slot, memory, state);
    this.segments[slot] = segment;
    return segment;
  }
}

/** The first segments have this size, so that a small store takes little memory and opens fast. */
export const segmentBytesMin = 16 * 1024;

/** Smaller segments waste too little to be sealed early. */
const oversizedBytesMin = 256 * 1024;

/** A new segment is sized at about the store divided by this number. */
const segmentsAimedAt = 24;
