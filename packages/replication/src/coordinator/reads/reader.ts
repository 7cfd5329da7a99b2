import type { KeyBounds } from '../../messages/replica.js';
import type { Batcher } from '../batching/batcher.js';
import { promised, started } from '../caller.js';
import type { Lasting } from '../context.js';
import type { CallOptions, GetResult, RangeResult } from '../requests.js';
import { entryOf } from '../scans/page.js';
import { readRange } from '../scans/range.js';
import { Read } from './read.js';

/** Makes strong reads that ask only some of the members, in one view. Watches read through it (rule 42). */
export interface Reader {
  readonly get: (key: Uint8Array) => Promise<GetResult>;
  /** Reads as many of the next entries as fit into one page. */
  readonly range: (bounds: KeyBounds, options: CallOptions) => Promise<RangeResult>;
  close(): void;
}

export interface ReaderPorts {
  /** Called when a read has joined its key's queue (rule 29), which counts the replies of any owners. */
  readonly onQueued: (key: Uint8Array) => void;
}

/** @param open makes a batcher that reaches only the reader's members, and confirms pages with the given `get` */
export function createReader(
  open: (get: Lasting['get']) => { readonly batcher: Batcher; readonly close: () => void },
  { onQueued }: ReaderPorts,
): Reader {
  const get = (key: Uint8Array, options: CallOptions = {}): Promise<GetResult> => {
    batcher.context.counters.watchReads += 1;
    const read = { key, level: 'quorum', onQueued } as const;
    return promised((caller) => started(new Read(batcher, read, options, caller)), undefined);
  };
  const { batcher, close } = open(({ key }, options) => get(key, options));
  return {
    get,
    range: async (bounds, options) => {
      // A client takes a long silence of its watch for a fault. So it is told that the keys are being sorted, and calls again.
      const range = { ...bounds, limit: Infinity, level: 'quorum', waitsForSort: false } as const;
      const { records, rest } = await readRange(batcher.context, range, options);
      return { entries: records.map(entryOf), rest };
    },
    close,
  };
}
