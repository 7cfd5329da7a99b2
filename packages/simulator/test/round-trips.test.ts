import { describe, expect, it } from '@jest/globals';
import type { KvClient } from '@kv/client';

import type { ZonedSurroundings } from '../src/simulate/simulate.js';
import { simulateZones, threeRegions } from './simulate-zones.js';

const regions = ['x', 'y', 'z'];
const toNearestMajorityMs = { x: [20], y: [20], z: [70] };
const withinRegionMs = { x: [0], y: [0], z: [0] };

/** Together the operations on these keys outlast a turn of 128, after which a client may change its node. */
const keysPerRegion = 50;

const operations: Record<string, (client: KvClient, key: string) => Promise<unknown>> = {
  put: (client: KvClient, key: string) => client.put(key, 'value', { consistency: 'quorum' }),
  get: (client: KvClient, key: string) => client.get(key),
  getAtOne: (client: KvClient, key: string) => client.get(key, { consistency: 'one' }),
};

describe.each([
  { nodes: 3, zones: regions },
  { nodes: 6, zones: [...regions, ...regions] },
])('with $nodes nodes in three regions', ({ zones }) => {
  it.each(['with', 'without'])(
    'a client %s `zone` puts at `quorum` and gets in one round trip to the nearest majority, and gets at `one` in none',
    async (mode) => {
      const optionsIn = (zone: string) => (mode === 'with' ? { zone } : {});
      const durationsMs = await simulateZones({
        zones,
        roundTripsMs: threeRegions,
        scenario: (surroundings) =>
          measure(surroundings, (zone) => surroundings.clientIn(zone, optionsIn(zone))),
      });
      expect(durationsMs).toEqual({
        put: toNearestMajorityMs,
        get: toNearestMajorityMs,
        getAtOne: withinRegionMs,
      });
    },
    60_000,
  );
});

it('operations with several rounds take the round trips that docs/internals/CLUSTER.md states', async () => {
  const withRounds = {
    put: (client: KvClient, key: string) => client.put(key, 'value'),
    increment: (client: KvClient, key: string) => client.increment(`counter ${key}`),
    update: (client: KvClient, key: string) => client.update(key, () => 'changed'),
    transaction: (client: KvClient, key: string) =>
      client.transaction(async (tx) => {
        const keys = [`from ${key}`, `to ${key}`];
        await Promise.all(keys.map((each) => tx.get(each)));
        for (const each of keys) tx.put(each, 'value');
      }),
  };
  const durationsMs = await simulateZones({
    zones: regions,
    roundTripsMs: threeRegions,
    scenario: (surroundings) =>
      measure(surroundings, (zone) => surroundings.clientIn(zone, { zone }), { timed: withRounds, keys: 3 }),
  });
  expect(durationsMs).toEqual({
    put: { x: [20], y: [20], z: [70] },
    increment: { x: [40], y: [60], z: [110] },
    update: { x: [60], y: [100], z: [200] },
    transaction: { x: [80], y: [120], z: [220] },
  });
}, 60_000);

it('a region that is cut off reads only at `one`, while the others go on writing, and it sees their writes afterwards', async () => {
  const reads = await simulateZones({
    zones: regions,
    roundTripsMs: threeRegions,
    scenario: async ({ clientIn, cutOff, sleep }) => {
      const inside = clientIn('x', { zone: 'x' });
      await inside.put('key', 'before');
      const heal = cutOff('x');
      await clientIn('y', { zone: 'y' }).put('key', 'meanwhile');
      const atOne = await inside.get('key', { consistency: 'one' });
      const atQuorum = await inside.get('key').catch(() => 'failed');
      heal();
      await sleep(5_000);
      return [atOne, atQuorum, await inside.get('key')];
    },
  });
  expect(reads).toEqual(['before', 'failed', 'meanwhile']);
}, 60_000);

/**
 * Returns all durations that occurred, by operation and region, in virtual time. They are rounded down to 10 ms, which hides syncs and
 * hops within a region.
 */
async function measure(
  { nowMs, sleep }: ZonedSurroundings,
  connect: (region: string) => KvClient,
  { timed = operations, keys = keysPerRegion } = {},
) {
  const durationsMs: Record<string, Record<string, readonly number[]>> = {};
  const clients = regions.map((region) => ({ region, client: connect(region) }));
  // A client learns the ring and measures the members during its first operations.
  for (let round = 0; round < 4; round += 1) {
    await Promise.all(clients.map(({ client }) => client.get('first')));
    await sleep(500);
  }
  for (const [name, operation] of Object.entries(timed)) {
    const byRegion = clients.map(async ({ region, client }) => {
      const seenMs = new Set<number>();
      // After a pause, the client first checks the node.
      await operation(client, `${region} first`);
      for (let index = 0; index < keys; index += 1) {
        const beganMs = nowMs();
        await operation(client, `${region}${index}`);
        seenMs.add(Math.floor((nowMs() - beganMs) / 10) * 10);
      }
      return [region, [...seenMs]] as const;
    });
    durationsMs[name] = Object.fromEntries(await Promise.all(byRegion));
  }
  return durationsMs;
}
