import { conditionOf, type StandardSchema, type TransactionOptions, typedCodec } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { Watch, WatchOptions } from '@kv/watch';

import type { EngineStats } from '../engine/engine.js';
import type { LocalEngine } from '../engine/local-engine.js';
import { fetchedAhead } from '../memory/index/fetch-ahead.js';
import { KeyList } from '../memory/records/key-list.js';
import type { SegmentedMemory } from '../memory/segmented-memory.js';
import type { Clock, Timers } from '../ports.js';
import { tombstoneFlag } from '../record/record-layout.js';
import { Appender, deletion, type Mutation } from './appender.js';
import {
  type BatchOperation,
  checkOperation,
  conditionOfDelete,
  type DeleteIfOptions,
  expiryOf,
  expiryOfIncrement,
  expiryOfPut,
  expiryOfTouch,
  gone,
  listOf,
  nothing,
  type PutIfOptions,
  type PutOptions,
  type RangeOptions,
  type UpdateOptions,
} from './call-options.js';
import {
  type Commit,
  type CommitResult,
  EmbeddedTransactions,
  type Transaction,
} from './embedded-transactions.js';
import { type ConditionalResult, EmbeddedUpdates } from './embedded-updates.js';
import { EmbeddedView } from './embedded-view.js';
import { EmbeddedWatches, type WatchPorts } from './embedded-watches.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import { RangeReader } from './range-reader.js';
import { quiet, quietly, quietRejection } from './refusals.js';
import type { KvStore, KvView } from './store.js';
import { StoreCodecs } from './store-codecs.js';
import type { Entries } from './store-entries.js';
import type { ResolvedStoreOptions } from './store-options.js';
import { entryAt, valueBytesAt, type ValueEntry } from './stored-entry.js';
import { type TypedParts, TypedStore, type ValueEncoder } from './typed-store.js';
import { type Change, Updater, type ValueOrDeletion } from './updater.js';

type Conditional<ValueEncoding extends AnyEncoding> = Promise<ConditionalResult<DecodedBy<ValueEncoding>>>;

/** Adds encodings and a clock to the engine. */
export class EmbeddedStore<
  KeyEncoding extends AnyEncoding,
  ValueEncoding extends AnyEncoding,
> implements KvStore<KeyEncoding, ValueEncoding> {
  readonly #engine: LocalEngine;
  readonly #options: ResolvedStoreOptions<KeyEncoding, ValueEncoding>;
  readonly #memory: SegmentedMemory;
  readonly #codecs: StoreCodecs<KeyEncoding, ValueEncoding>;
  readonly #ranges: RangeReader<KeyEncoding, ValueEncoding>;
  readonly #updates: EmbeddedUpdates;
  readonly #updater: Updater;
  readonly #appender: Appender;
  readonly #transactions: EmbeddedTransactions<KeyEncoding, ValueEncoding>;
  readonly #watches: EmbeddedWatches;
  readonly #ports: { readonly clock: Clock; readonly timers: Timers };
  readonly #clock: Clock;
  /** The reusable list, which is undefined while it is in use. */
  #keyList: KeyList | undefined = new KeyList();

  constructor(
    engine: LocalEngine,
    options: ResolvedStoreOptions<KeyEncoding, ValueEncoding>,
    ports: WatchPorts,
  ) {
    this.#engine = engine;
    this.#options = options;
    this.#memory = engine.memory;
    this.#codecs = new StoreCodecs(options);
    this.#appender = new Appender(engine, ports.clock, options);
    this.#ranges = new RangeReader({
      codecs: this.#codecs,
      ...ports,
      open: (scan) => engine.viewAt(engine.frozenState(), scan),
    });
    this.#updates = new EmbeddedUpdates(engine, this.#codecs, {
      find: (key) => {
        this.#memory.key.load(key);
        return this.#findLoaded();
      },
      append: (key, value, expiresAtMs) => {
        this.#memory.key.load(key);
        this.#appender.putLoaded(value, expiresAtMs);
        return this.#appender.newest;
      },
      throwIfReadOnly: () => this.#appender.throwIfReadOnly(),
    });
    // A caller awaits the time-out of an update, so the process must live to see it.
    const awaited = { ...ports, timers: ports.keepAliveTimers };
    this.#updater = new Updater(this.#updates, awaited);
    const parts = { engine, codecs: this.#codecs, updates: this.#updates, appender: this.#appender };
    this.#transactions = new EmbeddedTransactions(parts, awaited);
    this.#watches = new EmbeddedWatches(engine, ports, options);
    this.#ports = ports;
    this.#clock = ports.clock;
  }

  typed<Output, Input = Output>(
    schema?: StandardSchema<Input, Output>,
  ): TypedStore<Output, Input, KeyEncoding> {
    const values = typedCodec<unknown, unknown>(schema);
    return new TypedStore({
      codecs: new StoreCodecs<KeyEncoding, 'json'>({ ...this.#options, values, valuesAreViews: false }),
      store: this as KvStore<KeyEncoding, AnyEncoding>,
      clock: this.#clock,
      updates: this.#updates,
      updater: this.#updater,
      ranges: this.#ranges,
      watches: this.#watches,
      batch: (operations, encoder) => this.#batch(operations, encoder),
    } satisfies TypedParts<KeyEncoding>);
  }

  get(key: EncodableBy<KeyEncoding>): DecodedBy<ValueEncoding> | undefined {
    this.#codecs.loadKey(key, this.#memory);
    return this.#valueOfLoaded();
  }

  getEntry(key: EncodableBy<KeyEncoding>): ValueEntry<DecodedBy<ValueEncoding>> | undefined {
    this.#codecs.loadKey(key, this.#memory);
    const location = this.#findLoaded();
    return location === 0 ? undefined : entryAt(this.#memory, location, this.#codecs);
  }

  getMany(asked: Iterable<EncodableBy<KeyEncoding>>): (DecodedBy<ValueEncoding> | undefined)[] {
    const keys = listOf(asked, 'keys');
    const values: (DecodedBy<ValueEncoding> | undefined)[] = [];
    this.#withKeyList((list) => {
      for (let start = 0; start < keys.length; start += fetchedAhead) {
        const count = Math.min(fetchedAhead, keys.length - start);
        list.clear();
        for (let index = 0; index < count; index += 1) this.#memory.ahead.text(keys[start + index]);
        for (let index = 0; index < count; index += 1) this.#list(keys[start + index]!, list);
        this.#appender.fetchAhead(list, 0, count);
        for (let index = 0; index < count; index += 1) {
          list.restore(index, this.#memory.key);
          values.push(this.#valueOfLoaded());
        }
      }
    });
    return values;
  }

  has(key: EncodableBy<KeyEncoding>): boolean {
    this.#codecs.loadKey(key, this.#memory);
    return this.#findLoaded() !== 0;
  }

  put(
    key: EncodableBy<KeyEncoding>,
    value: EncodableBy<ValueEncoding>,
    options: PutIfOptions,
  ): Conditional<ValueEncoding>;
  put(key: EncodableBy<KeyEncoding>, value: EncodableBy<ValueEncoding>, options?: PutOptions): Promise<void>;
  put(
    key: EncodableBy<KeyEncoding>,
    value: EncodableBy<ValueEncoding>,
    options?: PutOptions,
  ): Promise<unknown> {
    try {
      const bytes = this.#codecs.encodeValue(value);
      const expiresAtMs = options === undefined ? 0 : expiryOfPut(options, this.#clock);
      const condition = options === undefined ? undefined : conditionOf(options);
      // A caller who passes `ifAbsent: false` has no condition, and still looks at `applied`.
      if (condition !== undefined || (options !== undefined && 'ifAbsent' in options)) {
        const write = {
          key: this.#codecs.encodeKey(key),
          value: bytes,
          expiresAtMs: condition?.keepTtl ? undefined : expiresAtMs,
        };
        return quiet(this.#updates.writeIf<ValueEncoding>(write, condition, this.#codecs));
      }
      this.#codecs.loadKey(key, this.#memory);
      this.#appender.putLoaded(bytes, expiresAtMs);
    } catch (error) {
      return quietRejection(error);
    }
    return this.#engine.written();
  }

  delete(key: EncodableBy<KeyEncoding>, options: DeleteIfOptions): Conditional<ValueEncoding>;
  delete(key: EncodableBy<KeyEncoding>): Promise<void>;
  delete(key: EncodableBy<KeyEncoding>, options?: DeleteIfOptions): Promise<unknown> {
    try {
      const condition = options === undefined ? undefined : conditionOfDelete(options);
      if (condition !== undefined) {
        const write = { key: this.#codecs.encodeKey(key), value: nothing, expiresAtMs: gone };
        return quiet(this.#updates.writeIf<ValueEncoding>(write, condition, this.#codecs));
      }
      this.#codecs.loadKey(key, this.#memory);
      this.#appender.appendLoaded(nothing, 0, tombstoneFlag);
    } catch (error) {
      return quietRejection(error);
    }
    return this.#engine.written();
  }

  increment(key: EncodableBy<KeyEncoding>, by: bigint, options?: PutOptions): Promise<bigint>;
  increment(key: EncodableBy<KeyEncoding>, by?: number, options?: PutOptions): Promise<number>;
  increment(
    key: EncodableBy<KeyEncoding>,
    by: number | bigint = 1,
    options: PutOptions = {},
  ): Promise<number | bigint> {
    return quietly(() =>
      this.#updates.increment(this.#codecs.encodeKey(key), by, expiryOfIncrement(options, this.#clock)),
    );
  }

  update(
    key: EncodableBy<KeyEncoding>,
    change: Change<ValueEncoding, NonNullable<EncodableBy<ValueEncoding>>>,
    options?: UpdateOptions,
  ): Promise<DecodedBy<ValueEncoding>>;
  update(
    key: EncodableBy<KeyEncoding>,
    change: Change<ValueEncoding, ValueOrDeletion<ValueEncoding>>,
    options: UpdateOptions = {},
  ): Promise<DecodedBy<ValueEncoding> | undefined> {
    return quietly(() =>
      this.#updater.update<ValueEncoding>(this.#codecs.encodeKey(key), change, options, this.#codecs),
    );
  }

  touch(key: EncodableBy<KeyEncoding>, options: PutOptions = {}): Promise<boolean> {
    try {
      this.#appender.throwIfReadOnly();
      const expiresAtMs = expiryOfTouch(options, this.#clock);
      this.#codecs.loadKey(key, this.#memory);
      const location = this.#findLoaded();
      if (location === 0) return Promise.resolve(false);
      this.#appender.putLoaded(new Uint8Array(valueBytesAt(this.#memory, location)), expiresAtMs);
    } catch (error) {
      return quietRejection(error);
    }
    return quiet(this.#engine.written().then(() => true));
  }

  batch(
    given: Iterable<BatchOperation<EncodableBy<KeyEncoding>, EncodableBy<ValueEncoding>>>,
  ): Promise<void> {
    return this.#batch(given, this.#codecs);
  }

  transaction<Result>(
    act: (tx: Transaction<KeyEncoding, ValueEncoding>) => Result | PromiseLike<Result>,
    options: TransactionOptions = {},
  ): Promise<Result> {
    return quiet(this.#transactions.run(act, options));
  }

  commit(
    commit: Commit<KeyEncoding, ValueEncoding>,
    options: TransactionOptions = {},
  ): Promise<CommitResult<KeyEncoding>> {
    return quiet(this.#transactions.commit(commit, options));
  }

  clear(range: RangeOptions<EncodableBy<KeyEncoding>> = {}): Promise<number> {
    return quiet(this.#clear(range));
  }

  entries(
    range?: RangeOptions<EncodableBy<KeyEncoding>>,
  ): Entries<[key: DecodedBy<KeyEncoding>, value: DecodedBy<ValueEncoding>]> {
    return this.#ranges.entries(range);
  }

  keys(range?: RangeOptions<EncodableBy<KeyEncoding>>): Entries<DecodedBy<KeyEncoding>> {
    return this.#ranges.keys(range);
  }

  values(range?: RangeOptions<EncodableBy<KeyEncoding>>): Entries<DecodedBy<ValueEncoding>> {
    return this.#ranges.values(range);
  }

  view(): KvView<KeyEncoding, ValueEncoding> {
    return new EmbeddedView(this.#engine, this.#codecs, this.#ports);
  }

  watch(
    options: WatchOptions<EncodableBy<KeyEncoding>>,
  ): Watch<DecodedBy<KeyEncoding>, DecodedBy<ValueEncoding>> {
    return this.#watches.watch(options, this.#codecs);
  }

  async snapshot(): Promise<void> {
    this.#appender.throwIfReadOnly();
    await this.#engine.snapshot();
  }

  backup(directory: string): Promise<void> {
    return this.#engine.backup(directory);
  }

  stats(): EngineStats {
    return this.#engine.stats();
  }

  unref(): this {
    this.#watches.unref();
    return this;
  }

  close(): Promise<void> {
    this.#watches.close();
    this.#transactions.close();
    return this.#engine.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #valueOfLoaded(): DecodedBy<ValueEncoding> | undefined {
    const location = this.#findLoaded();
    return location === 0 ? undefined : this.#codecs.decodeValueAt(this.#memory, location);
  }

  /** Returns the location of the loaded key's record, or 0 if there is none or it has expired. */
  #findLoaded(): number {
    const location = this.#engine.findLoaded();
    if (location === 0) return 0;
    const expiresAtMs = this.#memory.expiryAt(location);
    return expiresAtMs !== 0 && expiresAtMs <= this.#clock.nowMs() ? 0 : location;
  }

  async #clear(range: RangeOptions<EncodableBy<KeyEncoding>>): Promise<number> {
    this.#appender.throwIfReadOnly();
    const newest = this.#appender.newest.timestamp;
    let cleared = 0;
    for await (const key of this.#ranges.storedKeys(range)) {
      this.#memory.key.load(key);
      const location = this.#engine.findLoaded();
      // Keep what was written after the call began.
      if (location === 0 || this.#memory.viewAt(location).version.timestamp > newest) continue;
      this.#appender.appendLoaded(nothing, 0, tombstoneFlag);
      // Do not wait: the log writes whatever accumulates meanwhile.
      void this.#engine.written();
      cleared += 1;
    }
    await this.#engine.written();
    return cleared;
  }

  #batch<Value>(
    given: Iterable<BatchOperation<EncodableBy<KeyEncoding>, Value>>,
    encoder: ValueEncoder<EncodableBy<KeyEncoding>, Value>,
  ): Promise<void> {
    try {
      const operations = listOf(given, 'batch');
      if (operations.length === 0) return Promise.resolve();
      this.#withKeyList((keys) => {
        // Everything is checked before anything is done.
        const mutations = operations.map((operation, index) => {
          if (index % fetchedAhead === 0) {
            const end = Math.min(index + fetchedAhead, operations.length);
            for (let next = index; next < end; next += 1) this.#memory.ahead.text(operations[next]!.key);
          }
          return this.#checked(operation, encoder, keys);
        });
        this.#appender.appendAll(mutations, keys);
      });
    } catch (error) {
      return quietRejection(error);
    }
    return this.#engine.written();
  }

  #checked<Value>(
    operation: BatchOperation<EncodableBy<KeyEncoding>, Value>,
    encoder: ValueEncoder<EncodableBy<KeyEncoding>, Value>,
    keys: KeyList,
  ): Mutation {
    checkOperation(operation);
    switch (operation.type) {
      case 'put': {
        const value = encoder.encodeValue(operation.value, operation.key);
        const expiresAtMs = expiryOf(operation, this.#clock);
        this.#list(operation.key, keys);
        return expiresAtMs === gone ? deletion : { value, expiresAtMs, flags: 0 };
      }
      case 'delete':
        this.#list(operation.key, keys);
        return deletion;
      default:
        throw new KvError('invalid-argument', "type: an operation of a batch is 'put' or 'delete'");
    }
  }

  #list(key: EncodableBy<KeyEncoding>, keys: KeyList): void {
    this.#codecs.loadKey(key, this.#memory);
    keys.add(this.#memory.key);
  }

  /** An encoding may call the application, which may call the store, so each call needs its own list. */
  #withKeyList(use: (keys: KeyList) => void): void {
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
