import { open } from 'lmdb';

import type { Key, OpenOptions, System } from './system.js';

/** A write's promise resolves once the write is visible. Its `flushed` resolves once it is synced. */
type Written = Promise<boolean> & { readonly flushed: Promise<unknown> };

/** In lmdb-js reads are synchronous, and the writes of one turn of the event loop share a transaction. */
export function openLmdb({ directory, durability, keys }: OpenOptions): System {
  const isDurable = durability === 'always';
  const database = open<Buffer, Key>(directory, {
    encoding: 'binary',
    ...(keys === 'bytes' ? { keyEncoding: 'binary' } : {}),
    ...(isDurable ? { separateFlushed: true } : { noSync: true }),
  });
  const put = (key: Key, value: Buffer): Promise<unknown> => {
    const written = database.put(key, value);
    return isDurable ? (written as Written).flushed : written;
  };
  return {
    write(given, values) {
      let last: Promise<unknown> | undefined;
      for (let index = 0; index < given.length; index += 1) last = put(given[index]!, values[index]!);
      return last;
    },
    read(given) {
      let sum = 0;
      // `getBinaryFast` returns a view that is valid until the next call.
      for (const key of given) sum += database.getBinaryFast(key)![0]!;
      return sum;
    },
    put,
    close: () => database.close(),
  };
}
