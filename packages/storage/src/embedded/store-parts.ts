import type { LocalEngine } from '../engine/local-engine.js';
import { KeyList } from '../memory/records/key-list.js';
import { Appender } from './appender.js';
import { EmbeddedTransactions } from './embedded-transactions.js';
import { EmbeddedUpdates } from './embedded-updates.js';
import { EmbeddedWatches, type WatchPorts } from './embedded-watches.js';
import type { AnyEncoding } from './encodings.js';
import { RangeReader } from './range-reader.js';
import { StoreCodecs } from './store-codecs.js';
import type { ResolvedStoreOptions } from './store-options.js';
import { Updater } from './updater.js';

/** The state that a store shares with its namespaces and typed stores, which own nothing but their codecs. */
export class StoreParts<KeyEncoding extends AnyEncoding, ValueEncoding extends AnyEncoding> {
  readonly appender: Appender;
  readonly updates: EmbeddedUpdates;
  readonly updater: Updater;
  readonly transactions: EmbeddedTransactions<KeyEncoding, ValueEncoding>;
  readonly watches: EmbeddedWatches;
  /** The reusable list, which is undefined while it is in use. */
  #keyList: KeyList | undefined = new KeyList();

  constructor(
    readonly engine: LocalEngine,
    readonly options: ResolvedStoreOptions<KeyEncoding, ValueEncoding>,
    readonly ports: WatchPorts,
  ) {
    const codecs = new StoreCodecs(options, '');
    const appender = new Appender(engine, ports.clock, options);
    const updates = new EmbeddedUpdates(engine, codecs, {
      find: (key) => {
        engine.memory.key.load(key);
        return this.findLoaded();
      },
      append: (key, value, expiresAtMs) => {
        engine.memory.key.load(key);
        appender.putLoaded(value, expiresAtMs);
        return appender.newest;
      },
      throwIfReadOnly: () => appender.throwIfReadOnly(),
    });
    this.appender = appender;
    this.updates = updates;
    // A caller awaits the time-out of an update, so the process must live to see it.
    const awaited = { ...ports, timers: ports.keepAliveTimers };
    this.updater = new Updater(updates, awaited);
    this.transactions = new EmbeddedTransactions({ engine, codecs, updates, appender }, awaited);
    this.watches = new EmbeddedWatches(engine, ports, options);
  }

  /** Returns the location of the loaded key's record, or 0 if there is none or it has expired. */
  findLoaded(): number {
    const location = this.engine.findLoaded();
    if (location === 0) return 0;
    const expiresAtMs = this.engine.memory.expiryAt(location);
    return expiresAtMs !== 0 && expiresAtMs <= this.ports.clock.nowMs() ? 0 : location;
  }

  rangesOf<V extends AnyEncoding>(codecs: StoreCodecs<KeyEncoding, V>): RangeReader<KeyEncoding, V> {
    const { clock, timers } = this.ports;
    return new RangeReader({
      codecs,
      clock,
      timers,
      open: (scan) => this.engine.viewAt(this.engine.frozenState(), scan),
    });
  }

  /** An encoding may call the application, which may call the store, so each call needs its own list. */
  withKeyList(use: (keys: KeyList) => void): void {
    const keys = this.#keyList ?? new KeyList();
    this.#keyList = undefined;
    try {
      use(keys);
    } finally {
      keys.clear();
      this.#keyList = keys;
    }
  }
}
