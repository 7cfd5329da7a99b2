import { afterEach, describe, expect, it } from '@jest/globals';
import { ChangeRequest } from '@kv/proto';

import type { NodeOptions } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';

const quick = { peers: undefined, probeIntervalMs: 150, probeIntervalAtStartMs: 20, rebuildPauseMs: 50 };
const keys = Array.from({ length: 100 }, (_, index) => Buffer.from(`key${index}`));
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

const start = (id: string, options: Partial<NodeOptions> = {}) => cluster.start(id, { ...quick, ...options });
const change = (id: string, request: Partial<ChangeRequest>) =>
  cluster.node(id).change(ChangeRequest.create(request));
const put = (id: string, key: Buffer) =>
  cluster.node(id).coordinator.put({ key, value: key, ttlMs: 0, consistency: 'quorum', wantPrevious: false });
const get = (id: string, key: Buffer) => cluster.node(id).coordinator.get({ key, consistency: 'quorum' });
const foundAt = async (id: string) =>
  (await Promise.all(keys.map((key) => get(id, key)))).filter(({ found }) => found).length;

/** These are the members, and together they hold so many copies of each key. */
function settled(ids: string[], copies: number) {
  return until(async () => {
    const statuses = await Promise.all(ids.map((id) => cluster.status(id)));
    const isStable = (id: string) => {
      const members = cluster.node(id).members();
      return (
        members.length === ids.length &&
        members.every(
          ({ role = 'standby', partitionsLeft }) => role === 'standby' && partitionsLeft === undefined,
        )
      );
    };
    const areAllOwners =
      ids.length < 3 ||
      cluster
        .node(ids[0]!)
        .members()
        .every(({ role }) => role === undefined);
    const areWhole = ids.every((id) => cluster.node(id).suspectPartitions().size === 0);
    return (
      ids.every(isStable) &&
      areAllOwners &&
      areWhole &&
      statuses.every(({ serving }) => serving) &&
      statuses.reduce((sum, each) => sum + each.keys, 0) === copies * keys.length
    );
  });
}

async function grown(...others: string[]) {
  cluster = createInMemoryCluster(5);
  await (await start('a')).serving();
  await Promise.all(keys.map((key) => put('a', key)));
  await Promise.all(others.map((id) => start(id, { join: 'a:1' })));
  await settled(['a', ...others], Math.min(3, others.length + 1));
}

describe('a second member', () => {
  it('copies everything, and the first goes on without it, also after a restart', async () => {
    await grown('b');
    await cluster.stop();
    await (await start('a')).serving();
    await put('a', keys[0]!);
    expect(await foundAt('a')).toBe(100);
  });

  it('counts once two copies are asked for', async () => {
    await grown('b');
    await change('a', { replicationFactor: 2 });
    await settled(['a', 'b'], 2);
    await cluster.node('b').stop();
    await expect(put('a', keys[0]!)).rejects.toMatchObject({ required: 2 });
  });

  it('has the keys when the first lost its disk, which serves none before a recovery', async () => {
    await grown('b');
    await cluster.node('a').stop();
    cluster.putDisk('a');
    await start('a', { probeIntervalMs: 2_000 });
    await until(
      () =>
        cluster.node('a').isServing() &&
        cluster
          .logger('a')
          .messages('warn')
          .some((line) => line.includes('rebuilt')),
    );
    await expect(get('a', keys[0]!)).rejects.toMatchObject({ code: 'unavailable' });
    expect(await change('a', { recover: true })).toMatchObject({
      lost: [],
      partitionsLost: 0,
      partitionsInDoubt: 32,
    });
    await settled(['a', 'b'], 2);
    expect(await foundAt('a')).toBe(100);
  });
});

describe('a first server that lost its disk, and is started as always', () => {
  it('is called by its cluster, and rejoins', async () => {
    await grown('b', 'c');
    await cluster.node('a').stop();
    cluster.putDisk('a');
    expect((await start('a', { probeIntervalMs: 2_000 })).clusterId).toBe(cluster.node('b').clusterId);
    await settled(['a', 'b', 'c'], 3);
  });

  it('stops for good if it is called only later', async () => {
    await grown('b', 'c');
    await cluster.node('a').stop();
    cluster.putDisk('a');
    cluster.network.cutOff('a:1');
    const stray = await start('a');
    cluster.network.heal('a:1');
    expect(await stray.dismissed()).toMatchObject({ reason: 'stray' });
    await expect(start('a')).rejects.toThrow('kv recover --from');
  });
});

describe('an operator', () => {
  it('removes a member that is down, which stops when it comes back and never starts again', async () => {
    await grown('b', 'c', 'd');
    await cluster.node('d').stop();
    await change('b', { remove: ['d'] });
    await settled(['a', 'b', 'c'], 3);
    expect(await (await start('d')).dismissed()).toMatchObject({ reason: 'removed' });
    await expect(start('d')).rejects.toThrow('was removed');
  });

  it('lowers the factor, and the copies that are no longer needed go', async () => {
    await grown('b', 'c');
    await change('c', { replicationFactor: 1 });
    await settled(['a', 'b', 'c'], 1);
    expect(await foundAt('b')).toBe(100);
  });

  it('recovers from a lost majority only when it is lost, and named', async () => {
    await grown('b', 'c');
    await expect(change('c', { recover: true, dryRun: true })).rejects.toThrow('no majority is lost');
    await cluster.stop();
    await start('c');
    await expect(change('c', { recover: true, remove: ['a'] })).rejects.toThrow(
      'do not answer are now: a, b',
    );
    await change('c', { recover: true, remove: ['a', 'b'] });
    await settled(['c'], 1);
    expect(await foundAt('c')).toBe(100);
    await Promise.all(['d', 'e'].map((id) => start(id, { join: 'c:1' })));
    await settled(['c', 'd', 'e'], 3);
  });

  it('is refused beside another one, and with a node of another cluster', async () => {
    await grown('b', 'c', 'd');
    await start('e');
    await expect(change('a', { add: { id: 'e', address: 'e:1', zone: '', weight: 0 } })).rejects.toThrow(
      'belongs to cluster',
    );
    const results = await Promise.allSettled([
      change('a', { remove: ['c'] }),
      change('b', { remove: ['d'] }),
    ]);
    expect(results.map(({ status }) => status)).toContain('rejected');
    await until(() => cluster.node('a').members().length === 3);
  });
});

it.each([
  [{ id: 'b' }, 'b is in use by the member that answers at b:1'],
  [{ partitions: 8 }, '--partitions is 8 here and 32'],
  [{ replicationFactor: 2 }, '--replication-factor is 2 here and 3'],
  [{ advertise: '127.0.0.1:1' }, 'other machines do not reach 127.0.0.1:1'],
])('a newcomer with %j is refused', async (options, message) => {
  await grown('b');
  await expect(start('c', { join: 'a:1', ...options })).rejects.toThrow(message);
});
