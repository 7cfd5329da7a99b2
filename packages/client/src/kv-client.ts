import { refuseConditions, type StandardSchema } from '@kv/arguments';
import type { KvError } from '@kv/errors';
import type { Watch, WatchOptions } from '@kv/watch';

import type { ClusterDescription, NodeStatus } from './admin/cluster-description.js';
import type { KeyExplanation, NodeVitals } from './admin/diagnosis.js';
import type { ClusterHealth } from './admin/health-verdict.js';
import type { ClusterTraffic, ClusterUsage, TopOptions, UsageOptions } from './admin/usage.js';
import type { ChangePlan, MemberChange } from './admin/member-change.js';
import type { AnyEncoding, Decoded, Encodable } from './arguments/encoding.js';
import { assemble, type ClientParts } from './assemble.js';
import type { Lock } from './locks/held-lock.js';
import type { Operation } from './operations/base-operation.js';
import { named, runOne } from './operations/caller.js';
import {
  type ConditionalResult,
  keyOfEntry,
  type KeyValueEntry,
  type PutEntry,
  type ValueEntry,
  type WriteResult,
} from './operations/entry.js';
import { type Many, runMany } from './operations/many.js';
import { defaultOptions, type OperationFactory } from './operations/operation-factory.js';
import type {
  CallerOptions,
  ClearOptions,
  DeleteIfOptions,
  ExportOptions,
  IncrementOptions,
  KvClientOptions,
  KvClientPorts,
  LockOptions,
  MirrorOptions,
  PutIfOptions,
  PutOptions,
  RangeOptions,
  ReadOptions,
  ScanOptions,
  TouchOptions,
  Unconditional,
  UpdateOptions,
  WriteOptions,
} from './options.js';
import type { ExportPage } from './ranges/export.js';
import { clear } from './ranges/clear.js';
import type { Attempts } from './retries/attempts.js';
import { TypedClient } from './typed/typed-client.js';
import type { Commit, CommitResult, Transaction } from './updates/transactions.js';
import type { Change } from './updates/updater.js';
import type { Mirror } from './watches/mirror.js';

/**
 * A client of one cluster. Create one, and share it for as long as the application runs. It connects on first use, and the
 * constructor only reads the files named in `tls`.
 *
 * Methods fail with a `KvError`, with a `TypeError` for a wrong JavaScript type, or with the reason of the caller's signal.
 *
 * @example
 * const client = new KvClient('127.0.0.1:50051');
 * await client.put('greeting', 'hello');
 * await client.get('greeting'); // 'hello'
 * await client.close();
 */
export class KvClient<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'> {
  readonly #parts: ClientParts<K, V>;
  readonly #operations: OperationFactory<K, V>;
  readonly #attempts: Attempts;

  /**
   * @param addresses The `host:port` of one or more nodes, as an array or separated by commas. Any node serves every key, and
   * listing several lets the client fail over. A URL like `kv://:TOKEN@a:1,b:2` also gives the token, and `kvs://` turns TLS on.
   */
  constructor(
    addresses: string | readonly string[],
    options: KvClientOptions<K, V> = {},
    ports: KvClientPorts = {},
  ) {
    this.#parts = assemble(addresses, options, ports);
    this.#operations = this.#parts.operations;
    this.#attempts = this.#parts.attempts;
  }

  /**
   * Returns a view on the same connections whose values are JSON of one type, whatever the client's `valueEncoding`. Give the type, as in
   * `typed<Cart>()`, or a Standard Schema (zod, valibot, arktype), which also checks each value that is read or written.
   */
  typed<Output, Input = Output>(schema?: StandardSchema<Input, Output>): TypedClient<Output, Input, K> {
    return new TypedClient(this.#parts, schema);
  }

  /** Waits until a node is ready for requests. Rejects with `timeout` if none is ready in time. */
  ready(options: CallerOptions = {}): Promise<void> {
    return named(this.#parts.admin.ready(options), { operation: 'ready', options });
  }

  /**
   * Returns whether this client's reads and writes can succeed now, and if not, why. It is cheap enough for a readiness probe, and
   * does not reject if the cluster is down or the client is closed. The default time-out is 800 ms.
   */
  health(options: CallerOptions = {}): Promise<ClusterHealth> {
    return named(this.#parts.health.run(options), { operation: 'health', options });
  }

  /**
   * Returns the value, or `undefined` if the key is absent, deleted or expired.
   *
   * @example
   * const theme = (await client.get('config:theme')) ?? 'light';
   */
  get(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<Decoded<V> | undefined> {
    return runOne(this.#attempts, 'get', key, options, () => this.#operations.get(key, options));
  }

  /** Returns whether the key exists, without fetching its value. */
  has(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<boolean> {
    return runOne(this.#attempts, 'has', key, options, () => this.#operations.has(key, options));
  }

  /** Returns the value with its version and expiry, or `undefined` if the key does not exist. */
  getEntry(
    key: Encodable<K>,
    options: ReadOptions = defaultOptions,
  ): Promise<ValueEntry<Decoded<V>> | undefined> {
    return runOne(this.#attempts, 'getEntry', key, options, () => this.#operations.getEntry(key, options));
  }

  /**
   * Stores the value only if the key is absent, or has a given version. A failed condition is not an error, so check `applied`.
   *
   * @example
   * const result = await client.put('name:ada', 'user 1', { ifAbsent: true });
   * if (!result.applied) console.log('taken by', result.current?.value);
   */
  put(key: Encodable<K>, value: Encodable<V>, options: PutIfOptions): Promise<ConditionalResult<Decoded<V>>>;
  /**
   * Stores the value, and returns its version and the value that it replaced.
   *
   * @example
   * const { previous } = await client.put('session:42', 'ada', { ttlMs: 60_000 });
   */
  put(
    key: Encodable<K>,
    value: Encodable<V>,
    options?: PutOptions & Unconditional,
  ): Promise<WriteResult<Decoded<V>>>;
  put(
    key: Encodable<K>,
    value: Encodable<V>,
    options: PutOptions = defaultOptions,
  ): Promise<ConditionalResult<Decoded<V>>> {
    return runOne(this.#attempts, 'put', key, options, () => this.#operations.put(key, value, options));
  }

  /**
   * Sets a new expiry without resending the value, which gets a new version. Without options the key never expires. It never
   * undoes a put or a delete. Returns `false` if the key does not exist.
   *
   * @example
   * const exists = await client.touch('session:42', { ttlMs: 60_000 });
   */
  touch(key: Encodable<K>, options: TouchOptions = {}): Promise<boolean> {
    return named(this.#touch(key, options), { operation: 'touch', key, options });
  }

  /** Deletes the key only if it has a given version. A failed condition is not an error, so check `applied`. */
  delete(key: Encodable<K>, options: DeleteIfOptions): Promise<ConditionalResult<Decoded<V>>>;
  /**
   * Deletes the key, and returns the version of the delete and the value that it removed. Deleting an absent key is not an error.
   *
   * @example
   * const { previous } = await client.delete('session:42');
   */
  delete(key: Encodable<K>, options?: WriteOptions & Unconditional): Promise<WriteResult<Decoded<V>>>;
  delete(key: Encodable<K>, options: WriteOptions = defaultOptions): Promise<ConditionalResult<Decoded<V>>> {
    return runOne(this.#attempts, 'delete', key, options, () => this.#operations.delete(key, options));
  }

  /** Adds to a signed 64-bit counter atomically, and returns the sum. An absent key counts as 0. */
  increment(key: Encodable<K>, by: bigint, options?: IncrementOptions): Promise<bigint>;
  /**
   * Adds to a counter atomically, and returns the sum. An absent key counts as 0, and `by` defaults to 1. A sum beyond the safe
   * integers is stored, but the call rejects rather than round it. Pass a bigint for such counters.
   *
   * @example
   * const requests = await client.increment('requests:ada', 1, { ttlMs: 60_000 });
   */
  increment(key: Encodable<K>, by?: number, options?: IncrementOptions): Promise<number>;
  increment(key: Encodable<K>, by: number | bigint, options?: IncrementOptions): Promise<number | bigint>;
  increment(
    key: Encodable<K>,
    by: number | bigint = 1,
    options: IncrementOptions = {},
  ): Promise<number | bigint> {
    return runOne(this.#attempts, 'increment', key, options, () =>
      this.#operations.increment(key, by, options),
    );
  }

  /**
   * Atomically replaces the value with the result of `change`, and returns the new value. `change` is called again if another
   * client has changed the key meanwhile. Returning `undefined` deletes the key.
   *
   * @example
   * await client.update('cart:ada', (items) => (items === undefined ? 'tea' : `${items},tea`));
   */
  update(
    key: Encodable<K>,
    change: Change<V, NonNullable<Encodable<V>>>,
    options?: UpdateOptions,
  ): Promise<Decoded<V>>;
  update(key: Encodable<K>, change: Change<V>, options?: UpdateOptions): Promise<Decoded<V> | undefined>;
  update(key: Encodable<K>, change: Change<V>, options: UpdateOptions = {}): Promise<Decoded<V> | undefined> {
    return named(this.#parts.updater.update(key, change, options), { operation: 'update', key, options });
  }

  /**
   * Runs a function that reads and writes up to 1,024 keys, and applies all its writes or none. The function runs again if another client
   * has changed a key that it read, so it should have no other effects. Returns what the function returns. If it throws, nothing is written.
   *
   * @example
   * await client.transaction(async (tx) => {
   *   const job = await tx.get('todo:7');
   *   if (job === undefined) return;
   *   tx.delete('todo:7');
   *   tx.put('done:7', job);
   * });
   */
  transaction<Result>(
    act: (tx: Transaction<K, V>) => Result | PromiseLike<Result>,
    options: CallerOptions = {},
  ): Promise<Result> {
    return named(this.#parts.transactions.run(act, options), { operation: 'transaction', options });
  }

  /**
   * Applies all writes together if all checks hold, and otherwise none. A failed check is not an error, so check `applied`.
   *
   * @example
   * const { applied } = await client.commit({
   *   checks: [{ key: 'email:ada@example.com', ifAbsent: true }],
   *   writes: [
   *     { type: 'put', key: 'email:ada@example.com', value: 'user:7' },
   *     { type: 'put', key: 'user:7', value: 'Ada' },
   *   ],
   * });
   */
  commit(commit: Commit<K, V>, options: CallerOptions = {}): Promise<CommitResult<K>> {
    return named(this.#parts.transactions.commit(commit, options), { operation: 'commit', options });
  }

  /**
   * Waits for the lock, and keeps extending it until it is released. The name is an ordinary key. Locks are not re-entrant.
   *
   * @example
   * await using lock = await client.lock('lock:report', { timeoutMs: 60_000 });
   * await client.put('report', 'done', { signal: lock.signal });
   */
  lock(name: Encodable<K>, options: LockOptions = {}): Promise<Lock> {
    return named(this.#parts.locks.lock(name, options), { operation: 'lock', key: name, options });
  }

  /** Acquires the lock like `lock`, but returns `undefined` instead of waiting if the lock is held. */
  tryLock(name: Encodable<K>, options: LockOptions = {}): Promise<Lock | undefined> {
    return named(this.#parts.locks.tryLock(name, options), { operation: 'tryLock', key: name, options });
  }

  /**
   * Reads many keys. Returns one result per key, in their order: the value, `undefined` if the key is absent, or a `KvError`.
   *
   * @example
   * const [first, second] = await client.getMany(['color:1', 'color:2']);
   * if (isKvError(first)) throw first;
   */
  getMany(
    keys: Many<Encodable<K>>,
    options: ReadOptions = defaultOptions,
  ): Promise<(Decoded<V> | KvError | undefined)[]> {
    const operationOf = (key: Encodable<K>) => this.#operations.get(key, options);
    return runMany(keys, { operation: 'getMany', options, attempts: this.#attempts, operationOf });
  }

  /**
   * Stores many entries. Returns one result per entry, in their order: the result of `put`, or a `KvError`. The writes are
   * independent: `commit` applies them together.
   *
   * @example
   * const results = await client.putMany([['color:1', 'red'], ['color:2', 'green']]);
   * const failures = results.filter(isKvError);
   */
  async putMany(
    entries: Many<PutEntry<Encodable<K>, Encodable<V>>>,
    options: PutOptions = defaultOptions,
  ): Promise<(WriteResult<Decoded<V>> | KvError)[]> {
    refuseConditions(options, 'putMany');
    return runMany(entries, {
      operation: 'putMany',
      options,
      attempts: this.#attempts,
      operationOf: (entry) => this.#operations.putEntry(entry, options) as PlainWrite<V>,
      keyOf: keyOfEntry,
    });
  }

  /** Deletes many keys. Returns one result per key, in their order: the result of `delete`, or a `KvError`. */
  async deleteMany(
    keys: Many<Encodable<K>>,
    options: WriteOptions = defaultOptions,
  ): Promise<(WriteResult<Decoded<V>> | KvError)[]> {
    refuseConditions(options, 'deleteMany');
    const operationOf = (key: Encodable<K>) => this.#operations.delete(key, options) as PlainWrite<V>;
    return runMany(keys, { operation: 'deleteMany', options, attempts: this.#attempts, operationOf });
  }

  /**
   * Deletes the keys of a range, or all keys if no range is given, and returns their number. It is not atomic, and may also
   * delete keys that are put while it runs.
   *
   * @example
   * const deleted = await client.clear({ prefix: 'session:' });
   */
  clear(options: ClearOptions<K> = {}): Promise<number> {
    return named(clear(options, this.#parts), { operation: 'clear', options });
  }

  /**
   * Iterates over entries with their versions and expiries, partition by partition unless `ordered` is set. A scan is not a
   * snapshot, but every key that exists throughout appears once. It resumes when a connection breaks. `timeoutMs` applies to each
   * page.
   *
   * @example
   * for await (const { key, expiresAtMs } of client.scan({ prefix: 'session:' })) console.log(key, expiresAtMs);
   */
  scan(options: ScanOptions<K> = {}): AsyncGenerator<KeyValueEntry<Decoded<K>, Decoded<V>>, void, undefined> {
    return this.#parts.ranges.scan(options);
  }

  /**
   * Iterates over the `[key, value]` pairs of a range, sorted by the bytes of the keys. Each iteration starts from the beginning.
   * It is not a snapshot, but every key that exists throughout appears once. `timeoutMs` applies to each page.
   *
   * @example
   * for await (const [key, value] of client.entries({ prefix: 'color:', limit: 10 })) console.log(key, value);
   */
  entries(options: RangeOptions<K> = {}): AsyncIterable<[key: Decoded<K>, value: Decoded<V>]> {
    return this.#parts.ranges.entries(options);
  }

  /** Iterates over the keys of a range in order, without fetching their values. */
  keys(options: RangeOptions<K> = {}): AsyncIterable<Decoded<K>> {
    return this.#parts.ranges.keys(options);
  }

  /** Iterates over the values of a range, in the order of their keys. */
  values(options: RangeOptions<K> = {}): AsyncIterable<Decoded<V>> {
    return this.#parts.ranges.values(options);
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
  watch(options: WatchOptions<Encodable<K>>): Watch<Decoded<K>, Decoded<V>> {
    return this.#parts.encodedWatches.watch(options);
  }

  /**
   * Returns a read-only map of a prefix in local memory, which a watch keeps current. It resolves once the map is synced.
   *
   * @example
   * using flags = await client.mirror({ prefix: 'flag:' });
   * const isEnabled = flags.get('flag:search') === 'on';
   */
  mirror(options: MirrorOptions<K>): Promise<Mirror<Encodable<K>, Decoded<K>, Decoded<V>>> {
    return named(this.#parts.encodedWatches.mirror(options), { operation: 'mirror', options });
  }

  /**
   * Returns the members and the owners of each partition. If the endpoints belong to different clusters, it describes the
   * largest.
   */
  describe(options: CallerOptions = {}): Promise<ClusterDescription> {
    return named(this.#parts.admin.describe(options), { operation: 'describe', options });
  }

  /**
   * Returns the state of the node at this endpoint, which need not be one of the client's. It asks no other node, and is not
   * retried.
   */
  status(endpoint: string, options: CallerOptions = {}): Promise<NodeStatus> {
    return named(this.#parts.admin.status(endpoint, options), { operation: 'status', options });
  }

  /** Returns the metrics and security settings of the node at this endpoint. It asks no other node, and is not retried. */
  vitals(endpoint: string, options: CallerOptions = {}): Promise<NodeVitals> {
    return named(this.#parts.admin.vitals(endpoint, options), { operation: 'vitals', options });
  }

  /** Returns what each replica holds of a key, and which version wins. Unlike a read, it repairs nothing. */
  explain(key: Encodable<K>, options: CallerOptions = {}): Promise<KeyExplanation> {
    return named(this.#parts.admin.explain(key, options), { operation: 'explain', key, options });
  }

  /** Returns the prefixes and keys that take the most memory, among those that the user may read. The default time-out is 40 s. */
  usage(options: UsageOptions = {}): Promise<ClusterUsage> {
    return named(this.#parts.admin.usage(options), { operation: 'usage', options });
  }

  /** Watches all nodes for a moment, and returns the busiest prefixes, keys and users. The default time-out is 40 s. */
  top(options: TopOptions = {}): Promise<ClusterTraffic> {
    return named(this.#parts.admin.top(options), { operation: 'top', options });
  }

  /**
   * Reads a backup of one moment page by page, or fails. Each call pauses the whole cluster briefly, so it is for
   * backup tools only. An application reads several keys consistently in a `transaction`.
   */
  export(options: ExportOptions = {}): AsyncGenerator<ExportPage<Decoded<K>, Decoded<V>>, void, undefined> {
    return this.#parts.ranges.export(options);
  }

  /** Starts or previews a change of members, whose progress `describe` shows. The call is not retried. */
  changeMembers(change: MemberChange, options: CallerOptions = {}): Promise<ChangePlan> {
    return named(this.#parts.admin.changeMembers(change, options), { operation: 'changeMembers', options });
  }

  /** Whether many calls wait unsent in this client. Code that starts operations in bulk should then wait for `drained()`. */
  get needsDrain(): boolean {
    return this.#attempts.backPressure.needsDrain;
  }

  /** Resolves once `needsDrain` is false, which it also is after `close()`. Operations may still be in flight then. */
  drained(): Promise<void> {
    return this.#attempts.backPressure.drained();
  }

  /**
   * Lets the process exit although the client is open. Operations in flight still keep the process alive, but connections, held
   * locks, watches and mirrors no longer do.
   */
  unref(): this {
    this.#parts.endpoints.unref();
    this.#parts.backgroundTimers.unref();
    return this;
  }

  /**
   * Ends operations in flight, watches and mirrors with the code `closed`, and closes the connections. Held locks are aborted and
   * left to expire. Calling it again does nothing.
   */
  close(): Promise<void> {
    this.#parts.watches.close();
    this.#attempts.close();
    this.#parts.waits.close();
    this.#parts.endpoints.close();
    this.#parts.locks.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #touch(key: Encodable<K>, options: TouchOptions): Promise<boolean> {
    const touch = this.#operations.touch(key, options);
    if (touch !== undefined) return this.#begin(touch);
    const { signal, timeoutMs } = options;
    const deletion = this.#operations.delete(key, { signal, timeoutMs }) as PlainWrite<V>;
    return (await this.#begin(deletion)).previous !== undefined;
  }

  #begin<R>(operation: Operation<R>): Promise<R> {
    return new Promise((resolve, reject) => {
      this.#attempts.begin(operation, { resolve, reject });
    });
  }
}

/** A write without a condition is always applied. */
type PlainWrite<V extends AnyEncoding> = Operation<WriteResult<Decoded<V>>>;
