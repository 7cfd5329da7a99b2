import { readAheadBytesMax } from '../../limits.js';

/**
 * The records that one scan holds before its reader asks for them. All scans of a node share one bound, since a reader may never ask.
 * A scan that finds no room fetches one page at a time.
 */
export class ReadAhead {
  readonly #all: { bytes: number };
  #bytes = 0;

  constructor(all: { bytes: number }) {
    this.#all = all;
  }

  /** Reserves room for these bytes. Returns `false`, and reserves nothing, if there is none. */
  take(bytes: number): boolean {
    if (this.#all.bytes + bytes > readAheadBytesMax) return false;
    this.#all.bytes += bytes;
    this.#bytes += bytes;
    return true;
  }

  /** Gives room back, by default all that this scan holds. */
  give(bytes = this.#bytes): void {
    this.#all.bytes -= bytes;
    this.#bytes -= bytes;
  }
}
