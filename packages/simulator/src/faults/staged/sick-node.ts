/**
 * One node falls sick while clients of several kinds work,
 * and the checker `available` holds them to the bounds of GUARANTEES (rules *Fences* and *Failure detection*):
 * updates in flight end soon, and so do later operations, no lock is lost, and changes reach watches in time.
 */
import type { ClientWatcher } from '../../history/client-watcher.js';
import type { Probe } from '../../history/probes.js';
import type { SimulatedClient } from '../../history/simulated-client.js';
import type { Machine } from '../../machines/machine.js';
import type { KeyUse } from '../../plan/plan.js';
import type { Undo } from '../fault.js';
import { comeBack } from './minority-faults.js';
import type { Stage } from './stage.js';

/** An operation that begins this long after the fault waits for the sick node no more. */
const noticedMs = 2_500;
const operationMsMax = 100;
/** A node counts as sick for ten seconds after its disk was slow. So an operation may be refused twice, and pause for this long more. */
const secondRefusalMs = 50;
const firstOperationMsMax = 500;
const updateInFlightMsMax = 2_000;
const changeMsMax = 2_000;
/** The shortest time to live with which a lock survives. */
const lockTtlMs = 5_000;
const stuckOperations = 300;
const playMs = 6_000;
/** Most of these faults end before any node or client has noticed them. */
const shortFaultsMs = [30, 100, 250, 400, 700, 1_200];

interface Scene {
  readonly stage: Stage;
  readonly sick: Machine;
  readonly sickMs: number;
  readonly peers: readonly Machine[];
  /** The peers and the clients. */
  readonly everybody: readonly { readonly host: string }[];
}

export const sicknesses = {
  killed: ({ sick }) => sick.kill(),
  'without power': ({ sick }) => sick.powerLoss({ keptShare: 0 }),
  frozen: ({ sick, sickMs }) => sick.pause(sickMs),
  'cut off from its peers': ({ stage, sick, peers }) => stage.cut([sick], peers),
  'cut off from everybody': ({ stage, sick, everybody }) => stage.cut([sick], everybody),
  'unheard by its peers': ({ stage, sick, peers }) => stage.cutOneWay([sick], peers),
  'unheard by everybody': ({ stage, sick, everybody }) => stage.cutOneWay([sick], everybody),
  'deaf to its peers': ({ stage, sick, peers }) => stage.cutOneWay(peers, [sick]),
  'deaf to everybody': ({ stage, sick, everybody }) => stage.cutOneWay(everybody, [sick]),
  'waiting for its disk': ({ sick, sickMs }) => sick.disk.hang(sickMs),
  'slow to sync': ({ stage, sick }) => stage.slowSyncs(sick, stage.pick([150, 150, 250, 500, 700, 1_500])!),
  'slow to sync beside disks of 10 ms': ({ stage, sick, peers }) => {
    stage.slowSyncs(sick, stage.pick([150, 500])!);
    for (const peer of peers) stage.slowSyncs(peer, 9);
  },
} satisfies Record<string, (scene: Scene) => unknown>;

export function sickenNodeBriefly(stage: Stage): Promise<Undo> {
  return sickenNode(stage, stage.pick(shortFaultsMs));
}

export async function sickenNode(stage: Stage, sickMs = playMs): Promise<Undo> {
  const [sick, ...peers] = (stage.chance(0.5) ? stage.homesFirst : stage.cast) as [Machine, ...Machine[]];
  const sickness = stage.pick(Object.keys(sicknesses) as (keyof typeof sicknesses)[])!;
  const hosts = stage.machines.map(({ host }) => host);
  const busy = stage.createClient(hosts);
  const idle = stage.createClient(hosts);
  const fresh = stage.createClient(hosts);
  const bound = stage.createClient([stage.pick(peers)!.host]);
  const watching = stage.createClient(hosts);
  const clients = [busy, idle, fresh, bound];
  const judge = new Judge(stage, `${sick.id} was ${sickness} for ${sickMs} ms`);

  for (const client of [busy, idle, bound])
    await judge.run(client, { kind: 'put', key: judge.newKey('plain') });
  // A watch of all keys also has to read the counters, whose updates may be stuck.
  const prefix = `plain-${Math.round(stage.nowMs)}-watched-`;
  const watchers = (stage.chance(0.7) ? [busy, bound, watching] : []).map((client) =>
    client.watch({ keys: { prefix: stage.pick([prefix, prefix, ''])! } }),
  );
  const locks = [busy, bound, busy, bound].map(async (client) => {
    await stage.sleep(stage.pick([0, 300, 600, 900])!);
    await judge.run(client, {
      kind: 'lock',
      key: judge.newKey('lock'),
      hold: { ttlMs: lockTtlMs, forMs: playMs },
    });
  });
  await stage.sleep(stage.between(1_000, 2_000));

  // Without these loops the nodes are idle when the fault comes, and have only their probes to notice it.
  const counting = (stage.chance(0.7) ? [busy, busy, busy, bound, bound] : []).map((client) =>
    judge.count(client),
  );
  await stage.sleep(stage.between(60, 30));
  sick.holdDown();
  judge.faultAtMs = stage.nowMs;
  await sicknesses[sickness]({ stage, sick, sickMs, peers, everybody: [...peers, ...clients, watching] });
  const changes = judge.followChanges(bound, { prefix, watchers });
  const recovery = stage.sleep(sickMs).then(async () => {
    await stage.end();
    await comeBack(stage, sick);
  });

  const stuck = stage.chance(0.3) ? judge.getStuck(bound) : undefined;
  await stage.sleep(noticedMs);
  await judge.run(fresh, { kind: 'increment', key: judge.newKey('counter') }, firstOperationMsMax);
  await Promise.all([...clients.map((client) => judge.useEverything(client)), ...counting]);
  await Promise.all([...locks, recovery, stuck, changes]);

  for (const watcher of watchers) watcher.close({ isAtEnd: false });
  for (const client of [...clients, watching]) await client.close();
  return stage.end;
}

class Judge {
  faultAtMs = Infinity;
  readonly #stage: Stage;
  readonly #fault: string;
  readonly #keys: Record<KeyUse, string[]> = {
    plain: [],
    mixed: [],
    alone: [],
    counter: [],
    lock: [],
    serial: [],
    account: [],
  };

  constructor(stage: Stage, fault: string) {
    this.#stage = stage;
    this.#fault = fault;
  }

  newKey(use: KeyUse): string {
    const key = `${use}-${Math.round(this.#stage.nowMs)}-${this.#keys[use].length}`;
    this.#keys[use].push(key);
    return key;
  }

  /** Runs an operation that has to succeed. */
  async run(client: SimulatedClient, probe: Probe, msMax = Infinity): Promise<void> {
    const stage = this.#stage;
    const beganAtMs = stage.nowMs;
    const [failure] = await stage.probes.run([probe], [client]);
    const tookMs = Math.round(stage.nowMs - beganAtMs);
    const afterMs = Math.round(beganAtMs - this.faultAtMs);
    if (tookMs > msMax)
      this.#object(probe, `began after ${afterMs} ms and took ${tookMs} ms, instead of at most ${msMax}`);
    if (failure !== undefined) this.#object(probe, `failed: ${failure.message}`);
  }

  /** Increments a key of its own, closely around the fault and slowly afterwards, until the fault must have been noticed. */
  async count(client: SimulatedClient): Promise<void> {
    const stage = this.#stage;
    const probe = { kind: 'increment', key: this.newKey('counter') } as const;
    while (stage.nowMs < this.faultAtMs + noticedMs) {
      await this.run(client, probe, updateInFlightMsMax);
      if (stage.nowMs > this.faultAtMs) await stage.sleep(200);
    }
  }

  /** Puts new keys until the fault must have been noticed. Every watcher has to hear of each soon after its acknowledgement. */
  async followChanges(
    client: SimulatedClient,
    { prefix, watchers }: { readonly prefix: string; readonly watchers: readonly ClientWatcher[] },
  ): Promise<void> {
    const stage = this.#stage;
    const follow = async (probe: Probe): Promise<void> => {
      await this.run(client, probe);
      await stage.sleep(changeMsMax);
      if (!watchers.every(({ heardAtMs }) => heardAtMs.has(probe.key)))
        this.#object(probe, `has not reached every watch ${changeMsMax} ms after its acknowledgement`);
    };
    const followed: Promise<void>[] = [];
    while (watchers.length > 0 && stage.nowMs < this.faultAtMs + noticedMs) {
      followed.push(follow({ kind: 'put', key: `${prefix}${followed.length}` }));
      await stage.sleep(300);
    }
    await Promise.all(followed);
  }

  /** Begins more operations that need the sick node than fit into a window. They may fail, but must not delay the client's others. */
  async getStuck(client: SimulatedClient): Promise<void> {
    const probes = Array.from({ length: stuckOperations }, (_, index): Probe => ({
      kind: 'put',
      key: `stuck-${index}`,
      level: 'all',
    }));
    await this.#stage.probes.run(probes, [client]);
  }

  async useEverything(client: SimulatedClient): Promise<void> {
    const stage = this.#stage;
    for (let round = 0; round < 12; round += 1) {
      const { use, ...probe } = stage.pick(everything)!;
      const key = (use === 'mixed' ? undefined : stage.pick(this.#keys[use])) ?? this.newKey(use);
      const sick = stage.machines.filter(({ health }) => health?.sickness === 'slow-disk');
      await this.run(client, { ...probe, key }, operationMsMax + (sick.length > 1 ? secondRefusalMs : 0));
      await stage.sleep(stage.pick([0, 0, 100])!);
    }
  }

  #object({ kind, key }: Probe, what: string): void {
    this.#stage.object('available', `while ${this.#fault}, the ${kind} of ${key} ${what}`);
  }
}

/** Clients share the plain keys and the counters, which were in use when the fault came. A mixed key is always a new one. */
const everything: readonly (Omit<Probe, 'key'> & { readonly use: KeyUse })[] = [
  { use: 'plain', kind: 'get' },
  { use: 'plain', kind: 'get', level: 'one' },
  { use: 'plain', kind: 'put' },
  { use: 'plain', kind: 'delete' },
  { use: 'plain', kind: 'scan' },
  { use: 'counter', kind: 'get' },
  { use: 'counter', kind: 'increment' },
  { use: 'mixed', kind: 'put', level: 'one' },
  { use: 'mixed', kind: 'put', level: 'linearizable' },
  { use: 'mixed', kind: 'put-if-absent' },
  { use: 'mixed', kind: 'touch' },
];
