import type { StandardSchema } from '@kv/arguments';
import type { ClusterDescription, NodeStatus, NodeVitals } from '@kv/status';

import type { KeyExplanation } from './admin/diagnosis.js';
import type { ClusterHealth } from './admin/health-verdict.js';
import type { ClusterTraffic, ClusterUsage, TopOptions, UsageOptions } from './admin/usage.js';
import type { ChangePlan, MemberChange } from './admin/member-change.js';
import type { AnyEncoding, Decoded, Encodable } from './arguments/encoding.js';
import { assemble, type ClientParts } from './assemble.js';
import type { Lock } from './locks/held-lock.js';
import { named, runOne } from './operations/caller.js';
import type {
  CallerOptions,
  ClearOptions,
  ExportOptions,
  IncrementOptions,
  KvClientOptions,
  KvClientPorts,
  LockOptions,
  MirrorOptions,
  UpdateOptions,
} from './options.js';
import type { ExportPage } from './ranges/export.js';
import { clear } from './ranges/clear.js';
import { TypedClient } from './typed/typed-client.js';
import type { Commit, CommitResult, Transaction } from './updates/transactions.js';
import type { Change, ValueOrDeletion } from './updates/updater.js';
import { ValueMethods } from './value-methods.js';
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
export class KvClient<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'> extends ValueMethods<
  K,
  Decoded<V>,
  Encodable<V>
> {
  readonly #parts: ClientParts<K, V>;

  /**
   * @param addresses The `host:port` of one or more nodes, as an array or separated by commas. Any node serves every key, and
   * listing several lets the client fail over. A URL like `kv://:TOKEN@a:1,b:2` also gives the token, and `kvs://` turns TLS on.
   */
  constructor(
    addresses: string | readonly string[],
    options: KvClientOptions<K, V> = {},
    ports: KvClientPorts = {},
  ) {
    const parts = assemble(addresses, options, ports);
    super(parts);
    this.#parts = parts;
  }

  /**
   * Returns a typed client on the same connections, whose values are JSON of one type, whatever the client's `valueEncoding`. Give the type, as in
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
    return runOne(this.#parts.attempts, 'increment', key, options, () =>
      this.#parts.operations.increment(key, by, options),
    );
  }

  /**
   * Atomically replaces the value with the result of `change`, and returns the new value. `change` is called again if another
   * client has changed the key meanwhile. Returning `deleteKey` or `undefined` deletes the key.
   *
   * @example
   * await client.update('cart:ada', (items) => (items === undefined ? 'tea' : `${items},tea`));
   */
  update(
    key: Encodable<K>,
    change: Change<V, NonNullable<Encodable<V>>>,
    options?: UpdateOptions,
  ): Promise<Decoded<V>>;
  // TypeScript widens the result of `() => deleteKey` to `symbol` while it tries the first overload.
  update(
    key: Encodable<K>,
    change: Change<V, ValueOrDeletion<V> | symbol>,
    options?: UpdateOptions,
  ): Promise<Decoded<V> | undefined>;
  update(
    key: Encodable<K>,
    change: Change<V, ValueOrDeletion<V>>,
    options: UpdateOptions = {},
  ): Promise<Decoded<V> | undefined> {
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
    return this.#parts.attempts.backPressure.needsDrain;
  }

  /** Resolves once `needsDrain` is false, which it also is after `close()`. Operations may still be in flight then. */
  drained(): Promise<void> {
    return this.#parts.attempts.backPressure.drained();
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
    this.#parts.attempts.close();
    this.#parts.waits.close();
    this.#parts.endpoints.close();
    this.#parts.locks.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
