import { type ClientTransport, KvClient } from '@kv/client';
import type { GetRequest, GetResponse, ReplicaReadRequest, ReplicaReadResponse } from '@kv/proto';
import type { SeededRandom } from '@kv/testing';
import type { HistoryRecorder, ReadAnswer, ScannedRange, SerialRead } from '@kv/testing/checkers';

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
import { ClientWrites } from './client-writes.js';
import type { EvidenceCollector } from './evidence.js';
import { ReadResponses } from './read-responses.js';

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
  readonly #writes: ClientWrites;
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
    const note = (id: number, what: () => string): void => this.#note(id, what);
    this.#writes = new ClientWrites(number, { ...ports, client: this.#client, note });
    this.#transactions = new ClientTransactions(this.host, { ...ports, client: this.#client, sleep });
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
      const failed = await this.#writes.write(operation, options);
      return failed && this.#failed(operation.id, failed.error, [failed.id]);
    } finally {
      cancel?.();
    }
  }

  /** Runs plain writes in one call of `putMany` or `deleteMany`, and records each. Returns the failures. */
  async runAsOneCall(operations: readonly PlannedOperation[]): Promise<Failure[]> {
    const failed = await this.#writes.writeMany(operations);
    return failed.map(({ operation, error, id }) => this.#failed(operation.id, error, [id]));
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
    if (kind === 'put' || kind === 'delete') this.#writes.skip();
    return this.#transactions.run(operation, limits).then(
      () => undefined,
      (error: unknown) => this.#failed(id, error, []),
    );
  }

  #onRequest(method: string, request: unknown): void {
    this.#updates.onRequest(method, request);
    this.#writes.onRequest(method, request);
  }

  #onResponse(method: string, response: unknown, request: unknown): void {
    this.#updates.onResponse(method, response, request);
    this.#writes.onResponse(method, response, request);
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

/**
 * Returns a scan's range, or undefined for an unordered scan of all keys. Half of the ranges are reversed,
 * and some begin after a key.
 */
function rangeOf({ id, key }: PlannedOperation): ScannedRange | undefined {
  if (id % 4 === 0) return undefined;
  const prefix = id % 4 === 1 ? '' : key.slice(0, 1 + (id % 2));
  return { prefix, after: id % 3 === 0 ? key : '', reverse: id % 8 >= 4 };
}
