/** What an operator needs on a bad day: majorities that are lost, changes that cannot begin or end, members that are too small. */
import { afterEach, describe, expect, it } from '@jest/globals';

import { until } from './in-memory-cluster.js';
import {
  change,
  changeOnceReady,
  cluster,
  foundAt,
  get,
  grown,
  keys,
  put,
  settled,
  start,
} from './changing-cluster.js';

afterEach(() => cluster.stop());

const impatient = { changeNoProgressMs: 1_000 };
const memberAt = (id: string, of: string) =>
  cluster
    .node(id)
    .members()
    .find((member) => member.id === of);
const obstaclesAt = async (id: string) => (await cluster.status(id)).changeObstacles!;
const putLarge = (key: Buffer) =>
  cluster
    .node('a')
    .coordinator.put({ key, value: Buffer.alloc(40_000), ttlMs: 0, consistency: 'all', wantPrevious: false });

async function restart(id: string, options = {}) {
  await cluster.node(id).stop();
  await (await start(id, options)).serving();
}

describe('with one member gone for good', () => {
  it('a member that missed a join catches up from one owner, and the dead one can be removed', async () => {
    await grown('b', 'c');
    await restart('a', impatient);
    await cluster.node('c').stop();
    await start('d', { join: 'a:1' });
    await until(() => ['b', 'd'].every((id) => memberAt(id, 'd') && memberAt(id, 'd')!.role === undefined));
    await cluster.node('a').stop();
    await (await start('c')).serving();
    await until(() => cluster.node('c').suspectPartitions().size === 0);
    expect(await foundAt('c')).toBe(100);
    await expect(change('b', { recover: true, dryRun: true })).rejects.toThrow('no majority is lost');
    await change('b', { remove: ['a'] });
    await settled(['b', 'c', 'd'], 3);
  });

  it('three members become two, with two copies', async () => {
    await grown('b', 'c');
    await cluster.node('a').stop();
    await expect(change('b', { remove: ['a'] })).rejects.toThrow('--factor');
    await expect(change('b', { replicationFactor: 2 })).rejects.toThrow('--factor');
    await change('b', { remove: ['a'], replicationFactor: 2 });
    await settled(['b', 'c'], 2);
  });

  it('a member that lost its disk cannot be rebuilt, and remove leads to recover', async () => {
    await grown('b', 'c', 'd');
    await cluster.node('a').stop();
    await cluster.node('b').stop();
    cluster.putDisk('b');
    await start('b', { join: 'c:1' });
    await until(async () => (await cluster.status('b')).standing!.isAdmitted);
    await expect(change('c', { remove: ['a'] })).rejects.toThrow('run kv recover');
    const plan = await change('c', { recover: true, remove: ['a'] });
    expect([plan.lostPartitions, plan.doubtfulPartitions.length]).toEqual([[], plan.partitionsInDoubt]);
    expect(plan.partitionsInDoubt).toBeGreaterThanOrEqual(16);
    await settled(['b', 'c', 'd'], 3);
    expect(await foundAt('b')).toBe(100);
  });
});

it('a removed node that outlives the majority does not serve, and names the members that can recover', async () => {
  await grown('b', 'c', 'd');
  cluster.network.cutOff('d:1');
  await change('a', { remove: ['d'] });
  await settled(['a', 'b', 'c'], 3);
  for (const id of ['a', 'b']) await cluster.node(id).stop();
  cluster.network.heal('d:1');
  await until(() => memberAt('d', 'd') === undefined);
  expect((await cluster.status('d')).serving).toBe(false);
  await expect(change('d', { recover: true, dryRun: true })).rejects.toThrow(
    /was removed .* --endpoints .*c:1/,
  );
  await changeOnceReady('c', { recover: true, remove: ['a', 'b'] });
  expect(await cluster.node('d').dismissed()).toMatchObject({ reason: 'removed' });
});

it('a factor that is lowered and raised at once waits until the old copies are dropped', async () => {
  await grown('b', 'c');
  let letDrop = (): void => undefined;
  const mayDrop = new Promise<void>((resolve) => (letDrop = resolve));
  for (const id of ['a', 'b', 'c']) {
    await cluster.node(id).stop();
    const node = await start(
      id,
      {},
      {
        engine: (engine) => {
          const drop = engine.purging.drop.bind(engine.purging);
          engine.purging.drop = (...call) => mayDrop.then(() => drop(...call));
          return engine;
        },
      },
    );
    await node.serving();
  }
  await changeOnceReady('a', { replicationFactor: 1 });
  await until(() => memberAt('a', 'a')!.partitionsLeft === undefined);
  await change('a', { replicationFactor: 3 });
  expect(await foundAt('b')).toBe(100);
  await expect(change('a', { replicationFactor: 2 })).rejects.toThrow('another change is in progress');
  letDrop();
  await settled(['a', 'b', 'c'], 3);
});

describe('a newcomer that cannot hold its share', () => {
  it('is refused with the bytes that it needs', async () => {
    await grown('b', 'c');
    await Promise.all(keys.map(putLarge));
    await expect(start('d', { join: 'a:1', memoryBytesMax: 2_000_000 })).rejects.toThrow(
      /d needs about 4\d{6} bytes .* its limit is 2000000 bytes/,
    );
    expect(memberAt('a', 'd')).toBeUndefined();
  });

  it('makes the change go back when it fills up, and enters once it has room', async () => {
    await grown('b', 'c');
    const full = await start(
      'd',
      { join: 'a:1' },
      {
        engine: (engine) => {
          const stats = engine.stats.bind(engine);
          engine.stats = () => ({ ...stats(), diskFull: true });
          return engine;
        },
      },
    );
    await until(
      async () => (await obstaclesAt('b')).filledUp.length > 0 && memberAt('b', 'd')?.role === 'waiting',
    );
    expect(await obstaclesAt('a')).toMatchObject({ filledUp: ['d'] });
    await until(async () => (await obstaclesAt('a')).attemptsGivenUp === 1);
    for (const id of ['a', 'b', 'c']) expect((await cluster.status(id)).keys).toBe(100);
    await full.stop();
    await start('d');
    await settled(['a', 'b', 'c', 'd'], 3);
    expect(await obstaclesAt('a')).toEqual({ attemptsGivenUp: 0, shortages: [], filledUp: [] });
  });
});

it('a removal is refused where the other members could not hold the partitions', async () => {
  await grown('b', 'c', 'd');
  await Promise.all(keys.map(putLarge));
  await restart('b', { memoryBytesMax: 5_000_000 });
  await expect(change('a', { remove: ['d'] })).rejects.toThrow(/b needs about \d+ bytes/);
});

it('an address that kv node add names is not called before its node has called', async () => {
  await grown('b', 'c');
  let calls = 0;
  const count = () => Promise.reject(new Error(`call ${(calls += 1)}`));
  const stranger = await cluster.network
    .transport('d:1')
    .listen({ host: 'd', port: 1 }, { replica: new Proxy({}, { get: () => count }), cluster: {} } as never);
  await change('a', { add: { id: 'd', address: 'd:1', zone: '', weight: 0 } });
  await until(() => ['b', 'c'].every((id) => memberAt(id, 'd') !== undefined));
  await change('b', { replicationFactor: 3, dryRun: true });
  await put('c', keys[0]!);
  expect(calls).toBe(0);
  await stranger.close({ drainMs: 0 });
  await start('d', { join: 'a:1' });
  await settled(['a', 'b', 'c', 'd'], 3);
  expect(await get('d', keys[0]!)).toMatchObject({ found: true });
});
