import { emitWarning } from 'node:process';

import { type AnyStore, checkNames, lifetimeOf, nameOfType, namesOf, PrefixedStore } from '@kv/arguments';

import { ItemWatch, type OwnWrite, type WatchCallback } from './item-watch.js';

export interface KvDriverOptions {
  /** Stands before every key, so that `clear()` deletes nothing else. Default `storage:`. */
  readonly prefix?: string;
  /** Is told why the store has refused or ended a watch, and what a watch's callback has thrown. Default: a warning of the process. */
  readonly onWatchError?: (error: unknown) => void;
}

export interface ItemOptions {
  /** Seconds, as in other drivers. */
  readonly ttl?: number;
}

/** What unstorage needs of a driver. */
export interface KvDriver {
  readonly name: string;
  readonly options: KvDriverOptions;
  getInstance(): AnyStore;
  hasItem(key: string): Promise<boolean>;
  getItem(key: string): Promise<string | null>;
  setItem(key: string, value: string, options?: ItemOptions): Promise<void>;
  removeItem(key: string): Promise<void>;
  getKeys(base?: string): Promise<string[]>;
  clear(base?: string): Promise<void>;
  /** Absent over a client or a store of an earlier release. Then unstorage reports its own writes by itself. */
  watch?(callback: WatchCallback): Promise<() => void>;
  /** Ends the watches. */
  dispose?(): void;
}

const optionNames = namesOf<KvDriverOptions>({ prefix: true, onWatchError: true });

/** `createStorage({ driver: kvDriver(client) })`. Whoever opened the client or the store closes it. */
export function kvDriver(store: AnyStore, options: KvDriverOptions = {}): KvDriver {
  const { prefix = 'storage:', onWatchError = warn } = checkNames(options, optionNames);
  if (typeof onWatchError !== 'function')
    throw new TypeError(`onWatchError: a function is needed, not ${nameOfType(onWatchError)}`);
  const items = new PrefixedStore(store, prefix);
  const watches = new Set<ItemWatch>();

  async function watch(callback: WatchCallback): Promise<() => void> {
    const opened = new ItemWatch(callback, onWatchError);
    watches.add(opened);
    await opened.start((signal) => items.watch(signal));
    return () => unwatch(opened);
  }

  function unwatch(watch: ItemWatch): void {
    watches.delete(watch);
    watch.end();
  }

  async function told(write: OwnWrite, run: () => Promise<void>): Promise<void> {
    const ends = Array.from(watches, (each) => each.beginWrite(write));
    let hasFailed = true;
    try {
      await run();
      hasFailed = false;
    } finally {
      for (const end of ends) end({ hasFailed });
    }
  }

  return {
    name: 'kv',
    options,
    getInstance: () => store,
    hasItem: (key) => items.has(key),
    getItem: async (key) => (await items.get(key)) ?? null,
    setItem: (key, value, { ttl } = {}) =>
      told({ key, value }, () => items.put(key, value, lifetimeOf(ttl && ttl * 1000))),
    removeItem: (key) => told({ key, value: undefined }, () => items.delete(key)),
    getKeys: (base) => items.keys(base),
    clear: (base) => items.clear(base),
    ...(store.watch === undefined ? {} : { watch }),
    dispose: () => watches.forEach(unwatch),
  };
}

function warn(error: unknown): void {
  emitWarning(`a watch of @kv/unstorage met an error: ${String(error)}`);
}
