import { checkedSignal, checkNames, refuseConditions } from '@kv/arguments';
import { isKvError, KvError } from '@kv/errors';
import type { DescribeResponse, ExplainResponse, ScanRequest, StatusResponse } from '@kv/proto';
import type { Watch, WatchOptions } from '@kv/watch';

import {
  type ClusterDescription,
  clusterDescriptionOf,
  type NodeStatus,
  nodeStatusOf,
} from './admin/cluster-description.js';
import { type KeyExplanation, keyExplanationOf, type NodeVitals } from './admin/diagnosis.js';
import { type ChangePlan, changeRequestOf, type MemberChange } from './admin/member-change.js';
import { keyBytes, prefixBytes } from './arguments/bounded-bytes.js';
import type { AnyEncoding, Decoded, Encodable } from './arguments/encoding.js';
import {
  callerOptionNames,
  changeNames,
  clearOptionNames,
  portNames,
  scanOptionNames,
} from './arguments/option-names.js';
import { BusyPoll } from './batching/busy-poll.js';
import { EndpointPool } from './discovery/endpoint-pool.js';
import { NodeChecks } from './discovery/node-checks.js';
import { checkedEndpoint, parseEndpoints } from './discovery/parse-endpoints.js';
import { scanTimeoutMsDefault } from './limits.js';
import type { Lock } from './locks/held-lock.js';
import { Locks } from './locks/locks.js';
import type { Operation } from './operations/base-operation.js';
import { Call, type CallRequest } from './operations/call.js';
import {
  type ConditionalResult,
  type KeyValueEntry,
  type PutEntry,
  type ValueEntry,
  keyValueEntryOf,
  type WriteResult,
} from './operations/entry.js';
import { type Many, runMany } from './operations/many.js';
import { offered } from './operations/offered.js';
import { defaultOptions, OperationFactory } from './operations/operation-factory.js';
import { Pace } from './operations/pace.js';
import {
  type CallerOptions,
  checkedBoolean,
  type ClearOptions,
  checkedScanLimit,
  checkedTimeoutMs,
  type DeleteIfOptions,
  type IncrementOptions,
  type KvClientOptions,
  type KvClientPorts,
  levelMessageOf,
  type LockOptions,
  type MirrorOptions,
  type PutIfOptions,
  type PutOptions,
  type RangeOptions,
  type ReadOptions,
  type ResolvedOptions,
  resolveOptions,
  type ScanOptions,
  type TouchOptions,
  type Unconditional,
  type UpdateOptions,
  type WriteOptions,
} from './options.js';
import { clear } from './ranges/clear.js';
import { Ranges } from './ranges/ranges.js';
import { type RunCall, runScan } from './ranges/scan.js';
import { Attempts } from './retries/attempts.js';
import { Hedges } from './retries/hedges.js';
import { TimestampBounds } from './retries/timestamp-bounds.js';
import { Router } from './routing/router.js';
import { TwoOwners } from './routing/two-owners.js';
import { grpcTransport } from './transport/grpc-transport.adapter.js';
import { backgroundTimers, systemClock, systemRandom, systemTimers } from './transport/system.adapter.js';
import { StoredEntries } from './updates/stored-entries.js';
import { type Change, Updater } from './updates/updater.js';
import { Waits } from './updates/waits.js';
import { EncodedWatches } from './watches/encoded-watches.js';
import type { Mirror } from './watches/mirror.js';
import { ResumingWatches } from './watches/resuming-watches.js';

/**
 * A client of one cluster, for as long as the application runs. The constructor only reads the files of `tls`; connections are made when they
 * are needed. Every method rejects with a KvError, with a TypeError for a wrong JavaScript type, or with the reason of the
 * caller's signal.
 */
export class KvClient<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'> {
  readonly #options: ResolvedOptions<K, V>;
  readonly #endpoints: EndpointPool;
  readonly #operations: OperationFactory<K, V>;
  readonly #attempts: Attempts;
  readonly #pace: Pace;
  readonly #ranges: Ranges<K, V>;
  readonly #waits: Waits;
  readonly #updater: Updater<K, V>;
  readonly #locks: Locks<K>;
  readonly #watches: ResumingWatches;
  readonly #encodedWatches: EncodedWatches<K, V>;
  readonly #backgroundTimers = backgroundTimers();

  /**
   * @param addresses `host:port` of some nodes, as an array or a list with commas; any of them serves every key, more let it fail over
   */
  constructor(
    addresses: string | readonly string[],
    options: KvClientOptions<K, V> = {},
    ports: KvClientPorts = {},
  ) {
    checkNames(ports, portNames);
    const { clock = systemClock(), timers = systemTimers(), random = systemRandom() } = ports;
    const parsed = parseEndpoints(addresses);
    this.#options = resolveOptions(options);
    if (ports.transport !== undefined && (Boolean(options.tls) || options.token !== undefined)) {
      // Passing over them would send in plain text what was meant to be encrypted.
      throw new KvError(
        'invalid-argument',
        'tls, token: with a transport of your own, give them to the transport',
      );
    }
    const { transport = grpcTransport(options) } = ports;
    const { routing, hedging, coordinating, busyPollMs } = this.#options;
    const shared = { clock, timers, random };
    const timestamps = new TimestampBounds();
    const endpoints = new EndpointPool(
      { endpoints: parsed, usesMembers: routing },
      { ...shared, transport, timestamps },
    );
    const router = new Router({ isOn: routing }, { ...shared, endpoints });
    const background = { ...shared, timers: ports.timers ?? this.#backgroundTimers };
    const checks = new NodeChecks({ ...background, endpoints, timestamps });
    const twoOwners = new TwoOwners({ isOn: coordinating && hedging }, { router, checks });
    const busyPoll = new BusyPoll({ pollMs: busyPollMs }, shared);
    this.#endpoints = endpoints;
    const { operationsMax: operations, bytesMax: bytes } = this.#options;
    this.#pace = new Pace({ operations, bytes });
    const parts = { endpoints, checks, router, twoOwners, busyPoll, pace: this.#pace };
    this.#attempts = new Attempts(this.#options, { ...shared, ...parts });
    this.#ranges = new Ranges(
      this.#options,
      (request, bounds) => this.#begin(new Call('the next answer of a range', request, bounds)),
      timers,
    );
    const hedges = new Hedges({ isOn: hedging });
    this.#operations = new OperationFactory(this.#options, { ...shared, router, timestamps, hedges });
    this.#waits = new Waits(this.#options, shared);
    const entries = new StoredEntries(this.#attempts, { timestamps, hedges });
    const loopPorts = { ...shared, entries, waits: this.#waits };
    this.#updater = new Updater(this.#options, loopPorts);
    this.#watches = new ResumingWatches({ ...background, attempts: this.#attempts, endpoints });
    this.#encodedWatches = new EncodedWatches(this.#options, this.#watches, shared);
    this.#locks = new Locks(this.#options, { ...loopPorts, ...background, watches: this.#watches });
  }

  /** Resolves once an endpoint says that it serves; until then it asks again. */
  async ready(options: CallerOptions = {}): Promise<void> {
    checkNames(options, callerOptionNames);
    const send: Send<void> = async ({ connection, endpoint }, call) => {
      const { serving: isServing } = await connection.status({}, call);
      if (!isServing) throw new KvError('unavailable', `${endpoint} answers, and does not serve yet`);
    };
    await this.#call('ready', options, { send, needs: 'patience' }).catch((error: unknown) => {
      if (!isKvError(error) || error.code !== 'unavailable') throw error;
      throw new KvError('timeout', `the cluster is not ready: ${error.message}`, { cause: error });
    });
  }

  /** The value, or undefined if the key is absent, deleted or expired. */
  get(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<Decoded<V> | undefined> {
    // What an executor throws rejects its promise, here and below. Each has its own: shared, it would take a closure more a call.
    return new Promise((resolve, reject) => {
      this.#attempts.begin(this.#operations.get(key, options), { resolve, reject });
    });
  }

  /** Whether the key has a value, which stays where it is. */
  has(key: Encodable<K>, options: ReadOptions = defaultOptions): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#attempts.begin(this.#operations.has(key, options), { resolve, reject });
    });
  }

  /** The value with its version and expiry. */
  getEntry(
    key: Encodable<K>,
    options: ReadOptions = defaultOptions,
  ): Promise<ValueEntry<Decoded<V>> | undefined> {
    return new Promise((resolve, reject) => {
      this.#attempts.begin(this.#operations.getEntry(key, options), { resolve, reject });
    });
  }

  /** Stores the value only if the key is absent, or has a given version. A refused condition is no error: look at `applied`. */
  put(key: Encodable<K>, value: Encodable<V>, options: PutIfOptions): Promise<ConditionalResult<Decoded<V>>>;
  /** Stores the value and tells the one before it. */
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
    return new Promise((resolve, reject) => {
      this.#attempts.begin(this.#operations.put(key, value, options), { resolve, reject });
    });
  }

  /**
   * Sets a new expiry without resending the value, which gets a new version. Without options the key never expires. It never undoes a
   * put or a delete.
   *
   * @returns whether there is a value
   */
  async touch(key: Encodable<K>, options: TouchOptions = {}): Promise<boolean> {
    const touch = this.#operations.touch(key, options);
    if (touch !== undefined) return this.#begin(touch);
    const { signal, timeoutMs } = options;
    return (await this.delete(key, { signal, timeoutMs })).previous !== undefined;
  }

  /** Removes the key only if it has a given version. A refused condition is no error: look at `applied`. */
  delete(key: Encodable<K>, options: DeleteIfOptions): Promise<ConditionalResult<Decoded<V>>>;
  /** Removes the key and tells its last value. Deleting an absent key is no error. */
  delete(key: Encodable<K>, options?: WriteOptions & Unconditional): Promise<WriteResult<Decoded<V>>>;
  delete(key: Encodable<K>, options: WriteOptions = defaultOptions): Promise<ConditionalResult<Decoded<V>>> {
    return new Promise((resolve, reject) => {
      this.#attempts.begin(this.#operations.delete(key, options), { resolve, reject });
    });
  }

  /** Adds to a counter of 64 bits and gives the sum. An absent key counts as 0. */
  increment(key: Encodable<K>, by: bigint, options?: IncrementOptions): Promise<bigint>;
  /** With a number, a sum beyond the safe integers is stored, and the call rejects rather than round it. */
  increment(key: Encodable<K>, by?: number, options?: IncrementOptions): Promise<number>;
  increment(key: Encodable<K>, by: number | bigint, options?: IncrementOptions): Promise<number | bigint>;
  async increment(
    key: Encodable<K>,
    by: number | bigint = 1,
    options: IncrementOptions = {},
  ): Promise<number | bigint> {
    return this.#begin(this.#operations.increment(key, by, options));
  }

  /**
   * Replaces the value by what the function makes of it, atomically, and gives the new value. The function is called again if another
   * client has changed the key meanwhile. Returning `undefined` deletes the key.
   */
  update(
    key: Encodable<K>,
    change: Change<V, NonNullable<Encodable<V>>>,
    options?: UpdateOptions,
  ): Promise<Decoded<V>>;
  update(key: Encodable<K>, change: Change<V>, options?: UpdateOptions): Promise<Decoded<V> | undefined>;
  update(key: Encodable<K>, change: Change<V>, options: UpdateOptions = {}): Promise<Decoded<V> | undefined> {
    return this.#updater.update(key, change, options);
  }

  /** Waits for the lock of this name, which is a key, and extends it until it is released. It is not re-entrant. */
  lock(name: Encodable<K>, options: LockOptions = {}): Promise<Lock> {
    return this.#locks.lock(name, options);
  }

  /** Like `lock`, but gives `undefined` if the lock is held. */
  tryLock(name: Encodable<K>, options: LockOptions = {}): Promise<Lock | undefined> {
    return this.#locks.tryLock(name, options);
  }

  /** The values of many keys, in their order: for each its value, `undefined` if it is absent, or the error. */
  getMany(
    keys: Many<Encodable<K>>,
    options: ReadOptions = defaultOptions,
  ): Promise<(Decoded<V> | KvError | undefined)[]> {
    return this.#runMany(keys, options, (key) => this.#operations.get(key, options));
  }

  /** Stores many: for each, in their order, what `put` gives, or the error. They are writes of their own, not a transaction. */
  async putMany(
    entries: Many<PutEntry<Encodable<K>, Encodable<V>>>,
    options: PutOptions = defaultOptions,
  ): Promise<(WriteResult<Decoded<V>> | KvError)[]> {
    refuseConditions(options, 'putMany');
    return this.#runMany(
      entries,
      options,
      (entry) => this.#operations.putEntry(entry, options) as PlainWrite<V>,
    );
  }

  /** Removes many: for each, in their order, what `delete` gives, or the error. */
  async deleteMany(
    keys: Many<Encodable<K>>,
    options: WriteOptions = defaultOptions,
  ): Promise<(WriteResult<Decoded<V>> | KvError)[]> {
    refuseConditions(options, 'deleteMany');
    return this.#runMany(keys, options, (key) => this.#operations.delete(key, options) as PlainWrite<V>);
  }

  /**
   * Deletes every key of a range, all without one, and tells how many there were; not as a whole. Of keys that are put meanwhile some
   * may be deleted, too.
   */
  async clear(options: ClearOptions<K> = {}): Promise<number> {
    refuseConditions(options, 'clear');
    // Each by its name: a spread would drop the bounds that are getters of a class, and every key would be deleted.
    const { prefix, gt, gte, lt, lte, signal, timeoutMs } = checkNames(options, clearOptionNames);
    const { consistency = this.#options.consistency } = options;
    // Keys are looked for as in a scan.
    const level = consistency === 'linearizable' ? 'quorum' : consistency;
    const keys = this.#ranges.storedKeys({ prefix, gt, gte, lt, lte, signal, timeoutMs, consistency: level });
    const deletion = { consistency, signal, timeoutMs, previous: false };
    return clear(keys, (some) =>
      this.#runMany(some, deletion, (key) => this.#operations.deleteStored(key, deletion)),
    );
  }

  /**
   * Every key that is present throughout, once, in no order that means anything to people; not a snapshot. Goes on
   * behind the last answer when a connection breaks. The time-out is of each answer, not of the whole.
   */
  scan(options: ScanOptions<K> = {}): AsyncGenerator<KeyValueEntry<Decoded<K>, Decoded<V>>, void, undefined> {
    checkNames(options, scanOptionNames);
    const { prefix = '', after, ordered = false, reverse = false, limit } = options;
    const { consistency = this.#options.consistency } = options;
    checkedSignal(options.signal);
    if (options.timeoutMs !== undefined) checkedTimeoutMs(options.timeoutMs);
    checkedScanLimit(limit);
    if (checkedBoolean(ordered, 'ordered')) {
      const { signal, timeoutMs } = options;
      const bound = reverse ? { lt: after } : { gt: after };
      return this.#ranges.records({ prefix, ...bound, reverse, limit, consistency, signal, timeoutMs });
    }
    if (reverse) throw new KvError('invalid-argument', 'reverse: only an ordered scan has a last key');
    return this.#scan(options, {
      prefix: prefixBytes(prefix),
      after: after === undefined ? Buffer.alloc(0) : keyBytes(this.#options.keys, after),
      limit: checkedScanLimit(limit),
      consistency: levelMessageOf(consistency),
    });
  }

  /**
   * Pairs of key and value in the order of the keys' bytes, over the whole cluster, and each time it is gone through anew. Every key
   * that is present throughout comes once; not a snapshot. The time-out is of each answer, not of the whole.
   */
  entries(options: RangeOptions<K> = {}): AsyncIterable<[key: Decoded<K>, value: Decoded<V>]> {
    return this.#ranges.entries(options);
  }

  /** The keys alone: their values stay where they are. */
  keys(options: RangeOptions<K> = {}): AsyncIterable<Decoded<K>> {
    return this.#ranges.keys(options);
  }

  /** The values alone, in the order of their keys. */
  values(options: RangeOptions<K> = {}): AsyncIterable<Decoded<V>> {
    return this.#ranges.values(options);
  }

  /**
   * Keeps a copy of a key or a prefix current: tells the entries as `put`, then `synced`, then changes and a `synced` every second. It is
   * no log, so states in between may be skipped. After `stale` it reconnects and finds what has changed meanwhile.
   */
  watch(options: WatchOptions<Encodable<K>>): Watch<Decoded<K>, Decoded<V>> {
    return this.#encodedWatches.watch(options);
  }

  /** A read-only map of a prefix in this process, which a watch keeps current. It resolves once it is synced. */
  mirror(options: MirrorOptions<K>): Promise<Mirror<Encodable<K>, Decoded<K>, Decoded<V>>> {
    return this.#encodedWatches.mirror(options);
  }

  /** Members, partitions and their owners. If the endpoints belong to different clusters, it describes the largest. */
  async describe(options: CallerOptions = {}): Promise<ClusterDescription> {
    checkNames(options, callerOptionNames);
    const send: Send<DescribeResponse> = ({ connection }, call) => connection.describe({}, call);
    return clusterDescriptionOf(await this.#call('describe', options, { send, needs: 'any-cluster' }));
  }

  /** Figures of the node behind this very endpoint, which need not be in the list. No other is asked, and nothing is retried. */
  async status(endpoint: string, options: CallerOptions = {}): Promise<NodeStatus> {
    checkNames(options, callerOptionNames);
    const first = this.#endpoints.member(checkedEndpoint(endpoint)).base;
    const send: Send<StatusResponse> = ({ connection }, call) => connection.status({}, call);
    return nodeStatusOf(await this.#call('status', options, { send, first, isRetried: false }));
  }

  /** What the node behind this very endpoint has measured, and how it is secured. Asked like `status`. */
  async vitals(endpoint: string, options: CallerOptions = {}): Promise<NodeVitals> {
    checkNames(options, callerOptionNames);
    const first = this.#endpoints.member(checkedEndpoint(endpoint)).base;
    const send: Send<NodeVitals> = ({ connection }, call) =>
      offered(connection.vitals?.({}, call), 'vitals needs a newer release of the node');
    return this.#call('vitals', options, { send, first, isRetried: false });
  }

  /** What each owner holds of a key, and which version wins. Unlike a read it repairs nothing. */
  async explain(key: Encodable<K>, options: CallerOptions = {}): Promise<KeyExplanation> {
    checkNames(options, callerOptionNames);
    const request = { key: keyBytes(this.#options.keys, key) };
    const send: Send<ExplainResponse> = ({ connection }, call) =>
      offered(connection.explain?.(request, call), 'explain needs a newer release of the nodes');
    return keyExplanationOf(await this.#call('explain', options, { send }));
  }

  /** Begins a change of the members; `describe` shows how it goes on. It is not retried. */
  async changeMembers(change: MemberChange, options: CallerOptions = {}): Promise<ChangePlan> {
    checkNames(change, changeNames);
    checkNames(options, callerOptionNames);
    const request = changeRequestOf(change);
    const send: Send<ChangePlan> = ({ connection }, call) =>
      offered(connection.change?.(request, call), 'members can change with a newer release of the nodes');
    return this.#call('changeMembers', options, { send, isRetried: false });
  }

  /** From now on only operations under way keep the process alive, and no open connection, held lock, watch or mirror. */
  unref(): this {
    this.#endpoints.unref();
    this.#backgroundTimers.unref();
    return this;
  }

  /** Ends what is under way with the code `closed`, ends held locks, watches and mirrors, and frees the connections. Calling it again does nothing. */
  close(): Promise<void> {
    this.#watches.close();
    this.#attempts.close();
    this.#waits.close();
    this.#endpoints.close();
    this.#locks.close();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #runMany<Item, T>(
    items: Many<Item>,
    options: CallerOptions,
    operationOf: (item: Item) => Operation<T>,
  ): Promise<(T | KvError)[]> {
    return runMany<Item, T>(items, {
      // Options that are no object are refused with the first item.
      signal: (options as CallerOptions | null)?.signal,
      hasRoomBeside: (own) => this.#pace.hasRoomBeside(own, this.#attempts.load),
      begin: (item, waiter, place) => {
        const operation = operationOf(item);
        this.#attempts.begin(operation, waiter, place);
        return operation.bytes;
      },
    });
  }

  async *#scan(
    options: ScanOptions<K>,
    request: ScanRequest,
  ): AsyncGenerator<KeyValueEntry<Decoded<K>, Decoded<V>>, void, undefined> {
    const { signal, timeoutMs = scanTimeoutMsDefault } = options;
    const runCall: RunCall = (call) => this.#call('the next answer of a scan', { signal, timeoutMs }, call);
    const { keys, values } = this.#options;
    for await (const entry of runScan(request, runCall)) {
      yield keyValueEntryOf(keys, values, entry);
    }
  }

  #call<R>(
    name: string,
    { signal, timeoutMs = this.#options.timeoutMs }: CallerOptions,
    request: CallRequest<R>,
  ): Promise<R> {
    const bounds = { timeoutMs: checkedTimeoutMs(timeoutMs), signal: checkedSignal(signal) };
    return this.#begin(new Call(name, request, bounds));
  }

  #begin<R>(operation: Operation<R>): Promise<R> {
    return new Promise((resolve, reject) => {
      this.#attempts.begin(operation, { resolve, reject });
    });
  }
}

/** A write without a condition is always applied. */
type PlainWrite<V extends AnyEncoding> = Operation<WriteResult<Decoded<V>>>;

type Send<R> = CallRequest<R>['send'];
