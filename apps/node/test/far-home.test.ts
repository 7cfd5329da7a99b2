import { afterEach, expect, it } from '@jest/globals';
import { findingsOf } from '@kv/doctor';
import { clusterDescriptionOf, nodeStatusOf } from '@kv/proto';

import { type RoundTripsMs, startDistantCluster, virtualMsOf, zoneOf } from './distant-cluster.js';
import { type InMemoryCluster, until } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

async function doctor() {
  const nodes = cluster.nodes.map(async ({ id }) => {
    const status = nodeStatusOf(await cluster.status(id));
    const { serverTimeMs: atMs } = status;
    return { address: `${id}:1`, status, vitals: undefined, askedAtMs: atMs, answeredAtMs: atMs };
  });
  return findingsOf(clusterDescriptionOf(await cluster.describe('a')), await Promise.all(nodes), []);
}

/** Increments keys of all replica sets through this node. */
function incrementAt(id: string) {
  const update = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
  const keys = Array.from({ length: 16 }, (_, index) => Buffer.from(`key${index}`));
  return Promise.all(keys.map((key) => cluster.node(id).coordinator.update({ key, update })));
}

it.each([3, 6])('following the advice on a far home of %d nodes makes updates fast', async (count) => {
  cluster = await startDistantCluster([70, 70, 2], count);
  expect(await virtualMsOf(() => incrementAt('b'))).toBe(3 * 70);
  const findings = await doctor();
  expect(findings.map(({ what }) => what)).toEqual([
    expect.stringMatching(/reaches a majority in 70 ms, and . would in 2 ms/),
  ]);

  for (const [, id, weight] of findings[0]!.advice.matchAll(/(\w+) with `--weight (\d+)`/g)) {
    await cluster.node(id!).stop();
    await (await cluster.start(id!, { zone: zoneOf(id!), weight: Number(weight) })).serving();
  }
  await sleep(10_000);
  await until(async () => !(await cluster.describe('a')).isChanging);
  await sleep(3_000);

  expect(await doctor()).toEqual([]);
  for (const id of ['b', 'c']) expect(await virtualMsOf(() => incrementAt(id))).toBeLessThan(70);
});

it.each<[RoundTripsMs]>([[[0, 0, 0]], [[20, 70, 90]]])(
  'nodes that are %j ms apart tell these round trips, and the doctor finds nothing',
  async (roundTripsMs) => {
    cluster = await startDistantCluster(roundTripsMs);
    expect(nodeStatusOf(await cluster.status('a')).roundTrips).toEqual([
      { id: 'b', roundTripMs: roundTripsMs[0] },
      { id: 'c', roundTripMs: roundTripsMs[1] },
    ]);
    expect(await doctor()).toEqual([]);
  },
);
