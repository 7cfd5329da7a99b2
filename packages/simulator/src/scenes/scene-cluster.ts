import type { AnyEncoding, KvClient, KvClientOptions } from '@kv/client';
import { createSeededRandom, type SeededRandom } from '@kv/testing';

import { connectClient, createClientProcess } from '../machines/connect-client.js';
import { firstPort, type MachineFlags } from '../machines/machine-flags.js';
import { Machine } from '../machines/machine.js';
import type { Link } from '../network/link.js';
import { Network, type RoundTripsMs } from '../network/network.js';
import { waitUntil } from '../runner/start-and-stop.js';
import { SimulatedCpu } from '../world/simulated-cpu.js';
import type { SimulatedProcess } from '../world/simulated-process.js';
import { World } from '../world/world.js';

/** The zone of the first home, a second zone, and the zone of the application. */
export const zones = ['home', 'other', 'near'] as const;
export type Zone = (typeof zones)[number];

export interface Layout {
  readonly nodes: number;
  /** Whether nodes and clients get the option `zone`. */
  readonly knowsZones: boolean;
  /** Whether all nodes stand in the application's zone. Otherwise they take the three zones in turn. */
  readonly isOneZone?: boolean;
  readonly roundTripsMs: RoundTripsMs;
  /** The timeout of the operations whose kind begins with `short-`. */
  readonly shortTimeoutMs: number;
  /** Whether the application also makes the operations that involve all nodes. */
  readonly hasClusterWideLoad?: boolean;
}

export interface ClusterSettings {
  readonly partitions?: number;
  readonly memory?: Pick<MachineFlags, 'memoryBytesMax' | 'evictPrefixes'>;
  /** Multiplies the CPU costs of the nodes. Without it, their work takes no time. */
  readonly cpuCostFactor?: number;
  /** Moves zones apart that are nearer than this in the layout. */
  readonly roundTripMsMin?: number;
}

interface SceneClusterOptions extends ClusterSettings {
  readonly layout: Layout;
  readonly seed: number;
  /** The class of all clients, which may be that of another checkout. */
  readonly Client?: typeof KvClient;
  /** The level of all clients that name none of their own. */
  readonly consistency?: KvClientOptions['consistency'];
}

/** A scene lasts less than three minutes, unless it is stuck. */
const timeMsMax = 300_000;

/** The machines of a scene. Unlike those of a plan, they have the intervals of production, and no checker observes them. */
export class SceneCluster {
  readonly world = new World({ timeMsMax });
  readonly network: Network;
  readonly layout: Layout;
  readonly machines: readonly Machine[];
  readonly processesByClient = new Map<object, SimulatedProcess>();
  readonly #options: SceneClusterOptions;
  #generators = 0;

  constructor(options: SceneClusterOptions) {
    this.#options = options;
    this.layout = options.layout;
    const { layout, roundTripMsMin = 0 } = options;
    const between = (a: Zone, b: Zone): number => Math.max(roundTripMsMin, layout.roundTripsMs[a]?.[b] ?? 0);
    const roundTripsMs = {
      home: { other: between('home', 'other'), near: between('home', 'near') },
      other: { near: between('other', 'near') },
    };
    this.network = new Network(
      { delayMs: 0.1, delayVariesMs: 0.025, roundTripsMs, isOrdered: true },
      { world: this.world, random: this.newRandom() },
    );
    this.machines = Array.from({ length: layout.nodes }, (_, index) =>
      this.createMachine(idOf(index), layout.isOneZone === true ? 'near' : zones[index % zones.length]!),
    );
  }

  /** Each activity has its own generator, so that its draws do not depend on the timing of the others. */
  newRandom(): SeededRandom {
    this.#generators += 1;
    return createSeededRandom(this.#options.seed * 1_000 + this.#generators);
  }

  /** A machine whose id is not that of a founder is a spare. */
  createMachine(id: string, zone: Zone): Machine {
    const { world, network, layout } = this;
    const { partitions = 64, memory = { memoryBytesMax: 2 ** 30 }, cpuCostFactor } = this.#options;
    const founders = Array.from({ length: layout.nodes }, (_, index) => idOf(index));
    const peers = founders.map((founder) => ({ id: founder, address: `${founder}:${firstPort}` }));
    const node = {
      id,
      peers,
      partitions,
      host: id,
      port: firstPort,
      dataDirectory: 'data',
      ...memory,
      ...this.#zoneOption(zone),
    };
    network.place(id, zone);
    return new Machine(
      { id, node, others: () => peers, clock: { skewMs: 0, rate: 1 } },
      {
        world,
        network,
        random: this.newRandom(),
        cpu: cpuCostFactor === undefined ? undefined : new SimulatedCpu(world, cpuCostFactor),
        composition: () => ({ observer: { defect: (error) => world.caught(error) } }),
        onAppended: () => undefined,
        onAnswered: () => undefined,
        disksLie: false,
      },
    );
  }

  /** Starts a machine, and resolves once its node serves. */
  async start(machine: Machine): Promise<void> {
    machine.start();
    const isServing = await waitUntil(() => machine.isServing, { withinMs: 60_000, world: this.world });
    if (!isServing) throw new Error(`${machine.id} does not serve a minute after its start`);
  }

  /** @param zone No node stands in `office`, so a client there does not get the option `zone`. */
  connect<K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
    zone: Zone | 'office',
    options?: KvClientOptions<K, V>,
    { isProxied = false, machines = this.machines } = {},
  ): KvClient<K, V> {
    const number = this.processesByClient.size;
    const process = createClientProcess(number);
    const machine = { seed: this.#options.seed, number, zone, process, isProxied };
    const { world, network } = this;
    const client = connectClient<K, V>(
      machine,
      { world, network, machines, Client: this.#options.Client },
      { ...this.#zoneOption(zone), consistency: this.#options.consistency, ...options },
    );
    this.processesByClient.set(client, process);
    return client;
  }

  /** The links between all founders and all clients that exist now. */
  get links(): Link[] {
    const clients = [...this.processesByClient.values()].map(({ name }) => name);
    const hosts = [...this.machines.map(({ host }) => host), ...clients];
    return hosts.flatMap((from) => hosts.map((to) => this.network.link(from, to)));
  }

  isBetweenNodes({ from, to }: Link): boolean {
    return [from, to].every((end) => this.machines.some(({ host }) => host === end));
  }

  #zoneOption(zone: string): { zone?: string } {
    return this.layout.knowsZones && zone !== 'office' ? { zone } : {};
  }
}

function idOf(index: number): string {
  return `n${index + 1}`;
}
