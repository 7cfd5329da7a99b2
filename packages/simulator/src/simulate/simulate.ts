import { checkNames, namesOf, withoutOptions } from '@kv/arguments';
import type { AnyEncoding, KvClient, KvClientOptions } from '@kv/client';
import { defaults } from '@kv/node';
import type { Durability } from '@kv/storage';
import { createSeededRandom, type SeededRandom } from '@kv/testing';

import type { FaultKind } from '../faults/fault-kinds.js';
import { connectClient } from '../machines/connect-client.js';
import { createSimulatedCluster, type SimulatedCluster } from '../machines/simulated-cluster.js';
import { type DrawOptions, drawPlan } from '../plan/draw-plan.js';
import type { ClusterPlan, Plan } from '../plan/plan.js';
import type { ProfileName } from '../plan/profiles.js';
import { Bursts } from '../runner/bursts.js';
import { runFaults } from '../runner/run-faults.js';
import { startCluster, stopCluster } from '../runner/start-and-stop.js';
import { epochMs } from '../world/simulated-clock.js';
import type { TraceLine } from '../world/trace.js';
import { World } from '../world/world.js';
import { createSimulatedNodes, type SimulatedNode } from './simulated-node.js';

export interface SimulateOptions<Result> {
  /** The number of nodes, from 3 to 9. The default is 3. */
  readonly nodes?: number;
  /** The number of replicas of each key. The default is 3, as in production. */
  readonly replicationFactor?: number;
  /** The number of partitions, a power of two. The default is 1,024, as in production. Fewer are quicker to simulate. */
  readonly partitions?: number;
  /** When the nodes sync their logs. The default is `'always'`, as in production. */
  readonly durability?: Durability;
  /** Every random choice is drawn from this seed. The same seed and scenario give the same run. */
  readonly seed: number;
  /**
   * Injects faults of all kinds, drawn from the seed, while the scenario runs. The default is `false`: the
   * only faults are those that the scenario causes itself.
   */
  readonly faults?: boolean;
  /** Selects the kinds of faults that are drawn most often. By default the seed selects the profile. */
  readonly profile?: ProfileName;
  /** Returns the trace as readable lines in `trace`. The default is `false`. */
  readonly readable?: boolean;
  /**
   * The simulation fails after this many events, so that a scenario that is stuck ends. The default is 20 million. Idle nodes
   * probe each other, so the default lasts for over three virtual days with three nodes, and over half a day with nine.
   */
  readonly eventsMax?: number;
  /** The application code to run. It runs in virtual time, where real timers, clocks and randomness throw. */
  readonly scenario: (surroundings: Surroundings) => Promise<Result>;
}

const optionNames = namesOf<SimulateOptions<unknown>>({
  nodes: true,
  replicationFactor: true,
  partitions: true,
  durability: true,
  seed: true,
  faults: true,
  profile: true,
  readable: true,
  eventsMax: true,
  scenario: true,
});

type Settings = Pick<SimulateOptions<unknown>, 'replicationFactor' | 'partitions' | 'durability'>;

export interface Surroundings {
  readonly nodes: readonly SimulatedNode[];
  /**
   * Creates a real `KvClient` on a simulated machine of its own. It is closed when the scenario ends. Its endpoints are
   * the nodes with these `ids`, or all nodes.
   *
   * @example
   * const kv = client({ valueEncoding: 'json' });
   * await kv.put('user:1', { name: 'Ada' });
   */
  readonly client: <K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
    options?: KvClientOptions<K, V>,
    ids?: readonly string[],
  ) => KvClient<K, V>;
  /**
   * Resolves after this many milliseconds of virtual time. Use it instead of `setTimeout`.
   *
   * @example
   * await kv.put('session', 'abc', { ttlMs: 5_000 });
   * await sleep(10_000);
   * await kv.get('session'); // undefined
   */
  readonly sleep: (ms: number) => Promise<void>;
  /** Returns the virtual milliseconds since the simulation began. It measures durations, as `performance.now()` does. */
  readonly nowMs: () => number;
  /**
   * Returns the virtual date in whole Unix milliseconds. Use it instead of `Date.now()`. Every simulation begins on 1 January 2026.
   *
   * @example
   * await kv.put('seat:1', 'ada', { expiresAtMs: dateMs() + 120_000 });
   */
  readonly dateMs: () => number;
  /** A generator that is derived from the seed. Use it instead of `Math.random`. */
  readonly random: SeededRandom;
  /**
   * Cuts the network between two groups of node ids and clients, in both directions. A client that is in
   * neither group still reaches both. Returns a function that heals the partition.
   *
   * @example
   * const heal = partition(['a'], ['b', 'c']);
   * await sleep(5_000);
   * heal();
   */
  readonly partition: (first: readonly Host[], second: readonly Host[]) => () => void;
  /** Ends the faults of `faults: true`, sets all clocks right, and starts the nodes that are down. */
  readonly endFaults: () => Promise<void>;
}

/** The id of a node, or a client that the scenario has created. */
type Host = string | Pick<KvClient, 'close'>;

export interface SimulationResult<Result> {
  readonly result: Result;
  readonly traceHash: string;
  readonly events: number;
  readonly simulatedMs: number;
  readonly faultsByKind: Readonly<Partial<Record<FaultKind, number>>>;
  readonly trace: readonly TraceLine[];
}

/**
 * Runs a scenario against a simulated cluster. The nodes run the production code on virtual time, and every
 * random choice is drawn from one seed. Only one simulation can run in a process at a time.
 * The nodes have the default settings of production, and 64 MiB of memory each. The seed draws the network's
 * delay, and a small, fixed error of each node's clock. A seed gives the same trace on any machine with the same
 * versions of this package and Node.
 *
 * @throws The scenario's own error, or an `Error` if the cluster does not start or the code under test uses
 * real time, timers or randomness.
 *
 * @example
 * const { result } = await simulate({
 *   seed: 7,
 *   scenario: async ({ client, nodes }) => {
 *     const kv = client();
 *     await kv.put('greeting', 'hello');
 *     await nodes[1].powerLoss();
 *     return kv.get('greeting');
 *   },
 * });
 * // result is 'hello'
 */
export async function simulate<Result>(options: SimulateOptions<Result>): Promise<SimulationResult<Result>> {
  const plan = planOf(checkNames(options, optionNames));
  return simulatePlan({ ...plan, cluster: withUserSettings(plan.cluster, options) }, options);
}

/**
 * Like `simulate`, but the seed also draws the settings of the nodes, such as five replicas, no syncs or short
 * timeouts. The store's own tests use it, because unusual settings reach more of the store's code.
 */
export async function simulateDrawn<Result>(
  options: Omit<SimulateOptions<Result>, keyof Settings>,
): Promise<SimulationResult<Result>> {
  return simulatePlan(planOf(options), options);
}

/** The store's own tests also get these, which matter only where a plan has zones. */
export interface ZonedSurroundings extends Surroundings {
  /** Like `client`, but its machine stands in this zone. Only the option `zone` tells the client so. */
  readonly clientIn: <K extends AnyEncoding = 'utf8', V extends AnyEncoding = 'utf8'>(
    zone: string | undefined,
    options?: KvClientOptions<K, V>,
    ids?: readonly string[],
  ) => KvClient<K, V>;
  /** Cuts the nodes and clients of a zone off from all others. Returns a function that heals the cut. */
  readonly cutOff: (zone: string) => () => void;
}

export interface PlanOptions<Result> {
  readonly readable?: boolean | undefined;
  readonly eventsMax?: number | undefined;
  readonly scenario: (surroundings: ZonedSurroundings) => Promise<Result>;
}

/** Runs a scenario against the cluster and the faults of a plan. */
export async function simulatePlan<Result>(
  plan: Plan,
  { readable, eventsMax, scenario }: PlanOptions<Result>,
): Promise<SimulationResult<Result>> {
  const world = new World({ readable, eventsMax });
  const cluster = createSimulatedCluster(plan, { world, bug: undefined });
  const faultsByKind: Partial<Record<FaultKind, number>> = {};
  const result = await world.run(async () => {
    if (!(await startCluster(cluster.machines, world))) throw startFailureOf(cluster);
    const running = runFaults(plan, { ...cluster, world, faultsByKind, bursts: new Bursts(world) });
    const surroundings = surroundingsOf(plan, { ...cluster, world });
    try {
      return await scenario({ ...surroundings, endFaults: withoutOptions(() => running.stop()) });
    } finally {
      await running.stop();
      await surroundings.close();
      await stopCluster({ ...cluster, clients: [] }, world);
    }
  });
  const defect = world.defects[0];
  if (defect !== undefined) {
    const what = defect.kind === 'trap' ? 'use of real time, timers or randomness' : defect.kind;
    throw new Error(`${what} at ${defect.atMs} ms: ${defect.message}`);
  }
  const { trace, events, nowMs } = world;
  return {
    result,
    events,
    faultsByKind,
    traceHash: trace.hash,
    simulatedMs: nowMs,
    trace: trace.lines,
  };
}

function startFailureOf({ machines }: SimulatedCluster): Error {
  const [cause] = machines.flatMap(({ startFailures }) => startFailures);
  return new Error(`the cluster did not start${cause instanceof Error ? `: ${cause.message}` : ''}`, {
    cause,
  });
}

function planOf({ seed, nodes = 3, profile, faults = false }: SimulateOptions<unknown>): Plan {
  const drawn = drawScenarioPlan(seed, { nodes, profile });
  return faults ? drawn : { ...drawn, faults: [] };
}

/** Keeps only the drawn machines and network, so that no drawn setting of a node can reach a user's cluster. */
function withUserSettings(drawn: ClusterPlan, settings: Settings): ClusterPlan {
  return {
    nodes: drawn.nodes,
    hasCpus: drawn.hasCpus,
    skewsMs: drawn.skewsMs,
    rates: drawn.rates,
    zones: drawn.zones,
    roundTripsMs: drawn.roundTripsMs,
    lineMbits: drawn.lineMbits,
    hasSlowLink: drawn.hasSlowLink,
    delayMs: drawn.delayMs,
    delayVariesMs: drawn.delayVariesMs,
    replicationFactor: settings.replicationFactor ?? Math.min(defaults.replicationFactor, drawn.nodes),
    partitions: settings.partitions ?? defaults.partitions,
    durability: settings.durability ?? defaults.durability,
    snapshotIntervalMs: defaults.snapshotIntervalMs,
    requestTimeoutMs: defaults.requestTimeoutMs,
    purging: 'with-all',
    hasDefaultIntervals: true,
  };
}

/** Draws a plan that a scenario can rely on: all nodes are members, stay members, have free memory, and keep time. */
function drawScenarioPlan(seed: number, options: DrawOptions): Plan {
  const drawn = drawPlan(seed, options);
  const faults = drawn.faults
    .filter(({ kind }) => drawn.cluster.founders === undefined || !kind.startsWith('staged-'))
    // This one fills the nodes with keys that the scenario would find.
    .filter(({ kind }) => kind !== 'staged-making-room');
  // Some profiles only change the members, so none of their faults is left.
  if (faults.length === 0 && options.profile === undefined)
    return drawScenarioPlan(seed, { ...options, profile: 'mixed' });
  const cluster = {
    ...drawn.cluster,
    founders: undefined,
    memoryBytesMax: undefined,
    evictPrefixes: undefined,
    quotas: undefined,
    losesMajorities: false,
    // Nothing corrects a simulated clock. At the drawn rates, the clocks would leave the drift bound within hours.
    rates: drawn.cluster.rates.map(() => 1),
  };
  return { ...drawn, cluster, operations: [], clients: [], watchers: [], faults, overload: undefined };
}

function surroundingsOf(
  plan: Plan,
  cluster: SimulatedCluster & { readonly world: World },
): Omit<ZonedSurroundings, 'endFaults'> & { close(): Promise<void> } {
  const { world, network, machines } = cluster;
  const clients: { close(): Promise<void> }[] = [];
  const addressOf = (host: Host): string =>
    typeof host === 'string' ? `${host}:1` : `client${clients.indexOf(host) + 1}`;
  let cuts = 1_000;
  const clientIn: ZonedSurroundings['clientIn'] = (zone, options, ids) => {
    const listed = { ...cluster, machines: machines.filter(({ id }) => ids?.includes(id) !== false) };
    const client = connectClient({ seed: plan.seed, number: clients.length, zone }, listed, options);
    clients.push(client);
    return client;
  };
  return {
    nodes: createSimulatedNodes(machines),
    client: (options, ids) => clientIn(undefined, options, ids),
    clientIn,
    cutOff: (zone) => {
      cuts += 1;
      return network.cutOff(zone, cuts);
    },
    sleep: withoutOptions((ms) => world.sleep(ms)),
    nowMs: withoutOptions(() => world.nowMs),
    dateMs: withoutOptions(() => Math.floor(epochMs + world.nowMs)),
    random: createSeededRandom(plan.seed * 1_000 + 999),
    partition: withoutOptions((first, second) => {
      cuts += 1;
      const cut = cuts;
      const links = first
        .map(addressOf)
        .flatMap((a) => second.map(addressOf).flatMap((b) => [network.link(a, b), network.link(b, a)]));
      for (const link of links) link.cuts.add(cut);
      return () => {
        for (const link of links) network.mend(link, cut);
      };
    }),
    close: async () => {
      for (const client of clients) await client.close();
    },
  };
}
