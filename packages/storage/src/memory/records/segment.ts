import { type RecordView, viewRecord } from '../../record/record.js';
import { copyOf, pooledBytesMax } from './copies.js';
import type { RecoverySegment } from '../record-memory.js';
import { expiryAt, isRemainderAt, lengthAt, verifyAt, verifyInSlices } from './record-words.js';

/** The role of a segment. Only sealed segments may be cleaned. */
export type SegmentState = 'appending' | 'receiving moved records' | 'recovering' | 'sealed';

/**
 * A piece of memory outside of the JavaScript heap with records end to end.
 *
 * A location is one 32-bit word: 11 bits of the segment's slot, 21 bits of where in it the record begins, in units of 8
 * bytes. So there are 2,047 slots (none is 0: location 0 means nothing) of 16 MiB of beginnings each; a segment may be
 * longer, for a record that is.
 */
export class Segment implements RecoverySegment {
  readonly slot: number;
  readonly bytes: Uint8Array;
  readonly words: Int32Array;
  state: SegmentState;
  /** All records lie below this offset. */
  usedBytes = 0;
  /** The total size of the records that the index points at. */
  liveBytes = 0;
  /**
   * No live record with a value expires before this time, in Unix milliseconds. It may be too early, but
   * never too late.
   */
  earliestExpiryMs = Infinity;
  /** The value of `SegmentSpace.sealed` when this segment was sealed. */
  sealedAs = 0;
  /**
   * The log position of the end of the last record, or 0 if the segment's records were not
   * appended for the log.
   */
  lastPosition = 0;
  /**
   * The log position at `breakOffset`, where a long input interrupted this segment. Records below that offset
   * have at most this position.
   */
  breakPosition = 0;
  breakOffset = 0;
  /** Is true once a view of the segment was given out. Its memory is then never reused. */
  isHeld: boolean;

  /**
   * Has one bit for each 8 bytes, which is set if the record that begins there is superseded. Records never
   * change, so they cannot hold that mark, and asking the index would cost the cleaner a cache miss for each.
   * The array is allocated on first use.
   */
  #dead: Int32Array | undefined;

  /** @param memory a multiple of 8 bytes; it need not be zeroed, because unwritten bytes are never exposed */
  constructor(slot: number, memory: ArrayBuffer, state: SegmentState) {
    this.slot = slot;
    this.state = state;
    // Recovery reads files directly into this memory.
    this.isHeld = state === 'recovering';
    this.bytes = new Uint8Array(memory);
    this.words = new Int32Array(memory);
  }

  /** Returns a view of the record at `offset`, which the caller may keep. */
  viewAt(offset: number): RecordView {
    this.isHeld = true;
    return viewRecord(this.bytes, offset, lengthAt(this.words, offset >>> 2));
  }

  /** Works like `viewAt`, but copies a short record, so that the segment is not held. */
  recordAt(offset: number): RecordView {
    const length = lengthAt(this.words, offset >>> 2);
    if (length > pooledBytesMax) return this.viewAt(offset);
    return viewRecord(copyOf(this.bytes, offset, offset + length), 0, length);
  }

  get recordStartsBelow(): number {
    return segmentBytesMax;
  }

  get roomBytes(): number {
    return this.bytes.length - this.usedBytes;
  }

  verify(offset: number, end: number): number {
    return verifyAt(this.words, offset >>> 2, end);
  }

  verifyInSlices(offset: number, end: number): Generator<undefined, number> {
    return verifyInSlices(this.words, offset >>> 2, end);
  }

  /** Position of the record at `offset`; 0 if it was durable before it came here. */
  positionAt(offset: number): number {
    if (this.lastPosition === 0) return 0;
    if (offset < this.breakOffset) return this.breakPosition;
    return this.breakPosition + ((offset - this.breakOffset) >>> 3) + 1;
  }

  /** Marks the record at `offset` as superseded, permanently. */
  markDead(offset: number): void {
    const dead = (this.#dead ??= new Int32Array((Math.min(this.bytes.length, segmentBytesMax) >>> 8) + 1));
    dead[offset >>> 8]! |= 1 << (offset >>> 3);
  }

  /** Prefetches the word that `markDead` will change. The result has no meaning. */
  touchDead(offset: number): number {
    return this.#dead === undefined ? 0 : this.#dead[offset >>> 8]!;
  }

  isDead(offset: number): boolean {
    return this.#dead !== undefined && ((this.#dead[offset >>> 8]! >>> (offset >>> 3)) & 1) !== 0;
  }

  /** Marks a gap between records, with a negative number in place of a record's length. */
  skip(offset: number, bytes: number): void {
    this.words[(offset >>> 2) + 1] = ~bytes;
  }

  /**
   * Returns the offset after the record at `offset`, live or not. The result is negated if there is a gap
   * instead of a record.
   */
  next(offset: number): number {
    const length = lengthAt(this.words, offset >>> 2);
    return length > 0 ? offset + length : -(offset + ~length);
  }

  /**
   * Notes the expiry of the new record at `offset`. A remainder is ignored, because it has no
   * value left to drop.
   */
  noteExpiry(offset: number): void {
    const record = offset >>> 2;
    const expiresAtMs = expiryAt(this.words, record);
    if (expiresAtMs === 0 || isRemainderAt(this.words, record)) return;
    this.expiresFrom(expiresAtMs);
  }

  /** Makes the sweep visit this segment once that time has come. */
  expiresFrom(expiresAtMs: number): void {
    if (expiresAtMs < this.earliestExpiryMs) this.earliestExpiryMs = expiresAtMs;
  }
}

/** Allocates uninitialized memory outside of Node's buffer pool. */
export function allocateMemory(bytes: number): ArrayBuffer {
  return Buffer.allocUnsafeSlow((bytes + 7) & ~7).buffer;
}

export const slotBits = 11;
const unitBits = 32 - slotBits;
export const segmentSlots = 1 << slotBits;

/** How far into a segment records may begin. */
export const segmentBytesMax = (1 << unitBits) * 8;

export function locationOf(segment: Segment, offset: number): number {
  return (segment.slot << unitBits) | (offset >>> 3);
}

export function slotOf(location: number): number {
  return location >>> unitBits;
}

/** Number of the record's first word. */
export function wordOf(location: number): number {
  return (location & ((1 << unitBits) - 1)) << 1;
}
