import type { LogPosition } from '../../record/log-position.js';
import { batchContinuesFlag } from '../../record/record-layout.js';
import type { AppendedBatch } from '../record-memory.js';
import { flagsAt, lengthAt } from './record-words.js';
import type { Segment } from './segment.js';

/**
 * Tracks the ranges that were appended and not yet taken for the log. Consecutive records add no cost here.
 */
export class AppendedRanges {
  readonly #closed: Range[] = [];
  #open: Range | undefined;
  /** The position up to which records were taken, in units of 8 bytes. */
  #taken = 0;

  get taken(): LogPosition {
    return this.#taken as LogPosition;
  }

  /** Notes that records are appended to the end of this segment from now on. */
  begin(segment: Segment): void {
    this.#close();
    this.#open = { segment, start: segment.usedBytes, end: segment.usedBytes };
  }

  take(bytesMax: number): AppendedBatch {
    this.#close();
    const ranges: Uint8Array[] = [];
    let bytes = 0;
    let records = 0;
    // A batch may end only after a record that completes its atomic batch.
    let whole = true;
    while (this.#closed.length > 0 && !(whole && bytes >= bytesMax && bytes > 0)) {
      const range = this.#closed[0]!;
      const { words } = range.segment;
      let offset = range.start;
      while (offset < range.end && !(whole && bytes >= bytesMax && bytes > 0)) {
        const length = lengthAt(words, offset >>> 2);
        whole = (flagsAt(words, offset >>> 2) & batchContinuesFlag) === 0;
        offset += length;
        bytes += length;
        records += 1;
      }
      ranges.push(range.segment.bytes.subarray(range.start, offset));
      range.start = offset;
      if (offset === range.end) this.#closed.shift();
    }
    this.#taken += bytes / 8;
    return { ranges, bytes, records, position: this.taken };
  }

  /** Closes what was appended so far. The open range continues after it. */
  #close(): void {
    const open = this.#open;
    if (open === undefined) return;
    const end = open.segment.usedBytes;
    if (end > open.start) this.#closed.push({ segment: open.segment, start: open.start, end });
    open.start = end;
  }
}

interface Range {
  readonly segment: Segment;
  start: number;
  readonly end: number;
}
