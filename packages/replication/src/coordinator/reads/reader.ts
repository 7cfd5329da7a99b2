import type { KeyBounds } from '../../messages/replica.js';
import type { Batcher } from '../batching/batcher.js';
import { promised, started } from '../caller.js';
import type { Lasting } from '../context.js';
import type { CallOptions, GetResult, RangeResult } from '../requests.js';
import { entryOf } from '../scans/page.js';
import { readRange } from '../scans/range.js';
import { Read } from './read.js';
import { partitionsAmong, reachesQuorum, reconcile } from './reconcile.js';

/** Makes strong reads that ask only some of the members, in one view. Watches read through it (rule *Watch reads*). */
export interface Reader {
  readonly get: (key: Uint8Array) => Promise<GetResult>;
  /** Reads the next entries, up to the limit and as many as fit into one page. */
  readonly range: (
    bounds: KeyBounds & { readonly limit: number },
    options: CallOptions,
  ) => Promise<RangeResult>;
  /** Returns whether the members are a quorum of the owners of each key that may be read. */
  readonly hasQuorum: () => boolean;
  /** Repairs the differences between the members, so that they can do without one that has just left (rule *Watch sources*). */
  readonly reconcile: () => Promise<void>;
  close(): void;
}

export interface ReaderPorts {
  /** All owners of the keys that may be read. */
  readonly owners: readonly number[];
  /** Called when a read has joined its key's queue (rule *Strong reads*), which counts the replies of any owners. */
  readonly onQueued: (key: Uint8Array) => void;
}

/** @param open makes a batcher that reaches only the reader's members, and confirms pages with the given `get` */
export function createReader(
  open: (get: Lasting['get']) => { readonly batcher: Batcher; readonly close: () => void },
  { owners, onQueued }: ReaderPorts,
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
      const range = { ...bounds, level: 'quorum', waitsForSort: false } as const;
      const { records, rest } = await readRange(batcher.context, range, options);
      return { entries: records.map(entryOf), rest };
    },
    hasQuorum: () => reachesQuorum(batcher.context, partitionsAmong(batcher.context, owners)),
    reconcile: () => reconcile(batcher.context, partitionsAmong(batcher.context, owners)),
    close,
  };
}
