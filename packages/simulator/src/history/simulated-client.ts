import { type ClientTransport, isKvError, KvClient, unknown } from '@kv/client';
import type {
  DeleteRequest,
  GetRequest,
  GetResponse,
  PutRequest,
  ReplicaReadRequest,
  ReplicaReadResponse,
  ReplicaWriteRequest,
} from '@kv/proto';
import type { SeededRandom } from '@kv/testing';
import type {
  HistoryRecorder,
  PreviousReport,
  ReadAnswer,
  RecordedWrite,
  ScannedRange,
  SerialRead,
} from '@kv/testing/checkers';

import { type ClientTransportPorts, createClientTransport } from '../network/client-transport.js';
import { createProxyTransport, proxyAddress } from '../network/grpc-proxy.js';
import type { Network } from '../network/network.js';
import { accounts, serialKeys } from '../plan/draw-transactions.js';
import {
  type ClientPlan,
  isOfTransactions,
  isUpdate,
  keyUseOf,
  type PlannedOperation,
} from '../plan/plan.js';
import { SimulatedClock } from '../world/simulated-clock.js';
import { createSimulatedProcess, type SimulatedProcess } from '../world/simulated-process.js';
import { createSimulatedTimers, type SimulatedTimers } from '../world/simulated-timers.js';
import type { World } from '../world/world.js';
import { type Exporting, takeExport } from './client-export.js';
import { ClientTransactions } from './client-transactions.js';
import { ClientUpdates, type Limits } from './client-updates.js';
import { ClientWatcher, type Watching } from './client-watcher.js';
import type { EvidenceCollector } from './evidence.js';
import { valueOf } from './planned-value.js';
import { isSameVersion, ReadResponses } from './read-responses.js';

export interface SimulatedClientPorts {
  readonly world: World;
  readonly network: Network;
  readonly random: SeededRandom;
  readonly recorder: HistoryRecorder;
  readonly evidence: EvidenceCollector;
  /** Lets a deliberate bug wrap the client's transport. */
  readonly changeTransport?: ((transport: ClientTransport) => ClientTransport) | undefined;
}

/** Why an operation failed. */
export interface Failure {
  /** The error's code, or undefined if the application aborted the operation. */
  readonly code: string | undefined;
  readonly reason?: string | undefined;
  readonly outcome?: string | undefined;
  readonly message: string;
  /** The ids of the failed operations in the history. The list is empty for a scan. */
  readonly operations: readonly number[];
}

/** An application on its own machine. It runs the real client, and records every operation and answer. */
export class SimulatedClient {
  readonly host: string;
  readonly process: SimulatedProcess;
  readonly clock: SimulatedClock;
  readonly #number: number;
  readonly #ports: SimulatedClientPorts;
  readonly #timers: SimulatedTimers;
  readonly #client: KvClient;
  readonly #updates: ClientUpdates;
  readonly #transactions: ClientTransactions;
  /** Counts writes as the client does, to recognise them on the wire. */
  #writes = 0;
  readonly #bySequence = new Map<number, RecordedWrite>();
  /** The requests of the writes that the client sent directly to two owners, by sequence number. */
  readonly #replicaWrites = new Map<number, ReplicaWriteRequest>();
  /** The sequence numbers of the writes that have reached the wire. */
  readonly #sent = new Set<number>();
  readonly #reads = new ReadResponses();

  constructor(
    { number, plan, endpoints }: { number: number; plan: ClientPlan; endpoints: readonly string[] },
    ports: SimulatedClientPorts,
  ) {
    const { world, network } = ports;
    this.#number = number;
    this.#ports = ports;
    this.host = `client${number + 1}`;
    network.place(this.host, plan.zone);
    this.process = createSimulatedProcess(this.host);
    this.clock = new SimulatedClock(world, plan);
    this.#timers = createSimulatedTimers(world, this);
    const transportPorts: ClientTransportPorts = {
      network,
      process: this.process,
      onRequest: (method, request) => this.#onRequest(method, request),
      onResponse: (method, response, request) => this.#onResponse(method, response, request),
    };
    const { misledTo, isProxied = false, isCoordinating = number % 2 === 0 } = plan;
    const sound = isProxied
      ? createProxyTransport(this.host, endpoints, transportPorts)
      : createClientTransport(this.host, transportPorts);
    const reaching = misledTo === undefined ? sound : { connect: () => sound.connect(misledTo) };
    const transport = ports.changeTransport?.(reaching) ?? reaching;
    const clientPorts = { transport, clock: this.clock, timers: this.#timers, random: ports.random };
    // A client that is bound to one node must not route to the others that it learns of.
    const routes = plan.endpoint === undefined && !isProxied;
    const zone = plan.namesZone === true ? { zone: plan.zone! } : {};
    // Every third client lets its own calls race, as the Redis gateway does.
    const ordering = plan.isOrdering ?? number % 3 !== 2;
    const options = { ordering, routing: routes, hedging: routes, coordinating: isCoordinating, ...zone };
    this.#client = new KvClient(isProxied ? proxyAddress : endpoints, options, clientPorts);
    const sleep = (delayMs: number): Promise<void> => this.sleep(delayMs);
    this.#updates = new ClientUpdates(number, { ...ports, client: this.#client, sleep });
    this.#transactions = new ClientTransactions(this.host, { ...ports, client: this.#client });
  }

  /** The client itself, for updates and commits of keys that are outside of every history. */
  get unrecorded(): KvClient {
    return this.#client;
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#timers.after(delayMs, resolve));
  }

  /** Runs one operation and records it. Returns why it failed, or undefined if it succeeded. */
  async run(operation: PlannedOperation): Promise<Failure | undefined> {
    const { abandonMs } = operation;
    const abandon = abandonMs > 0 ? new AbortController() : undefined;
    const cancel = abandon === undefined ? undefined : this.#timers.after(abandonMs, () => abandon.abort());
    const limits = { timeoutMs: operation.timeoutMs, signal: abandon?.signal };
    const options = { consistency: operation.level, ...limits };
    try {
      const { kind } = operation;
      if (kind === 'scan') return await this.#scan(operation, options);
      if (isOfTransactions(operation.key)) return await this.#amongTransactions(operation, limits);
      if (kind === 'get') return await this.#get(operation, options);
      if (isUpdate(kind)) return await this.#update(operation, limits);
      return await this.#write(operation, options);
    } finally {
      cancel?.();
    }
  }

  /** Begins a watch, and records its events until it is closed. */
  watch(watching: Watching): ClientWatcher {
    const sleep = (delayMs: number): Promise<void> => this.sleep(delayMs);
    const ports = { ...this.#ports, client: this.#client, sleep };
    return new ClientWatcher({ ...watching, client: this.#number, host: this.host }, ports);
  }

  /** Takes an export and records it. Returns why it has no moment, or undefined if it has one. */
  export(exporting: Exporting): Promise<Error | undefined> {
    const sleep = (delayMs: number): Promise<void> => this.sleep(delayMs);
    return takeExport(exporting, { ...this.#ports, host: this.host, client: this.#client, sleep });
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  async #get({ id, key, level }: PlannedOperation, options: object): Promise<Failure | undefined> {
    const recorded = this.#ports.recorder.read({ client: this.#number, key, level });
    this.#note(id, () => `get ${key} at ${level} begins`);
    const read = this.#reads.begin(key, level);
    try {
      const entry = await this.#client.getEntry(key, options);
      const answer: ReadAnswer =
        entry === undefined ? read.notFound() : { kind: 'value', value: entry.value, version: entry.version };
      recorded.ended(answer);
      this.#updates.saw(key, entry?.version);
      this.#note(id, () => `get ${key}: ${JSON.stringify(answer)}`);
      return undefined;
    } catch (error) {
      recorded.ended(undefined);
      return this.#failed(id, error, [recorded.id]);
    } finally {
      read.end();
    }
  }

  async #scan(operation: PlannedOperation, options: object): Promise<Failure | undefined> {
    const { id, level, limit } = operation;
    const range = rangeOf(operation);
    const recorded = this.#ports.recorder.scan({ client: this.#number, level, range });
    this.#note(id, () => `scan at ${level} begins: ${JSON.stringify(range ?? 'all')}`);
    const asked = range === undefined ? {} : { ...range, after: range.after || undefined, ordered: true };
    const beganMs = this.#ports.world.nowMs;
    const serial = new Map<string, SerialRead['entry']>();
    let entries = 0;
    try {
      const found =
        range === undefined || limit === undefined
          ? this.#client.scan({ ...options, ...asked })
          : this.#scanInSteps({ ...options, ...asked }, limit);
      for await (const { key, value, version } of found) {
        if (isOfTransactions(key)) serial.set(key, { value, version });
        else if (keyUseOf(key) !== 'lock') recorded.entry({ key, value, version });
        entries += 1;
      }
      recorded.ended({ complete: true });
      const isWhole = range === undefined || (range.prefix === '' && range.after === '');
      const keys = new Set([...serial.keys(), ...(isWhole ? [...serialKeys, ...accounts] : [])]);
      const reads = [...keys].map((key) => ({ key, entry: serial.get(key) }));
      this.#ports.evidence.readApart({
        name: `scan ${id}`,
        kind: level === 'one' ? 'weak' : 'atomic',
        beganMs,
        reads,
      });
      this.#note(id, () => `scan: ${entries} entries`);
      return undefined;
    } catch (error) {
      recorded.ended({ complete: false });
      return this.#failed(id, error, []);
    }
  }

  /** Yields all entries, by as many scans with this limit as it takes. */
  async *#scanInSteps(options: { readonly after?: string | undefined }, limit: number) {
    let { after } = options;
    for (let count = limit; count === limit;) {
      count = 0;
      for await (const entry of this.#client.scan({ ...options, after, limit })) {
        yield entry;
        after = entry.key;
        count += 1;
      }
    }
  }

  async #write(operation: PlannedOperation, options: object): Promise<Failure | undefined> {
    const { id, kind, key, level, ttlMs, wantPrevious } = operation;
    const value = kind === 'put' ? valueOf(operation) : undefined;
    const recorded = this.#ports.recorder.write({
      client: this.#number,
      key,
      level,
      value,
      ttlMs: kind === 'put' ? ttlMs : 0,
    });
    this.#writes += 1;
    const sequence = this.#writes;
    this.#bySequence.set(sequence, recorded);
    this.#note(id, () => `${kind} ${key} at ${level} begins: ${value ?? ''} ttl ${ttlMs}`);
    const asked = { ...options, previous: wantPrevious };
    try {
      const { version, previous } =
        value === undefined
          ? await this.#client.delete(key, asked)
          : await this.#client.put(key, value, { ...asked, ttlMs: ttlMs || undefined });
      const write = this.#replicaWrites.get(sequence);
      if (isSameVersion(write?.version, version)) this.#ports.evidence.acknowledgedAtQuorum(write!);
      // The client itself gives a version to a write that a later one has overwritten (rule *Call order*).
      if (!this.#sent.has(sequence)) recorded.stamped(version);
      recorded.ended({ outcome: 'ok', version, previous: previousReport(previous, wantPrevious) });
      this.#note(id, () => `${kind} ${key}: ok ${version.timestamp}@${version.node}`);
      return undefined;
    } catch (error) {
      const outcome = (isKvError(error) ? error.outcome : undefined) ?? 'unknown';
      recorded.ended({ outcome });
      return this.#failed(id, error, [recorded.id]);
    }
  }

  async #update(operation: PlannedOperation, limits: Limits): Promise<Failure | undefined> {
    const { id, kind, key } = operation;
    this.#note(id, () => `${kind} ${key} begins`);
    const begun =
      kind === 'lock' ? this.#updates.lock(operation, limits) : this.#updates.update(operation, limits);
    try {
      const told = await begun.ended;
      this.#note(id, () => `${kind} ${key}: ${told}`);
      return undefined;
    } catch (error) {
      return this.#failed(id, error, [begun.id]);
    }
  }

  async #amongTransactions(operation: PlannedOperation, limits: Limits): Promise<Failure | undefined> {
    const { id, kind, key } = operation;
    this.#note(id, () => `${kind} ${key} begins`);
    if (kind === 'put' || kind === 'delete') this.#writes += 1;
    return this.#transactions.run(operation, limits).then(
      () => undefined,
      (error: unknown) => this.#failed(id, error, []),
    );
  }

  #onRequest(method: string, request: unknown): void {
    this.#updates.onRequest(method, request);
    if (!writes.has(method)) return;
    const { operationId, key } = request as PutRequest | DeleteRequest | ReplicaWriteRequest;
    if (isOfTransactions(key.toString())) return;
    const sequence = operationId.readUInt32BE(12);
    if (method === 'kv.ReplicaWrite') this.#replicaWrites.set(sequence, request as ReplicaWriteRequest);
    const write = this.#bySequence.get(sequence);
    if (write === undefined)
      throw new Error(`${this.host} sends a write that it never began: ${key.toString()}`);
    this.#sent.add(sequence);
    this.#ports.evidence.requested(operationId, write);
  }

  #onResponse(method: string, response: unknown, request: unknown): void {
    this.#updates.onResponse(method, response, request);
    if (method === 'kv.Get') this.#reads.arrived(request as GetRequest, response as GetResponse);
    if (method === 'kv.ReplicaRead') {
      this.#reads.shown(request as ReplicaReadRequest, response as ReplicaReadResponse);
    }
  }

  #failed(id: number, error: unknown, operations: readonly number[]): Failure {
    const { code, reason, outcome, message } = error as Omit<Failure, 'operations'>;
    this.#ports.world.trace.text(code ?? 'aborted');
    this.#note(id, () => `failed: ${code ?? ''} ${outcome ?? ''} ${message}`);
    return { code, reason, outcome, message: `${code ?? 'aborted'}: ${message}`, operations };
  }

  #note(id: number, what: () => string): void {
    const { world } = this.#ports;
    world.trace.line(world.nowMs, this.host, () => `[${id}] ${what()}`);
  }
}

const writes: ReadonlySet<string> = new Set(['kv.Put', 'kv.Delete', 'kv.Set', 'kv.ReplicaWrite']);

/**
 * Returns a scan's range, or undefined for an unordered scan of all keys. Half of the ranges are reversed,
 * and some begin after a key.
 */
function rangeOf({ id, key }: PlannedOperation): ScannedRange | undefined {
  if (id % 4 === 0) return undefined;
  const prefix = id % 4 === 1 ? '' : key.slice(0, 1 + (id % 2));
  return { prefix, after: id % 3 === 0 ? key : '', reverse: id % 8 >= 4 };
}

function previousReport(previous: string | undefined | typeof unknown, wanted: boolean): PreviousReport {
  if (!wanted) return { kind: 'not-asked' };
  if (previous === undefined) return { kind: 'none' };
  return previous === unknown ? { kind: 'unknown' } : { kind: 'value', value: previous, version: undefined };
}
