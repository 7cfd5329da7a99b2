import { describe, expect, it } from '@jest/globals';

import { KvClient, type KvClientOptions } from '../src/index.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';
import { members, ringOf } from './routed-client.js';

async function running(endpoints: readonly string[] = members, options: KvClientOptions = {}) {
  const cluster = createFakeCluster();
  cluster.describeResponse = ringOf(3);
  const client = new KvClient(endpoints, options, cluster.ports);
  await cluster.settle(client.put('k', 'v'));
  return { cluster, client };
}

function setUp(cluster: FakeCluster, isUp: boolean, addresses: readonly string[] = members): void {
  for (const address of addresses) {
    cluster.node(address).up = isUp;
    if (!isUp) cluster.node(address).disconnect();
  }
}

/** Returns the operation's result, and how many milliseconds it took by the fake clock. */
async function timed(cluster: FakeCluster, operation: Promise<unknown>) {
  const beganAtMs = cluster.nowMs();
  const result = await cluster.settle(operation.catch((error: unknown) => error));
  return { result, tookMs: cluster.nowMs() - beganAtMs };
}

describe('with all nodes down', () => {
  it.each([
    ['all endpoints', members, {}],
    ['one endpoint', ['a:1'], {}],
    ['one endpoint and no routing', ['a:1'], { routing: false }],
  ])(
    'the first operation of a client with %s waits, and later ones fail at once',
    async (_, list, options) => {
      const { cluster, client } = await running(list, options);
      setUp(cluster, false);
      expect((await timed(cluster, client.get('k'))).tookMs).toBeGreaterThanOrEqual(4_900);
      const put = await timed(cluster, client.put('k', 'w'));
      expect(put.result).toMatchObject({ code: 'unavailable', outcome: 'not-applied' });
      expect(put.tookMs).toBeLessThan(150);
      expect((await timed(cluster, client.clear())).tookMs).toBeLessThan(150);
    },
  );

  it('operations also fail quickly if the nodes hang instead of refusing connections', async () => {
    const { cluster, client } = await running();
    for (const address of members) {
      cluster.node(address).faults.status.push(...Array<'hang'>(99).fill('hang'));
      cluster.node(address).disconnect();
    }
    await timed(cluster, client.get('k'));
    const { result, tookMs } = await timed(cluster, client.get('k'));
    expect(result).toMatchObject({ code: 'unavailable' });
    expect(tookMs).toBeLessThan(400);
  });

  it.each(members)('the very next operation succeeds when %s is back', async (address) => {
    const { cluster, client } = await running();
    setUp(cluster, false);
    for (let count = 0; count < 3; count += 1) await timed(cluster, client.get('k'));
    setUp(cluster, true, [address]);
    const { result, tookMs } = await timed(cluster, client.get('k'));
    expect(result).toBe('v');
    expect(tookMs).toBeLessThan(100);
  });

  it('ready() keeps waiting, and operations wait again in the next outage', async () => {
    const { cluster, client } = await running();
    setUp(cluster, false);
    await timed(cluster, client.get('k'));
    const ready = client.ready();
    await cluster.timers.advanceAsync(2_000);
    setUp(cluster, true);
    await cluster.settle(ready);
    setUp(cluster, false);
    const read = client.get('k');
    await cluster.timers.advanceAsync(2_000);
    setUp(cluster, true);
    expect(await cluster.settle(read)).toBe('v');
  });
});

describe('a rolling restart', () => {
  it.each([
    ['all endpoints', members, {}],
    ['one endpoint, after a single operation', ['a:1'], {}],
    ['one endpoint and no routing', ['a:1'], { routing: false }],
  ])('fails no operation of a client with %s', async (_, list, options) => {
    const { cluster, client } = await running(list, options);
    const reads: Promise<unknown>[] = [];
    for (const address of members) {
      for (const isUp of [false, true]) {
        setUp(cluster, isUp, [address]);
        for (let ms = 0; ms < 3_000; ms += 200) {
          reads.push(client.get('k').catch((error: unknown) => error));
          await cluster.timers.advanceAsync(200);
        }
      }
    }
    expect(new Set(await cluster.settle(Promise.all(reads)))).toEqual(new Set(['v']));
  });
});
