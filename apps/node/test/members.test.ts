import { afterEach, describe, expect, it } from '@jest/globals';

import {
  change,
  cluster,
  emptyCluster,
  foundAt,
  get,
  grown,
  keys,
  put,
  settled,
  start,
} from './changing-cluster.js';
import { until } from './in-memory-cluster.js';

afterEach(() => cluster.stop());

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
    await expect(get('a', keys[0]!)).rejects.toMatchObject({ code: 'corrupt' });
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
  it('adds a member as soon as the first one serves', async () => {
    await emptyCluster().start('a', {
      peers: undefined,
      probeIntervalMs: 150,
      probeIntervalAtStartMs: 60_000,
    });
    await cluster.node('a').serving();
    await change('a', { add: { id: 'b', address: 'b:1', zone: '', weight: 0 } });
    expect(cluster.node('a').members()).toHaveLength(2);
  });

  it('removes a member that is down, which stops when it comes back and never starts again', async () => {
    await grown('b', 'c', 'd');
    await cluster.node('d').stop();
    await change('b', { remove: ['d'] });
    await settled(['a', 'b', 'c'], 3);
    expect(await (await start('d')).dismissed()).toMatchObject({
      reason: 'removed',
      message: expect.stringMatching(/empty data directory and --join [abc]:1/),
    });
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
  [{ id: 'b' }, 'b is in use by the node that answers at b:1'],
  [{ partitions: 8 }, '--partitions is 8 here and 32'],
  [{ replicationFactor: 2 }, '--replication-factor is 2 here and 3'],
  [{ advertise: '127.0.0.1:1' }, 'other machines do not reach 127.0.0.1:1'],
])('a newcomer with %j is refused', async (options, message) => {
  await grown('b');
  await expect(start('c', { join: 'a:1', ...options })).rejects.toThrow(message);
});
