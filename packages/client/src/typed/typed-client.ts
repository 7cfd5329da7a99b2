import {
  type CustomEncoding,
  type NextValue,
  refuseConditions,
  type StandardSchema,
  type Transaction,
  type TypedChange,
  typedCodec,
  typedTransaction,
  untypedChange,
  type Updated,
} from '@kv/arguments';
import type { KvError } from '@kv/errors';
import type { Version } from '@kv/hlc';
import type { Watch, WatchOptions } from '@kv/watch';

import { valueBytes } from '../arguments/bounded-bytes.js';
import {
  type AnyEncoding,
  type Codec,
  codecFrom,
  type Decoded,
  type Encodable,
} from '../arguments/encoding.js';
import type { ClientParts } from '../assemble.js';
import { named, runOne } from '../operations/caller.js';
import {
  type ConditionalResult,
  keyOfEntry,
  type KeyValueEntry,
  type PutEntry,
  type ValueEntry,
  type WriteResult,
} from '../operations/entry.js';
import { type Many, runMany } from '../operations/many.js';
import { defaultOptions } from '../operations/operation-factory.js';
import type {
  CallerOptions,
  DeleteIfOptions,
  MirrorOptions,
  PutIfOptions,
  PutOptions,
  RangeOptions,
  ReadOptions,
  ScanOptions,
  Unconditional,
  UpdateOptions,
  WriteOptions,
} from '../options.js';
import type { Mirror } from '../watches/mirror.js';

/** The part of a transaction that reads and writes the values of one typed view. */
export type TypedTransaction<Output, Input = Output, K extends AnyEncoding = 'utf8'> = Transaction<
  Encodable<K>,
  Input,
  Output,
  Version
>;

/** An encoding has one type for both directions, so the methods that write cast their `Input` to it. */
type Json<Output> = CustomEncoding<Output>;

/**
 * A view of a client whose values are JSON of one type. Reads return `Output`, and writes take `Input`. The two differ only for a schema with
 * defaults or transforms. The methods work like those of `KvClient`, on the same connections and on all keys.
 */
export class TypedClient<Output, Input = Output, K extends AnyEncoding = 'utf8'> {
  readonly #values: Codec<Json<Output>>;
  readonly #parts: ClientParts<K, Json<Output>>;

  /** Applications call `client.typed()` instead. */
  constructor(parts: unknown, schema: StandardSchema<Input, Output> | undefined) {
    const shared = parts as ClientParts<K, Json<Output>>;
    this.#values = codecFrom<Json<Output>>(typedCodec(schema as StandardSchema<Output> | undefined));
    this.#parts = { ...shared, ...shared.partsFor(this.#values) };
  }

  /** Returns the value, or `undefined` if the key is absent. A value that does not fit the schema is an error. */
  get(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<Output | undefined> {
    const { attempts, operations } = this.#parts;
    return runOne(attempts, 'get', key, options, () => operations.get(key, options));
  }

  /** Returns the value with its version and expiry, or `undefined` if the key is absent. */
  getEntry(
    key: Encodable<K>,
    options: ReadOptions = defaultOptions,
  ): Promise<ValueEntry<Output> | undefined> {
    const { attempts, operations } = this.#parts;
    return runOne(attempts, 'getEntry', key, options, () => operations.getEntry(key, options));
  }

  /** Returns whether the key exists, without fetching or checking its value. */
  has(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<boolean> {
    const { attempts, operations } = this.#parts;
    return runOne(attempts, 'has', key, options, () => operations.has(key, options));
  }

  /** Stores the value only if the key is absent, or has a given version. A failed condition is not an error, so check `applied`. */
  put(key: Encodable<K>, value: Input, options: PutIfOptions): Promise<ConditionalResult<Output>>;
  /** Stores the value, unless it does not fit the schema. If the replaced value does not fit, `previous` is the symbol `unknown`. */
  put(key: Encodable<K>, value: Input, options?: PutOptions & Unconditional): Promise<WriteResult<Output>>;
  put(
    key: Encodable<K>,
    value: Input,
    options: PutOptions = defaultOptions,
  ): Promise<ConditionalResult<Output>> {
    const { attempts, operations } = this.#parts;
    return runOne(attempts, 'put', key, options, () => operations.put(key, value as never, options));
  }

  /** Deletes the key only if it has a given version. A failed condition is not an error, so check `applied`. */
  delete(key: Encodable<K>, options: DeleteIfOptions): Promise<ConditionalResult<Output>>;
  /** Deletes the key, even if its value does not fit the schema. */
  delete(key: Encodable<K>, options?: WriteOptions & Unconditional): Promise<WriteResult<Output>>;
  delete(key: Encodable<K>, options: WriteOptions = defaultOptions): Promise<ConditionalResult<Output>> {
    const { attempts, operations } = this.#parts;
    return runOne(attempts, 'delete', key, options, () => operations.delete(key, options));
  }

  /**
   * Atomically replaces the value with the result of `change`, and returns the new value. `change` must return the next value, or
   * `deleteKey` to delete the key. It is called again if another client has changed the key meanwhile.
   *
   * @example
   * await carts.update('cart:ada', (cart = { items: [] }) => ({ items: [...cart.items, 'tea'] }));
   */
  update<Next extends NextValue<Input>>(
    key: Encodable<K>,
    change: TypedChange<Output, Next>,
    options: UpdateOptions = {},
  ): Promise<Updated<Output, Next>> {
    const untyped = untypedChange(change) as TypedChange<Output, Output | undefined>;
    const updated = this.#parts.updater.update(key, untyped, options, this.#values);
    return named(updated as Promise<Updated<Output, Next>>, { operation: 'update', key, options });
  }

  /** Runs a transaction whose `tx` has the type of this view. Other views join it with `in`. */
  transaction<Result>(
    act: (tx: TypedTransaction<Output, Input, K>) => Result | PromiseLike<Result>,
    options: CallerOptions = {},
  ): Promise<Result> {
    // `run` has the message for an argument that is not a function.
    const result = this.#parts.transactions.run<Result>(
      typeof act === 'function' ? (tx) => act(this.in(tx)) : act,
      options,
    );
    return named(result, { operation: 'transaction', options });
  }

  /**
   * Returns the methods of a running transaction with the type of this view.
   *
   * @example
   * await client.transaction(async (tx) => {
   *   const cart = await carts.in(tx).get('cart:ada');
   *   if (cart !== undefined) orders.in(tx).put('order:7', { items: cart.items, isPaid: false });
   * });
   */
  in(tx: TypedTransaction<unknown, never, K>): TypedTransaction<Output, Input, K> {
    return typedTransaction(tx, {
      encodeValue: (value: Input) => valueBytes(this.#values, value as never),
      decodeValue: (bytes) => this.#values.decode(bytes, 'value'),
    });
  }

  /** Reads many keys. Returns one result per key, in their order: the value, `undefined` if the key is absent, or a `KvError`. */
  getMany(
    keys: Many<Encodable<K>>,
    options: ReadOptions = defaultOptions,
  ): Promise<(Output | KvError | undefined)[]> {
    const { attempts, operations } = this.#parts;
    const operationOf = (key: Encodable<K>) => operations.get(key, options);
    return runMany(keys, { operation: 'getMany', options, attempts, operationOf });
  }

  /** Stores many entries independently. Returns one result per entry, in their order: the result of `put`, or a `KvError`. */
  async putMany(
    entries: Many<PutEntry<Encodable<K>, Input>>,
    options: PutOptions = defaultOptions,
  ): Promise<(WriteResult<Output> | KvError)[]> {
    refuseConditions(options, 'putMany');
    const { attempts, operations } = this.#parts;
    const operationOf = (entry: PutEntry<Encodable<K>, Input>) =>
      operations.putEntry(entry as never, options);
    const results = runMany(entries, {
      operation: 'putMany',
      options,
      attempts,
      operationOf,
      keyOf: keyOfEntry,
    });
    // A write without a condition is always applied.
    return results as Promise<(WriteResult<Output> | KvError)[]>;
  }

  /** Iterates over the `[key, value]` pairs of a range, in key order. Give a `prefix` under which all values have this type. */
  entries(options: RangeOptions<K> = {}): AsyncIterable<[key: Decoded<K>, value: Output]> {
    return this.#parts.ranges.entries(options);
  }

  /** Iterates over the keys of a range in order, without fetching their values. */
  keys(options: RangeOptions<K> = {}): AsyncIterable<Decoded<K>> {
    return this.#parts.ranges.keys(options);
  }

  /** Iterates over the values of a range, in the order of their keys. */
  values(options: RangeOptions<K> = {}): AsyncIterable<Output> {
    return this.#parts.ranges.values(options);
  }

  /** Iterates over entries with their versions and expiries. They are not in key order unless `ordered` is set. */
  scan(options: ScanOptions<K> = {}): AsyncGenerator<KeyValueEntry<Decoded<K>, Output>, void, undefined> {
    return this.#parts.ranges.scan(options);
  }

  /** Returns the events that keep a copy of a key or a prefix current. The `put` of a value that does not fit has an `error`. */
  watch(options: WatchOptions<Encodable<K>>): Watch<Decoded<K>, Output> {
    return this.#parts.encodedWatches.watch(options);
  }

  /** Returns a read-only map of a prefix in local memory, which a watch keeps current. Reading a value that does not fit throws. */
  mirror(options: MirrorOptions<K>): Promise<Mirror<Encodable<K>, Decoded<K>, Output>> {
    const mirror = this.#parts.encodedWatches.mirror(options, { keepsUnreadable: true });
    return named(mirror, { operation: 'mirror', options });
  }
}
