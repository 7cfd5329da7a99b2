import { Buffer } from 'node:buffer';

import {
  beforeWrite,
  type Condition,
  conditionOf,
  decodeReplaced,
  nameCall,
  type NextValue,
  type Previous,
  type Transaction,
  type TransactionOptions,
  type TypedChange,
  typedTransaction,
  untypedChange,
  type Updated,
} from '@kv/arguments';
import type { Version } from '@kv/hlc';
import type { Watch, WatchOptions } from '@kv/watch';

import type { Clock } from '../ports.js';
import {
  type BatchOperation,
  conditionOfDelete,
  type DeleteIfOptions,
  expiryOfPut,
  gone,
  listOf,
  nothing,
  type PutIfOptions,
  type PutOptions,
  type RangeOptions,
  type UpdateOptions,
} from './call-options.js';
import type { EmbeddedUpdates, Write } from './embedded-updates.js';
import type { EmbeddedWatches } from './embedded-watches.js';
import type { AnyEncoding, DecodedBy, EncodableBy } from './encodings.js';
import type { RangeReader } from './range-reader.js';
import { quiet } from './refusals.js';
import type { StoreCodecs } from './store-codecs.js';
import type { Entries } from './store-entries.js';
import { valueBytesAt, type ValueEntry } from './stored-entry.js';
import type { Updater } from './updater.js';

/** The part of a transaction that reads and writes the values of one typed store. */
export type TypedTransaction<Output, Input = Output, K extends AnyEncoding = 'utf8'> = Transaction<
  EncodableBy<K>,
  Input,
  Output,
  Version
>;

/** The result of a conditional write. `previous` is the symbol `unknown` if the replaced value does not fit the schema. */
export type TypedResult<Output> =
  | { readonly applied: true; readonly version: Version; readonly previous: Previous<Output> }
  | { readonly applied: false; readonly current: ValueEntry<Output> | undefined };

/** Encodes the values of a batch. The key is only for errors. */
export interface ValueEncoder<Key, Value> {
  encodeValue(value: Value, key: Key): Uint8Array;
}

/** A typed store has its own codecs, and shares all other parts with its store. */
export interface TypedParts<K extends AnyEncoding> {
  readonly codecs: StoreCodecs<K, 'json'>;
  readonly store: {
    has(key: EncodableBy<K>): boolean;
    keys(range?: RangeOptions<EncodableBy<K>>): Entries<DecodedBy<K>>;
    transaction<Result>(
      act: (tx: TypedTransaction<unknown, unknown, K>) => Result | PromiseLike<Result>,
      options?: TransactionOptions,
    ): Promise<Result>;
  };
  readonly clock: Clock;
  readonly updates: EmbeddedUpdates;
  readonly updater: Updater;
  readonly ranges: Pick<RangeReader<K, AnyEncoding>, 'each'>;
  readonly watches: EmbeddedWatches;
  readonly batch: (
    operations: Iterable<BatchOperation<EncodableBy<K>, unknown>>,
    encoder: ValueEncoder<EncodableBy<K>, unknown>,
  ) => Promise<void>;
}

/**
 * A store whose values are JSON of one type. Reads return `Output`, and writes take `Input`. The two differ only for a schema with
 * defaults or transforms. The methods work like those of the store, on all its keys. A `KvError` has the key in its field `key`.
 */
export class TypedStore<Output, Input = Output, K extends AnyEncoding = 'utf8'> {
  readonly #parts: TypedParts<K>;

  /** Applications call `store.typed()` instead. */
  constructor(parts: unknown) {
    this.#parts = parts as TypedParts<K>;
  }

  /** Returns the value, or `undefined` if the key is absent. It throws if the value does not fit the schema. */
  get(key: EncodableBy<K>): Output | undefined {
    return this.#read('get', key)?.value;
  }

  /** Returns the value with its version and expiry, or `undefined` if the key is absent. */
  getEntry(key: EncodableBy<K>): ValueEntry<Output> | undefined {
    return this.#read('getEntry', key);
  }

  /** Returns the values in the order of the keys, with `undefined` for each absent key. */
  getMany(keys: Iterable<EncodableBy<K>>): (Output | undefined)[] {
    return listOf(keys, 'keys').map((key) => this.#read('getMany', key)?.value);
  }

  /** Returns whether the key exists, without checking its value. */
  has(key: EncodableBy<K>): boolean {
    return this.#parts.store.has(key);
  }

  /** Stores the value only if the key is absent, or has a given version. A failed condition is not an error: check `applied`. */
  put(key: EncodableBy<K>, value: Input, options: PutIfOptions): Promise<TypedResult<Output>>;
  /** Stores the value, unless it does not fit the schema. */
  put(key: EncodableBy<K>, value: Input, options?: PutOptions): Promise<void>;
  put(key: EncodableBy<K>, value: Input, options: PutOptions = {}): Promise<unknown> {
    const { codecs, updates, clock } = this.#parts;
    return writing('put', key, async () => {
      const write = { key: codecs.encodeKey(key), value: codecs.encodeValue(value) };
      const expiresAtMs = expiryOfPut(options, clock);
      const condition = conditionOf(options);
      if (condition !== undefined || 'ifAbsent' in options)
        return this.#writeIf(
          { ...write, expiresAtMs: condition?.keepTtl ? undefined : expiresAtMs },
          condition,
        );
      await updates.write(write.key, write.value, expiresAtMs);
      return undefined;
    });
  }

  /** Removes the key only if it has a given version. */
  delete(key: EncodableBy<K>, options: DeleteIfOptions): Promise<TypedResult<Output>>;
  /** Removes the key, even if its value does not fit the schema. */
  delete(key: EncodableBy<K>): Promise<void>;
  delete(key: EncodableBy<K>, options: object = {}): Promise<unknown> {
    const { codecs, updates } = this.#parts;
    return writing('delete', key, async () => {
      const condition = conditionOfDelete(options);
      const write = { key: codecs.encodeKey(key), value: nothing, expiresAtMs: gone };
      if (condition !== undefined) return this.#writeIf(write, condition);
      await updates.write(write.key, nothing, gone);
      return undefined;
    });
  }

  /**
   * Atomically replaces the value with the result of `change`, and returns the new value. `change` must return the next value, or
   * `deleteKey` to delete the key.
   *
   * @example
   * await carts.update('cart:ada', (cart = { items: [] }) => ({ items: [...cart.items, 'tea'] }));
   */
  update<Next extends NextValue<Input>>(
    key: EncodableBy<K>,
    change: TypedChange<Output, Next>,
    options: UpdateOptions = {},
  ): Promise<Updated<Output, Next>> {
    const { codecs, updater } = this.#parts;
    const untyped = untypedChange(change) as TypedChange<unknown, unknown>;
    const updated = writing('update', key, () =>
      updater.update<'json'>(codecs.encodeKey(key), untyped, options, codecs),
    );
    return updated as Promise<Updated<Output, Next>>;
  }

  /** Applies all operations or none. If one value does not fit the schema, nothing is written. */
  batch(operations: Iterable<BatchOperation<EncodableBy<K>, Input>>): Promise<void> {
    const { codecs, batch } = this.#parts;
    return batch(operations, {
      encodeValue: (value, key) => naming('batch', key, () => codecs.encodeValue(value)),
    });
  }

  /** Runs a transaction whose `tx` has the type of this typed store. Other typed stores join it with `in`. */
  transaction<Result>(
    act: (tx: TypedTransaction<Output, Input, K>) => Result | PromiseLike<Result>,
    options?: TransactionOptions,
  ): Promise<Result> {
    // The store has the message for an argument that is not a function.
    return this.#parts.store.transaction<Result>(
      typeof act === 'function' ? (tx) => act(this.in(tx)) : act,
      options,
    );
  }

  /**
   * Returns the methods of a running transaction with the type of this typed store.
   *
   * @example
   * await store.transaction(async (tx) => {
   *   const cart = await carts.in(tx).get('cart:ada');
   *   if (cart !== undefined) orders.in(tx).put('order:7', { items: cart.items, isPaid: false });
   * });
   */
  in(tx: TypedTransaction<unknown, never, K>): TypedTransaction<Output, Input, K> {
    const { codecs } = this.#parts;
    return typedTransaction(tx, {
      encodeValue: (value: Input) => Buffer.from(codecs.encodeValue(value)),
      decodeValue: (bytes) => this.#decode(bytes),
    });
  }

  /** Iterates over the `[key, value]` pairs of a range, in key order. Give a `prefix` under which all values have this type. */
  entries(range: RangeOptions<EncodableBy<K>> = {}): Entries<[key: DecodedBy<K>, value: Output]> {
    return this.#parts.ranges.each(range, (record) => this.#pairOf('entries', record));
  }

  /** Iterates over the keys of a range in order, without checking their values. */
  keys(range?: RangeOptions<EncodableBy<K>>): Entries<DecodedBy<K>> {
    return this.#parts.store.keys(range);
  }

  /** Iterates over the values of a range, in the order of their keys. */
  values(range: RangeOptions<EncodableBy<K>> = {}): Entries<Output> {
    return this.#parts.ranges.each(range, (record) => this.#pairOf('values', record)[1]);
  }

  /** Watches a key or a prefix. The `put` of a value that does not fit the schema has an `error`. */
  watch(options: WatchOptions<EncodableBy<K>>): Watch<DecodedBy<K>, Output> {
    const { watches, codecs } = this.#parts;
    return watches.watch(options, codecs) as Watch<DecodedBy<K>, Output>;
  }

  #read(operation: string, key: EncodableBy<K>): ValueEntry<Output> | undefined {
    const { codecs, updates } = this.#parts;
    const entry = naming(operation, key, () => updates.read<'json'>(codecs.encodeKey(key), codecs));
    return entry as ValueEntry<Output> | undefined;
  }

  /** The value in the way is decoded after the write, so that a value which does not fit can still be replaced. */
  async #writeIf(write: Write, condition: Condition | undefined): Promise<TypedResult<Output>> {
    const result = await this.#parts.updates.writeIf<'binary'>(write, condition, {
      decodeValueAt: (memory, location) => new Uint8Array(valueBytesAt(memory, location)),
    });
    const decode = (bytes: Uint8Array): Output => this.#decode(bytes);
    if (result.applied)
      return { ...result, previous: result.previous && decodeReplaced(result.previous, { decode }) };
    const { current } = result;
    return {
      applied: false,
      current: current && { ...current, value: beforeWrite(() => decode(current.value)) },
    };
  }

  #pairOf(operation: string, record: { key: Uint8Array; value: Uint8Array }): [DecodedBy<K>, Output] {
    const key = this.#parts.codecs.decodeKey(record.key);
    return [key, naming(operation, key, () => this.#decode(record.value))];
  }

  #decode(bytes: Uint8Array): Output {
    return this.#parts.codecs.decodeValue(bytes) as Output;
  }
}

function naming<Result>(operation: string, key: unknown, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    nameCall(error, { operation, key, options: undefined });
    throw error;
  }
}

/** Like the store's own writes, this causes no unhandled rejection if the caller ignores it. */
function writing<Result>(operation: string, key: unknown, begin: () => Promise<Result>): Promise<Result> {
  const run = async (): Promise<Result> => {
    try {
      return await begin();
    } catch (error) {
      nameCall(error, { operation, key, options: undefined });
      throw error;
    }
  };
  return quiet(run());
}
