import { aheadPageBytes, readAheadBytesMax } from '../../limits.js';
import type { MergedPage } from './page-request.js';

export interface PageAhead {
  /** Gives the page's room back, and returns the page. Returns undefined if it was dropped, and has to be fetched again. */
  claim(): Promise<MergedPage> | undefined;
}

/**
 * The records that one scan holds before its reader asks for them. All scans of a node share one bound, since a reader may never ask.
 * A scan that finds no room fetches one page at a time.
 */
export class ReadAhead {
  readonly #all: { bytes: number };
  #bytes = 0;
  #isClosed = false;

  constructor(all: { bytes: number }) {
    this.#all = all;
  }

  /** Reserves room for these bytes. Returns `false`, and reserves nothing, if there is none. */
  take(bytes: number): boolean {
    if (this.#isClosed || this.#all.bytes + bytes > readAheadBytesMax) return false;
    this.#all.bytes += bytes;
    this.#bytes += bytes;
    return true;
  }

  /** Fetches a page if there is room. A page that is larger than expected takes more room when it arrives, or is dropped. */
  fetch(begin: () => Promise<MergedPage>): PageAhead | undefined {
    if (!this.take(aheadPageBytes)) return undefined;
    let heldBytes = aheadPageBytes;
    let isClaimed = false;
    let page: Promise<MergedPage> | undefined = begin();
    const measure = ({ records }: MergedPage): void => {
      const bytes = records.reduce((sum, { value }) => sum + value.length, 0);
      if (isClaimed || bytes <= heldBytes) return;
      if (this.take(bytes - heldBytes)) heldBytes = bytes;
      else page = undefined;
    };
    page.then(measure, () => undefined);
    return {
      claim: () => {
        isClaimed = true;
        this.give(heldBytes);
        return page;
      },
    };
  }

  /** Gives all room back. Pages that are still in flight take no more. */
  close(): void {
    this.#isClosed = true;
    this.give();
  }

  /** Gives room back, by default all that this scan holds. */
  give(bytes = this.#bytes): void {
    this.#all.bytes -= bytes;
    this.#bytes -= bytes;
  }
}
