import { afterEach, describe, expect, it } from '@jest/globals';
import { firstView, type View } from '@kv/membership';
import { ChangeRequest } from '@kv/proto';

import type { NodeOptions } from '../src/index.js';
import { clusterIdOf } from '../src/membership/identity/cluster-identity.js';
import { writeNodeFile } from '../src/membership/identity/node-file.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';

const ids = ['a', 'b', 'c', 'd', 'e', 'f'];
const shape = { peers: ids.map((id) => ({ id, address: `${id}:1` })), partitions: 32, replicationFactor: 3 };
const quick = { peers: shape.peers, probeIntervalMs: 200, probeIntervalAtStartMs: 20, rebuildPauseMs: 50 };
const releasedOwners = firstView(shape.peers, shape).layout.owners;
const keys = Array.from({ length: 200 }, (_, index) => Buffer.from(`key${index}`));
const views = new Map<string, View>();
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

const start = (id: string, options: Partial<NodeOptions> = {}) =>
  cluster.start(id, { ...quick, ...options }, { observer: { adopted: (view) => void views.set(id, view) } });
const stop = (id: string) => cluster.node(id).stop({ drainMs: 0 });
const change = (request: Partial<ChangeRequest>) => cluster.node('a').change(ChangeRequest.create(request));
const put = (key: Buffer, value = key) =>
  cluster.node('a').coordinator.put({ key, value, ttlMs: 0, consistency: 'quorum', wantPrevious: false });
const ownersAt = (id: string) => views.get(id)!.layout.owners;
const setCount = async () => (await change({ rebalance: true, dryRun: true })).spreadBefore?.replicaSets;

async function serve(some: readonly string[], options?: Partial<NodeOptions>): Promise<void> {
  await Promise.all(some.map((id) => start(id, options)));
  await Promise.all(cluster.nodes.map((node) => node.serving()));
}

/**
 * Creates directories as the first release leaves them: the owners follow from the list of members, and are
 * stored nowhere.
 */
async function withReleasedDirectories(released: readonly string[]): Promise<void> {
  cluster = createInMemoryCluster(7);
  for (const id of released) {
    const identity = { ...shape, id, clusterId: clusterIdOf(shape), directoryId: id.repeat(32) };
    await cluster.disk(id).makeDirectory('data');
    await writeNodeFile('data', identity, cluster.disk(id));
  }
}

/** Writes values until the keys run out or the members are full. */
async function fill(valueBytes: number): Promise<void> {
  for (const key of keys) await put(key, Buffer.alloc(valueBytes)).catch(() => undefined);
}

async function expectAllKeysAt(id: string): Promise<void> {
  const { coordinator } = cluster.node(id);
  const reads = await Promise.all(keys.map((key) => coordinator.get({ key, consistency: 'quorum' })));
  expect(reads.filter(({ found }) => found)).toHaveLength(keys.length);
}

describe('a new cluster', () => {
  it('has separate groups, also for a founder that lost its disk or its view', async () => {
    await withReleasedDirectories([]);
    await serve(ids);
    await Promise.all(keys.map((key) => put(key)));
    expect(await change({ rebalance: true })).toMatchObject({ epoch: 1, spreadAfter: { replicaSets: 2 } });
    await Promise.all([stop('b'), stop('f')]);
    cluster.putDisk('b');
    await cluster.disk('f').remove('data/view.json');
    await serve(['b', 'f']);
    expect([ownersAt('b'), ownersAt('f')]).toEqual([ownersAt('a'), ownersAt('a')]);
    await expectAllKeysAt('b');
  });

  it('grows although its members are full', async () => {
    await withReleasedDirectories([]);
    await serve(ids, { memoryBytesMax: 1_000_000 });
    await fill(12_000);
    const { moves } = await change({ add: { id: 'g', address: 'g:1', zone: '', weight: 1 }, dryRun: true });
    expect(moves.filter(({ partitionsReceived }) => partitionsReceived > 0)).toMatchObject([{ id: 'g' }]);
    await start('g', { peers: undefined, join: 'a:1' });
    await until(() => ownersAt('a').includes(7));
  });
});

describe('a cluster of an earlier release', () => {
  it('keeps its owners when a founder comes back with an empty disk, until it is rebalanced', async () => {
    await withReleasedDirectories(ids);
    await serve(ids);
    await Promise.all(keys.map((key) => put(key)));
    await stop('b');
    cluster.putDisk('b');
    await serve(['b']);
    expect(ids.map(ownersAt)).toEqual(ids.map(() => releasedOwners));
    await until(() => cluster.node('b').suspectPartitions().size === 0);
    await expect(change({ rebalance: true, remove: ['b'] })).rejects.toMatchObject({
      reason: 'invalid-change',
      message: expect.stringMatching(/^expected one change/),
    });
    await change({ rebalance: true });
    await until(() => ids.every((id) => views.get(id)!.epoch === 3));
    expect(await setCount()).toBe(2);
    await expectAllKeysAt('c');
  });

  it('takes in a founder that started empty while all others were down', async () => {
    await withReleasedDirectories(ids);
    await serve(ids);
    await Promise.all(keys.map((key) => put(key)));
    await cluster.stop();
    cluster.putDisk('f');
    const alone = await start('f');
    await Promise.all(ids.slice(0, 5).map((id) => start(id)));
    expect(await alone.dismissed()).toMatchObject({ reason: 'refounded' });
    await serve(['f']);
    expect(ownersAt('f')).toEqual(releasedOwners);
    await expectAllKeysAt('f');
  });

  it('is not rebalanced where members lack the memory for old and new partitions', async () => {
    await withReleasedDirectories(ids);
    await serve(ids, { memoryBytesMax: 1_000_000 });
    await fill(9_000);
    await expect(change({ rebalance: true })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringContaining('both its old and its new partitions'),
    });
  });
});
