import { type KvClient, unknown } from '@kv/client';

import { proxyAddress } from '../network/grpc-proxy.js';
import type { Link } from '../network/link.js';
import type { SimulatedProcess } from '../world/simulated-process.js';
import { rareKey, value } from './application.js';
import { type Condition, everyLayout, onsetMs, type SceneParts, type Variant } from './condition.js';
import type { Load } from './load.js';
import type { SceneCluster } from './scene-cluster.js';

const inZones: Variant[] = ['zones/near', 'zones/home'];
const usual: Variant[] = [...inZones, 'regions/near'];
const everyRole: Variant[] = [...usual, 'zones/other', 'regions/home', 'lan/home', 'six/near'];

const outage = { duringMs: 4_000, hasTimeBounds: true };
const cutId = 1;

/** The faults of clocks, processes, links and disks. */
export const faultConditions: Readonly<Record<string, Condition>> = {
  'clock+120': wrongClock(120, inZones),
  'clock-120': wrongClock(-120, [...inZones, 'lan/other']),
  'clock+450': wrongClock(450, [...usual, 'regions/home', 'lan/home']),
  'clock-450': wrongClock(-450, [...usual, 'zones/other', 'six/near']),

  killed: {
    ...outage,
    variants: [...everyRole, 'nine/any'],
    waitMsMax: 500,
    begin: ({ node }) => node.kill(),
    end: ({ cluster, node }) => cluster.start(node),
  },
  gone: {
    ...outage,
    variants: ['nine/any'],
    waitMsMax: 1_000,
    begin: ({ node }) => node.powerLoss({ keptShare: 0 }),
    end: ({ cluster, node }) => cluster.start(node),
  },
  frozen: {
    ...outage,
    variants: [...everyRole, 'nine/any'],
    begin: ({ node }) => node.pause(onsetMs + outage.duringMs),
    end: () => undefined,
  },
  'frozen-while-idle': whileIdle(({ node }) => node.pause(60_000)),
  'cut-while-idle': whileIdle((parts) => linksToPeers(parts).forEach((link) => link.cuts.add(cutId))),
  'frozen-behind-proxy': behindProxy(({ node }) => node.pause(60_000)),
  'gone-behind-proxy': behindProxy(({ cluster }) => cluster.network.cutOff('home', cutId)),
  'cut-behind-proxy': cutBehindProxy(),
  'rolling-restart': { variants: everyLayout, duringMs: 0, begin: restartInTurn },
  stalls: {
    variants: [...usual, 'lan/other'],
    duringMs: 20_000,
    begin: (parts) => stall(parts.node.process!, { stallMs: 200, runMs: 100 }, parts),
  },
  'busy-application': {
    variants: ['zones'],
    begin: (parts) =>
      stall(parts.cluster.processesByClient.get(parts.client)!, { stallMs: 80, runMs: 500 }, parts),
  },

  'late-packets': {
    variants: usual,
    duringMs: 15_000,
    begin({ cluster, node }) {
      for (const link of cluster.links)
        if (link.from === node.host || link.to === node.host) link.loss = 0.02;
    },
  },
  'one-way-cut': {
    ...outage,
    variants: [...usual, 'lan/home', 'six/near'],
    begin: (parts) => linksToPeers(parts).forEach((link) => link.cuts.add(cutId)),
    end: (parts) => linksToPeers(parts).forEach((link) => parts.cluster.network.mend(link, cutId)),
  },
  'longer-link': { variants: ['zones', 'regions'], duringMs: 12_000, begin: lengthenLinkToHome },
  'longer-client-links': {
    variants: ['lan'],
    begin: lengthenClientLinks,
  },

  'disk-40ms': slowDisk(40, inZones),
  'disk-300ms': { ...slowDisk(300, [...usual, 'six/near']), hasTimeBounds: true },
  'hung-disk': {
    ...outage,
    variants: ['nine/any'],
    begin: ({ node }) => node.disk.hang(onsetMs + outage.duringMs),
    end: () => undefined,
  },
  'full-disk': { variants: usual, begin: ({ node }) => node.disk.trouble.failing.set('write', 'ENOSPC') },
};

function wrongClock(skewMs: number, variants: Variant[]): Condition {
  return { variants, skewMs, duringMs: 5_000 };
}

/** Clients with each kind of setting sleep through the fault. Then each reads a key that has changed meanwhile, and writes it. */
function whileIdle(inflict: (parts: SceneParts) => void): Condition {
  const settings = [{}, { consistency: 'one' }, { routing: false }, { coordinating: false }] as const;
  return {
    variants: ['lan/home', 'zones/near'],
    hasTimeBounds: true,
    duringMs: 1_000,
    async begin(parts) {
      const { cluster, load } = parts;
      const clients = Array.from({ length: 24 }, (_, index) => cluster.connect('near', settings[index % 4]));
      for (let round = 0; round < 3; round += 1) await Promise.all(clients.map((each) => each.get('idle')));
      inflict(parts);
      await cluster.world.sleep(onsetMs);
      await parts.client.put('idle', value);
      load.phase = 'during';
      for (const client of clients) {
        await load.measure('idle-get', () => client.get('idle'));
        await load.measure('idle-put', () => client.put('idle', value));
      }
    },
  };
}

/**
 * Some clients keep busy through a proxy, and some have a short timeout. Operations with the default timeout
 * must not fail.
 */
function behindProxy(inflict: (parts: SceneParts) => void): Condition {
  return {
    variants: ['zones/home'],
    duringMs: 3_000,
    figuresMax: { 'short-proxied-get % failed': 0 },
    async begin(parts) {
      const { cluster, load } = parts;
      for (let index = 0; index < 6; index += 1) {
        const client = await connectByProxy(cluster, index);
        if (index < 3) keepCounting(client, `proxied:${index}`, load);
        else load.add('short-proxied-get', 2, () => client.get('row', { timeoutMs: 500 }));
      }
      await cluster.world.sleep(2_000);
      inflict(parts);
      await cluster.world.sleep(6_000);
    },
  };
}

/** Further clients only hold a lock, or begin one update just as the node is cut off. */
function cutBehindProxy(): Condition {
  const cut = (parts: SceneParts): void => linksToPeers(parts).forEach((link) => link.cuts.add(cutId));
  return {
    ...behindProxy(cut),
    async begin(parts) {
      const { cluster, load } = parts;
      const updates: (() => Promise<unknown>)[] = [];
      for (let index = 0; index < 3; index += 1) {
        const holder = await connectByProxy(cluster, index);
        const { signal } = await holder.lock(`proxied-lock:${index}`, { ttlMs: 7_000 });
        load.add('proxied-lock', 2, () => Promise.resolve().then(() => signal.throwIfAborted()));
        for (const key of ['a', 'b', 'c']) {
          const client = await connectByProxy(cluster, index);
          await client.increment(key);
          updates.push(() => client.increment(key));
        }
      }
      await behindProxy(() => {
        cut(parts);
        for (const update of updates) void load.measure('lone-increment', update);
      }).begin!(parts);
    },
  };
}

async function connectByProxy(cluster: SceneCluster, nodeIndex: number): Promise<KvClient> {
  const client = cluster.connect('near', { routing: false }, { isProxied: true });
  await client.ready();
  // Each further call moves the client's stream on to the next node.
  for (let call = 0; call < nodeIndex; call += 1) await client.status(proxyAddress);
  return client;
}

function keepCounting(client: KvClient, key: string, load: Load): void {
  const counts = new Set<number>();
  load.add('proxied-get', 5, () => client.get(key));
  load.add('proxied-increment', 5, async () => {
    const count = await client.increment(key);
    if (counts.has(count)) throw new Error(`two increments have returned ${count}`);
    counts.add(count);
  });
}

function slowDisk(syncDelayMs: number, variants: Variant[]): Condition {
  return { variants, begin: ({ node }) => (node.disk.trouble.syncDelayMs = syncDelayMs) };
}

export async function restartInTurn({ cluster }: SceneParts): Promise<void> {
  for (const machine of cluster.machines) {
    await machine.stop();
    await cluster.world.sleep(1_000);
    await cluster.start(machine);
    await cluster.world.sleep(1_500);
  }
}

/** The time between two stalls varies around `runMs`, so that no periodic probe keeps step with them. */
export function stall(
  process: SimulatedProcess,
  { stallMs, runMs }: { readonly stallMs: number; readonly runMs: number },
  { cluster, load }: SceneParts,
): void {
  const { world } = cluster;
  const random = cluster.newRandom();
  load.repeat(() => {
    process.pausedUntilMs = world.nowMs + stallMs;
    return world.sleep(stallMs + runMs * (0.4 + 1.2 * random.float()));
  });
}

function linksToPeers({ cluster, node }: SceneParts): Link[] {
  return cluster.machines.map(({ host }) => cluster.network.link(node.host, host));
}

/** The round trip grows by 30 ms between zones, and by 130 ms between regions. */
function lengthenLinkToHome({ cluster }: SceneParts): void {
  for (const link of cluster.links) {
    const ends = [link.border?.from, link.border?.to];
    if (ends.includes('near') && ends.includes('home')) link.slowMs = link.distanceMs > 1 ? 65 : 15;
  }
}

/** A client that still expects the old round trip retries puts too early, and so loses their previous values. */
async function lengthenClientLinks({ cluster, load }: SceneParts): Promise<void> {
  const client = cluster.connect('near');
  const random = cluster.newRandom();
  const put = async (): Promise<void> => {
    const { previous } = await client.put(rareKey('row', random), value);
    if (previous === unknown && load.phase === 'during') throw new Error('the previous value is unknown');
  };
  await put();
  await cluster.world.sleep(2_000);
  for (const link of cluster.links) if (!cluster.isBetweenNodes(link)) link.slowMs = 35;
  load.repeat(() => load.measure('put-with-previous', put));
  await cluster.world.sleep(15_000);
}
