import { totalmem } from 'node:os';

import { type Encoding, type KvStore, open } from '@kv/storage';

import type { OpenOptions, System } from './system.js';

/** Opens the embedded store. It writes groups as batches, and reads values as views. */
export async function openKv({ directory, durability, keys }: OpenOptions): Promise<System> {
  const keyEncoding: Encoding = keys === 'bytes' ? 'binary' : 'utf8';
  const store = (await open(directory, {
    durability,
    keyEncoding,
    valueEncoding: 'view',
    memoryBytesMax: Math.floor(totalmem() * 0.8),
  })) as KvStore<Encoding, 'view'>;
  return {
    write(given, values) {
      return store.batch(given.map((key, index) => ({ type: 'put', key, value: values[index]! })));
    },
    read(given) {
      let sum = 0;
      for (const key of given) sum += store.get(key)![0]!;
      return sum;
    },
    readGroup(given) {
      let sum = 0;
      for (const value of store.getMany(given)) sum += value![0]!;
      return sum;
    },
    put: (key, value) => store.put(key, value),
    checkpoint: () => store.snapshot(),
    close: () => store.close(),
  };
}
