import {
  type AtomicValue,
  type ClaimResult,
  type CustomEncoding,
  namespacePrefix,
  namingCall,
  type OmitValues,
  refuseConditions,
} from '@kv/arguments';
import type { Watch, WatchOptions } from '@kv/watch';

import type { AnyEncoding, Decoded, Encodable } from '../arguments/encoding.js';
import { deleteOptionNames, putOptionNames, readOptionNames } from '../arguments/option-names.js';
import {
  type ConditionalResult,
  type EntryMetadata,
  keyOfEntry,
  type KeyValueEntry,
  type PutEntry,
  type ValueEntry,
  type WriteResult,
} from '../operations/kinds/entry.js';
import type { Operation } from '../operations/lifecycle/base-operation.js';
import type {
  ClearOptions,
  DeleteIfOptions,
  PutIfAbsentOptions,
  PutIfOptions,
  PutOptions,
  RangeOptions,
  ReadOptions,
  ScanOptions,
  TouchOptions,
  Unconditional,
  WriteOptions,
} from '../options.js';
import type { ClientParts } from './assemble.js';
import { type AtomicEntry, type AtomicReadOptions, getAtomic } from './atomic-reads/atomic-reads.js';
import { named, runOne } from './calls/caller.js';
import { type Many, runMany } from './calls/many.js';
import { defaultOptions, type OperationFactory } from './calls/operation-factory.js';
import { clear } from './clear.js';

/** The methods that the client, namespaces and typed clients share. Reads return `Output`, and writes take `Input`. */
export abstract class ValueMethods<K extends AnyEncoding, Output, Input> {
  /** The stored keys begin with this text. Use it in permissions, quotas and `kv`. It is empty without a namespace. */
  declare readonly prefix: string;
  /** An encoding has one type for both directions, so the methods that write cast their `Input` to it. */
  readonly #parts: ClientParts<K, CustomEncoding<Output>>;
  readonly #operations: OperationFactory<K, CustomEncoding<Output>>;

  static {
    // A subclass may have its own `prefix`. A field here would hide its method, and TypeScript would refuse its field over a declared getter.
    Object.defineProperty(this.prototype, 'prefix', {
      configurable: true,
      get: () => '',
      set(value: unknown) {
        Object.defineProperty(this, 'prefix', {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
      },
    });
  }

  protected constructor(parts: unknown) {
    this.#parts = parts as ClientParts<K, CustomEncoding<Output>>;
    this.#operations = this.#parts.operations;
    const { prefix } = this.#parts;
    if (prefix === undefined) return;
    Object.defineProperty(this, 'prefix', { value: prefix, enumerable: true });
    Object.defineProperty(this, namespacePrefix, { value: prefix });
  }

  /**
   * Returns the value, or `undefined` if the key is absent, deleted or expired.
   *
   * @example
   * const theme = (await client.get('config:theme')) ?? 'light';
   */
  get(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<Output | undefined> {
    return runOne(this.#parts, 'get', key, options, () => this.#operations.get(key, options));
  }

  /** Returns whether the key exists, without fetching its value. */
  has(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<boolean> {
    return runOne(this.#parts, 'has', key, options, () => this.#operations.has(key, options));
  }

  /** Returns the value with its version and expiry, or `undefined` if the key does not exist. */
  getEntry(
    key: Encodable<K>,
    options: ReadOptions = defaultOptions,
  ): Promise<ValueEntry<Output> | undefined> {
    return runOne(this.#parts, 'getEntry', key, options, () => this.#operations.getEntry(key, options));
  }

  /** Returns the version, expiry and size without fetching the value, or `undefined` if the key does not exist. */
  getMetadata(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<EntryMetadata | undefined> {
    return runOne(this.#parts, 'getMetadata', key, options, () => this.#operations.getMetadata(key, options));
  }

  /**
   * Stores the value only if the key is absent. A failed condition is not an error, so check `applied`.
   *
   * @example
   * const result = await client.put('name:ada', 'user 1', { ifAbsent: true });
   * if (!result.applied) console.log('taken by', result.current.value);
   */
  put(
    key: Encodable<K>,
    value: Input,
    options: PutIfAbsentOptions & { readonly ifVersion?: never },
  ): Promise<ClaimResult<ConditionalResult<Output>>>;
  /** Stores the value only if the key has a given version, is present, or is absent. A failed condition is not an error, so check `applied`. */
  put(key: Encodable<K>, value: Input, options: PutIfOptions): Promise<ConditionalResult<Output>>;
  /**
   * Stores the value, and returns its version and the value that it replaced.
   *
   * @example
   * const { previous } = await client.put('session:42', 'ada', { ttlMs: 60_000 });
   */
  put(key: Encodable<K>, value: Input, options?: PutOptions & Unconditional): Promise<WriteResult<Output>>;
  put(
    key: Encodable<K>,
    value: Input,
    options: PutOptions = defaultOptions,
  ): Promise<ConditionalResult<Output>> {
    return runOne(this.#parts, 'put', key, options, () => this.#operations.put(key, value as never, options));
  }

  /**
   * Sets a new expiry without resending the value, which gets a new version. It rejects without a time, unless
   * `keepTtl: false` asks to remove the expiry. It never undoes a put or a delete. Returns `false` if the key does not exist.
   *
   * @example
   * const exists = await client.touch('session:42', { ttlMs: 60_000 });
   */
  touch(key: Encodable<K>, options: TouchOptions): Promise<boolean> {
    return named(this.#touch(key, options), { operation: 'touch', key, prefix: this.#parts.prefix, options });
  }

  /** Deletes the key only if it has a given version, or is present. A failed condition is not an error, so check `applied`. */
  delete(key: Encodable<K>, options: DeleteIfOptions): Promise<ConditionalResult<Output>>;
  /**
   * Deletes the key, and returns the version of the delete and the value that it removed. Deleting an absent key is not an error.
   *
   * @example
   * const { previous } = await client.delete('session:42');
   */
  delete(key: Encodable<K>, options?: WriteOptions & Unconditional): Promise<WriteResult<Output>>;
  delete(key: Encodable<K>, options: WriteOptions = defaultOptions): Promise<ConditionalResult<Output>> {
    return runOne(this.#parts, 'delete', key, options, () => this.#operations.delete(key, options));
  }

  /**
   * Reads many keys. Returns their values in order, with `undefined` for an absent key. If some keys fail, it still tries all, and then
   * rejects with a `KvError` whose `results` has the value or the error of each key.
   *
   * An aborted signal, a wrong JavaScript type or an error of the iterable ends the call early, without `results`.
   *
   * @example
   * const [first, second] = await client.getMany(['color:1', 'color:2']);
   */
  getMany(keys: Many<Encodable<K>>, options: ReadOptions = defaultOptions): Promise<(Output | undefined)[]> {
    const { attempts, prefix } = this.#parts;
    const operationOf = (key: Encodable<K>) => this.#operations.get(key, options);
    return runMany(keys, {
      operation: 'getMany',
      isWrite: false,
      prefix,
      options,
      optionNames: readOptionNames,
      attempts,
      operationOf,
    });
  }

  /**
   * Returns the entries of the keys as they all were at one instant, in the order of the keys, with `undefined` for an absent key. Up to
   * 1,024 keys and 9,000,000 bytes of values are read beside any writers. A larger read goes in parts, each with `timeoutMs`, and may time out
   * if many of its keys keep changing.
   *
   * @example
   * const [from, to] = await client.getAtomic(['account:a', 'account:b']);
   */
  getAtomic<Omitted extends OmitValues = false>(
    keys: Many<Encodable<K>>,
    options: AtomicReadOptions<Omitted> = {},
  ): Promise<(AtomicEntry<AtomicValue<Output, Omitted>> | undefined)[]> {
    const { prefix } = this.#parts;
    return named(getAtomic(this.#parts, keys, options), { operation: 'getAtomic', prefix, options });
  }

  /**
   * Stores many entries, and returns the result of each `put` in order. The writes are independent: `commit` applies them together. If some
   * fail, it still tries all, and then rejects with a `KvError` whose `results` has the result or the error of each entry.
   *
   * `target.putMany(source.scan())` copies keys. The scanned keys must not include the target, or the copies are copied
   * again. Leave out entries for which `isLockEntry` is true, because a copied lock stays held until it expires.
   * Adapters cannot read copies of their keys above 1 KiB under another prefix.
   *
   * @example
   * await client.putMany([['color:1', 'red'], ['color:2', 'green']]);
   */
  async putMany(
    entries: Many<PutEntry<Encodable<K>, Input>>,
    options: PutOptions = defaultOptions,
  ): Promise<WriteResult<Output>[]> {
    const { attempts, prefix } = this.#parts;
    this.#naming('putMany', () => refuseConditions(options, 'putMany'));
    return runMany(entries, {
      operation: 'putMany',
      isWrite: true,
      prefix,
      options,
      optionNames: putOptionNames,
      attempts,
      operationOf: (entry) => this.#operations.putEntry(entry as never, options) as PlainWrite<Output>,
      keyOf: keyOfEntry,
    });
  }

  /** Deletes many keys, and returns the result of each `delete` in order. It fails like `putMany`. */
  async deleteMany(
    keys: Many<Encodable<K>>,
    options: WriteOptions = defaultOptions,
  ): Promise<WriteResult<Output>[]> {
    const { attempts, prefix } = this.#parts;
    this.#naming('deleteMany', () => refuseConditions(options, 'deleteMany'));
    const operationOf = (key: Encodable<K>) => this.#operations.delete(key, options) as PlainWrite<Output>;
    return runMany(keys, {
      operation: 'deleteMany',
      isWrite: true,
      prefix,
      options,
      optionNames: deleteOptionNames,
      attempts,
      operationOf,
    });
  }

  /**
   * Iterates over entries with their versions and expiries, partition by partition unless `ordered` is set. A scan is not a
   * snapshot, but every key that exists throughout appears once. It resumes when a connection breaks. `timeoutMs` applies to each
   * page.
   *
   * @example
   * for await (const { key, expiresAtMs } of client.scan({ prefix: 'session:' })) console.log(key, expiresAtMs);
   */
  scan<Omitted extends boolean = false>(
    options: ScanOptions<K, Omitted> = {},
  ): AsyncGenerator<KeyValueEntry<Decoded<K>, AtomicValue<Output, Omitted>>, void, undefined> {
    return this.#naming('scan', () => this.#parts.ranges.scan(options)) as AsyncGenerator<
      never,
      void,
      undefined
    >;
  }

  /**
   * Iterates over the `[key, value]` pairs of a range, sorted by the bytes of the keys. Each iteration starts from the beginning.
   * It is not a snapshot, but every key that exists throughout appears once. `timeoutMs` applies to each page.
   *
   * @example
   * for await (const [key, value] of client.entries({ prefix: 'color:', limit: 10 })) console.log(key, value);
   */
  entries(options: RangeOptions<K> = {}): AsyncIterable<[key: Decoded<K>, value: Output]> {
    return this.#naming('entries', () => this.#parts.ranges.entries(options));
  }

  /** Iterates over the keys of a range in order, without fetching their values. */
  keys(options: RangeOptions<K> = {}): AsyncIterable<Decoded<K>> {
    return this.#naming('keys', () => this.#parts.ranges.keys(options));
  }

  /** Iterates over the values of a range, in the order of their keys. */
  values(options: RangeOptions<K> = {}): AsyncIterable<Output> {
    return this.#naming('values', () => this.#parts.ranges.values(options));
  }

  /**
   * Deletes the keys of a range, and returns their number. Without a range it deletes all keys of the client or namespace. It is not
   * atomic, and may also delete keys that are put while it runs. A bound that is `undefined` is refused.
   *
   * A typed client deletes the keys of other types in its range too.
   *
   * If a delete fails after others have succeeded, the outcome is `unknown`, and the message counts the deleted keys.
   *
   * @example
   * const deleted = await client.clear({ prefix: 'session:' });
   */
  clear(options: ClearOptions<K> = {}): Promise<number> {
    return named(clear(options, this.#parts), { operation: 'clear', prefix: this.#parts.prefix, options });
  }

  /**
   * Returns the events that keep a copy of a key or a prefix current: a `put` for each entry, then `synced`, then the changes and
   * a `synced` every second. A watch is not a log, so it may skip intermediate states. After `stale` it reconnects, and reports
   * what has changed meanwhile.
   *
   * @example
   * const config = new Map();
   * for await (const event of client.watch({ prefix: 'config:' })) {
   *   if (event.type === 'put') config.set(event.key, event.value);
   *   if (event.type === 'gone') config.delete(event.key);
   * }
   */
  watch(options: WatchOptions<Encodable<K>>): Watch<Decoded<K>, Output> {
    return this.#naming('watch', () => this.#parts.encodedWatches.watch(options));
  }

  /** Names the call in the error of a check that comes before any operation. */
  #naming<Result>(operation: string, step: () => Result): Result {
    return namingCall({ operation, prefix: this.#parts.prefix, options: undefined }, step);
  }

  async #touch(key: Encodable<K>, options: TouchOptions = {}): Promise<boolean> {
    const touch = this.#operations.touch(key, options);
    if (touch !== undefined) return this.#parts.attempts.run(touch);
    const { signal, timeoutMs } = options;
    const deletion = this.#operations.delete(key, { signal, timeoutMs }) as PlainWrite<Output>;
    return (await this.#parts.attempts.run(deletion)).previous !== undefined;
  }
}

/** A write without a condition is always applied. */
type PlainWrite<Output> = Operation<WriteResult<Output>>;
