import { checkNames, checkNoOptions, namesOf, type NoOptions } from '@kv/arguments';
import { type AnyEncoding, KvClient, type KvClientOptions } from '@kv/client';
import { type Clock, type Logger, type NodeOptions, systemRandom, type Timers } from '@kv/node';
import { systemClock, systemTimers } from '@kv/storage';
import { createSeededRandom, createTickingTime } from '@kv/testing';

import { createClientTransport } from '../network/client-transport.js';
import { Network } from '../network/network.js';
import { createSimulatedProcess } from '../world/simulated-process.js';
import { eventLoopTime } from './event-loop-time.adapter.js';
import { type MovableTime, movableTime } from './movable-time.adapter.js';
import { InProcessNode, type TestNode } from './test-node.js';

export interface TestClusterOptions {
  /** The number of nodes, from 1 to 9. The default is 3. Their ids are `a`, `b`, `c` and so on. */
  readonly nodes?: number;
  /** The number of copies of each key. The default is 3, or the number of nodes if that is smaller. */
  readonly replicationFactor?: number;
  /** The number of partitions, a power of two. The default is 16, because few partitions start faster. */
  readonly partitions?: number;
  /**
   * The one-way delay of every message, in milliseconds. With the default of 0, a message arrives in the next
   * turn of the event loop.
   */
  readonly latencyMs?: number;
  /** The memory limit of each node. The default is 256 MiB. */
  readonly memoryBytesMax?: number;
  /** From 70 % of the memory limit on, unused keys with these prefixes are evicted. By default no key is. */
  readonly evictPrefixes?: readonly string[];
  /** The most memory that the keys with a prefix may take on each node, such as `{ 'reports:': 1_000_000 }`. By default there are no quotas. */
  readonly quotas?: Readonly<Record<string, number>>;
  /**
   * The default is `'real'`. With `'ticking'`, the cluster's time stands still while the event loop is held up, so a slow
   * machine or a breakpoint causes no time-out. That time falls behind `Date.now()`: compute dates from `cluster.clock`.
   */
  readonly time?: 'real' | 'ticking';
  /** Receives the logs of the nodes. By default they are discarded. */
  readonly logger?: Logger;
}

/**
 * A real cluster in this process. It runs the production code, and keeps its files in memory.
 */
export interface TestCluster extends AsyncDisposable {
  readonly nodes: readonly TestNode[];
  /** The addresses of the nodes. Only clients that were created with `client()` can reach them. */
  readonly endpoints: readonly string[];
  /** The clock of the nodes. Entries expire by its `nowMs()`, which a faked `Date` does not change. */
  readonly clock: Clock;
  /** Timers that run on `clock`. */
  readonly timers: Timers;
  /**
   * Moves the time of the nodes and their clients forward at once, as if all had been frozen for that long.
   * Keys and held locks expire, mirrors go stale and catch up, and operations in flight may time out. Expiry is
   * exact only to 500 ms. `Date` does not change, and on real time clients still count an `expiresAtMs` from it.
   *
   * @example
   * await client.put('session', 'ada', { ttlMs: 60_000 });
   * await cluster.advanceTime(61_000);
   * await client.get('session'); // undefined
   */
  advanceTime(ms: number): Promise<void>;
  /**
   * Creates a real `KvClient` for this cluster. Stopping the cluster closes it.
   *
   * @example
   * const client = cluster.client({ valueEncoding: 'json' });
   * await client.put('user:1', { name: 'Ada' });
   */
  client<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
    options?: KvClientOptions<K, V>,
  ): KvClient<K, V>;
  /**
   * Cuts a node off from all other nodes and all clients, in both directions, until `heal`.
   *
   * @example
   * cluster.cutOff('a');
   * await client.put('key', 'value'); // The other two nodes form a quorum.
   * cluster.heal('a');
   */
  cutOff(id: string): void;
  /** Reconnects a node that `cutOff` isolated. */
  heal(id: string): void;
  /** Closes the clients and stops the nodes. `await using` calls it at the end of the block. */
  stop(): Promise<void>;
}

/**
 * Starts a cluster in this process. Resolves once every node serves, which takes a few milliseconds.
 *
 * @example
 * const cluster = await testCluster({ nodes: 3 });
 * const client = cluster.client();
 * await client.put('greeting', 'hello');
 * await client.get('greeting'); // 'hello'
 * await cluster.stop();
 */
export async function testCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = new InProcessCluster(checkNames(options, optionNames));
  await cluster.start();
  return cluster;
}

const optionNames = namesOf<TestClusterOptions>({
  nodes: true,
  replicationFactor: true,
  partitions: true,
  latencyMs: true,
  memoryBytesMax: true,
  evictPrefixes: true,
  quotas: true,
  time: true,
  logger: true,
});

const nodesMax = 9;

/** The timestamps of a cluster end in the year 2089. */
const dateMsMax = Date.UTC(2089, 0);

const times = {
  real: () => ({ clock: systemClock(), timers: systemTimers() }),
  ticking: createTickingTime,
};

class InProcessCluster implements TestCluster {
  readonly nodes: readonly InProcessNode[];
  readonly endpoints: readonly string[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly #time: MovableTime;
  readonly #clientClock: Clock;
  readonly #network: Network;
  readonly #clients: { close(): Promise<void> }[] = [];
  readonly #hosts: string[] = [];
  readonly #cutOff = new Set<string>();

  constructor(options: TestClusterOptions) {
    const { nodes = 3, latencyMs = 0, time = 'real' } = options;
    if (!Number.isInteger(nodes) || nodes < 1 || nodes > nodesMax) {
      throw new RangeError(`nodes: expected a whole number from 1 to ${nodesMax}, got ${nodes}`);
    }
    if (!Object.hasOwn(times, time)) throw new RangeError(`time: expected 'real' or 'ticking', got ${time}`);
    this.#time = movableTime(times[time]());
    const { clock, timers } = this.#time;
    // The code under test computes its dates from `Date.now()`, faked or not, so its clients have to read them by the same clock.
    this.#clientClock =
      time === 'real' ? { ...systemClock(), monotonicMs: () => clock.monotonicMs() } : clock;
    this.clock = clock;
    this.timers = timers;
    const world = eventLoopTime(clock, timers);
    const random = createSeededRandom(1);
    this.#network = new Network({ delayMs: latencyMs, delayVariesMs: 0 }, { world, random });
    const ids = Array.from({ length: nodes }, (_, index) => String.fromCharCode(97 + index));
    const peers = ids.map((id) => ({ id, address: `${id}:1` }));
    this.nodes = ids.map((id) => this.#createNode(options, { id, peers }));
    this.endpoints = peers.map(({ address }) => address);
    this.#hosts.push(...this.endpoints);
  }

  async start(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.start()));
    await Promise.all(this.nodes.map((node) => node.serving()));
  }

  client<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
    options: KvClientOptions<K, V> = {},
  ): KvClient<K, V> {
    const host = `client${this.#clients.length + 1}`;
    const process = createSimulatedProcess(host);
    this.#hosts.push(host);
    for (const cut of this.#cutOff) this.#cut(cut, host);
    const ports = {
      transport: createClientTransport(host, { network: this.#network, process }),
      clock: this.#clientClock,
      timers: this.timers,
      random: systemRandom(),
    };
    const client = new KvClient<K, V>(this.endpoints, options, ports);
    this.#clients.push(client);
    return client;
  }

  async advanceTime(ms: number, ...rest: NoOptions): Promise<void> {
    checkNoOptions(rest);
    if (!Number.isFinite(ms) || ms < 0 || this.clock.nowMs() + ms > dateMsMax)
      throw new RangeError(
        `advanceTime: expected 0 or more milliseconds that end before the year 2089, got ${ms}`,
      );
    await this.#time.advance(ms);
  }

  cutOff(id: string, ...rest: NoOptions): void {
    checkNoOptions(rest);
    const { endpoint } = this.#nodeOf(id);
    this.#cutOff.add(endpoint);
    for (const host of this.#hosts) if (host !== endpoint) this.#cut(endpoint, host);
  }

  heal(id: string, ...rest: NoOptions): void {
    checkNoOptions(rest);
    const { endpoint } = this.#nodeOf(id);
    this.#cutOff.delete(endpoint);
    for (const host of this.#hosts) {
      if (host === endpoint) continue;
      for (const link of this.#both(endpoint, host)) this.#network.mend(link, cutOf(endpoint));
    }
  }

  async stop(...rest: NoOptions): Promise<void> {
    checkNoOptions(rest);
    await Promise.all(this.#clients.map((client) => client.close()));
    await Promise.all(this.nodes.map((node) => node.stop()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #cut(endpoint: string, host: string): void {
    for (const link of this.#both(endpoint, host)) link.cuts.add(cutOf(endpoint));
  }

  #both(a: string, b: string) {
    return [this.#network.link(a, b), this.#network.link(b, a)];
  }

  #nodeOf(id: string): InProcessNode {
    const node = this.nodes.find((each) => each.id === id);
    if (node === undefined) throw new RangeError(`there is no node ${id}`);
    return node;
  }

  #createNode(
    { replicationFactor, partitions = 16, logger = silent, nodes = 3, ...memory }: TestClusterOptions,
    { id, peers }: { readonly id: string; readonly peers: NonNullable<NodeOptions['peers']> },
  ): InProcessNode {
    return new InProcessNode(
      {
        id,
        peers,
        partitions,
        host: id,
        port: 1,
        dataDirectory: 'data',
        replicationFactor: replicationFactor ?? Math.min(3, nodes),
        snapshotIntervalMs: 0,
        memoryBytesMax: memory.memoryBytesMax ?? 256 * 1024 * 1024,
        evictPrefixes: memory.evictPrefixes,
        quotas: memory.quotas,
        probeIntervalAtStartMs: 5,
      },
      {
        network: this.#network,
        clock: this.clock,
        timers: this.timers,
        random: systemRandom(),
        logger,
      },
    );
  }
}

/** Gives each node one cut number, so that one `heal` undoes any number of `cutOff` calls. */
function cutOf(endpoint: string): number {
  return endpoint.charCodeAt(0);
}

const nothing = (): void => undefined;
const silent: Logger = { debug: nothing, info: nothing, warn: nothing, error: nothing };
