import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { describe, expect, it } from '@jest/globals';
import type { DescribeResponse } from '@kv/proto';

import { type ConnectionEvent, KvClient } from '../src/index.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';
import { ringOf } from './routed-client.js';

function clusterOf(clusterId: string, addresses: readonly string[], epoch = 1): DescribeResponse {
  const ring = ringOf(3);
  const members = addresses.map((address, index) => ({ ...ring.members[0]!, address, number: index + 1 }));
  const partitions = [{ members: members.map(({ number }) => number), leaving: [], joining: [] }];
  return { ...ring, clusterId, epoch, members, partitions, replicationFactor: members.length };
}

/** Starts the nodes of a cluster at these addresses, in place of whatever ran there. */
function start(
  network: FakeCluster,
  id: string,
  addresses: readonly string[],
  { keys = 0, epoch = 1 } = {},
): void {
  for (const address of addresses) {
    network.describedBy.set(address, clusterOf(id, addresses, epoch));
    Object.assign(network.node(address), { up: true, keys }).disconnect();
  }
}

function stop(network: FakeCluster, ...addresses: string[]): void {
  for (const address of addresses) Object.assign(network.node(address), { up: false }).disconnect();
}

/** Reads some keys, and tells which addresses were asked for them. */
async function readFrom(network: FakeCluster, client: KvClient): Promise<string[]> {
  const from = network.calls.length;
  for (let index = 0; index < 10; index += 1) await network.settle(client.get(`k${index}`));
  const reads = network.calls.slice(from).filter(({ method }) => method !== 'status');
  return [...new Set(reads.map(({ endpoint }) => endpoint))].sort();
}

const conflict = {
  code: 'invalid-argument',
  message: expect.stringMatching(/different clusters: cluster stray at a:1; cluster real at b:1/),
};

describe.each([true, false])('with routing: %p', (routing) => {
  /** The first server, a:1, was removed from the cluster. */
  function afterRemoval(seed = 1) {
    const network = createFakeCluster(seed);
    start(network, 'real', ['b:1', 'c:1'], { keys: 5, epoch: 4 });
    stop(network, 'a:1');
    return { network, client: new KvClient('a:1,b:1', { routing }, network.ports) };
  }

  it.each([1, 2, 3, 4])(
    'endpoints of two clusters get no operation, and an error names both (%i)',
    async (seed) => {
      const { network, client } = afterRemoval(seed);
      start(network, 'stray', ['a:1']);
      network.node('b:1').faults.status.push({ slowMs: 150 });
      await expect(network.settle(client.get('k'))).rejects.toMatchObject(conflict);
      await expect(network.settle(client.put('k', 'v'))).rejects.toMatchObject({ outcome: 'not-applied' });
      await expect(network.settle(client.ready())).rejects.toMatchObject(conflict);
      expect(network.messages).toEqual([]);
      stop(network, 'a:1');
      expect(await readFrom(network, client)).not.toContain('a:1');
    },
  );

  it.each([1, 2, 3, 4])(
    'a removed first node that has recreated the same cluster id gets no operation (%i)',
    async (seed) => {
      const { network, client } = afterRemoval(seed);
      start(network, 'real', ['a:1'], { keys: seed % 2 });
      network.node('b:1').faults.status.push({ slowMs: 150 });
      expect(await readFrom(network, client)).not.toContain('a:1');
    },
  );

  it('describe and status still work with endpoints of two clusters', async () => {
    const { network, client } = afterRemoval();
    start(network, 'stray', ['a:1']);
    expect(await network.settle(client.describe())).toMatchObject({ clusterId: 'real' });
    expect(await network.settle(client.status('a:1'))).toMatchObject({ id: 'a:1' });
  });

  it('an endpoint that hangs holds up only the first operation, and not beyond its timeout', async () => {
    const { network, client } = afterRemoval();
    network.node('a:1').up = true;
    network.node('a:1').faults.status.push(...Array<'hang'>(99).fill('hang'));
    await network.settle(client.get('k', { timeoutMs: 100 }));
    const beganAtMs = network.nowMs();
    await readFrom(network, client);
    expect(network.nowMs()).toBe(beganAtMs);
  });

  it('a running client skips an empty stray node, and publishes a connection event', async () => {
    const { network, client } = afterRemoval();
    await readFrom(network, client);
    start(network, 'stray', ['a:1']);
    await network.timers.advanceAsync(1_000);
    const events: string[] = [];
    const listener = (event: unknown): void => void events.push(String((event as ConnectionEvent).error));
    subscribe('kv:client:connection', listener);
    expect(await readFrom(network, client)).not.toContain('a:1');
    unsubscribe('kv:client:connection', listener);
    expect(events).toContainEqual(expect.stringContaining('another cluster answers there (stray'));
  });

  it('a client that met the stray node first stops when the real cluster answers', async () => {
    const { network, client } = afterRemoval();
    start(network, 'stray', ['a:1']);
    stop(network, 'b:1');
    await readFrom(network, client);
    network.node('b:1').up = true;
    await network.timers.advanceAsync(1_000);
    await expect(readFrom(network, client)).rejects.toMatchObject(conflict);
  });

  it.each([1, 2, 3, 4])(
    'an idle client stops using an endpoint that joins another cluster (%i)',
    async (seed) => {
      const network = createFakeCluster(seed);
      start(network, 'real', ['a:1', 'b:1']);
      const client = new KvClient('a:1,b:1', { routing }, network.ports);
      await readFrom(network, client);
      start(network, 'stray', ['a:1'], { keys: 1 });
      expect(await readFrom(network, client)).toEqual(['b:1']);
      stop(network, 'b:1');
      await expect(readFrom(network, client)).rejects.toMatchObject({
        code: 'unavailable',
        message: expect.stringContaining('a:1: another cluster answers there'),
      });
      network.node('b:1').up = true;
      expect(await readFrom(network, client)).toEqual(['b:1']);
    },
  );

  it.each([
    ['a:1,b:1', ['a:1', 'b:1']],
    ['a:1', ['a:1']],
    ['a:1,never:1', ['a:1']],
  ])('a client of %s follows when its cluster is wiped and recreated at %p', async (endpoints, addresses) => {
    const network = createFakeCluster();
    stop(network, 'never:1');
    start(network, 'old', ['a:1', 'b:1', 'c:1'], { epoch: 7 });
    const client = new KvClient(endpoints, { routing }, network.ports);
    await readFrom(network, client);
    stop(network, 'a:1', 'b:1', 'c:1');
    start(network, 'new', addresses);
    expect(addresses).toEqual(expect.arrayContaining(await readFrom(network, client)));
    expect(await network.settle(client.describe())).toMatchObject({ clusterId: 'new' });
  });
});

it('a client does not switch to a known stray node when its own cluster goes down', async () => {
  const network = createFakeCluster();
  start(network, 'real', ['a:1', 'b:1']);
  const client = new KvClient('a:1', {}, network.ports);
  await readFrom(network, client);
  start(network, 'stray', ['a:1']);
  expect(await readFrom(network, client)).toEqual(['b:1']);
  stop(network, 'b:1');
  await expect(readFrom(network, client)).rejects.toMatchObject({ code: 'unavailable' });
});

it('a client whose only endpoint was removed stays with the members, also while they restart', async () => {
  const network = createFakeCluster();
  start(network, 'real', ['a:1', 'b:1']);
  const client = new KvClient('a:1', {}, network.ports);
  await readFrom(network, client);
  start(network, 'real', ['b:1'], { epoch: 2 });
  stop(network, 'a:1');
  expect(await readFrom(network, client)).toEqual(['b:1']);
  stop(network, 'b:1');
  start(network, 'stray', ['a:1']);
  await expect(readFrom(network, client)).rejects.toMatchObject({ code: 'unavailable' });
});

it.each([1, 2, 3, 4])(
  'while no node serves, a member is asked and not a removed node: seed %i',
  async (seed) => {
    const network = createFakeCluster(seed);
    const cluster = clusterOf('real', ['b:1'], 2);
    network.describeResponse = { ...cluster, members: [{ ...cluster.members[0]!, id: 'b:1' }] };
    for (const address of ['a:1', 'b:1']) network.node(address).serving = false;
    expect(await readFrom(network, new KvClient(['a:1', 'b:1'], {}, network.ports))).toEqual(['b:1']);
  },
);

it.each([
  ['is skipped while a member answers', [], ['b:1']],
  ['is followed if the whole cluster was wiped', ['b:1'], ['a:1']],
])(
  'a first node that restarts empty, and that the client still counts as a member, %s',
  async (_title, gone, used) => {
    const network = createFakeCluster();
    start(network, 'real', ['a:1', 'b:1'], { epoch: 5 });
    const client = new KvClient(['a:1'], {}, network.ports);
    await readFrom(network, client);
    stop(network, ...gone);
    start(network, 'real', ['a:1']);
    expect(await readFrom(network, client)).toEqual(used);
  },
);
