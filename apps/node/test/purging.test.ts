import { afterEach, describe, expect, it } from '@jest/globals';
import type { StatusResponse } from '@kv/proto';

import type { NodeComposition } from '../src/index.js';
import { createInMemoryCluster, type InMemoryCluster, until } from './in-memory-cluster.js';
import { sleep } from './virtual-time.js';

const quick = {
  purgeIntervalMs: 200,
  purgeDelayMs: 1_500,
  probeIntervalMs: 100,
  antiEntropyIntervalMs: 300,
  rebuildPauseMs: 100,
};
const consistency = 'quorum';
let cluster: InMemoryCluster;

afterEach(() => cluster.stop());

async function start(ids: string[], composition: NodeComposition = {}) {
  cluster = createInMemoryCluster(ids.length);
  await Promise.all(ids.map(async (id) => (await cluster.start(id, quick, composition)).serving()));
}

const write = (name: string) => ({ key: Buffer.from(name), consistency, wantPrevious: false }) as const;
const put = (name: string, ttlMs = 0) =>
  cluster.node('a').coordinator.put({ ...write(name), consistency: 'all', value: Buffer.from('v'), ttlMs });
const remove = (name: string) => cluster.node('a').coordinator.delete(write(name));
const holdOnly = (keys: number, ids: string[]) =>
  until(async () =>
    (await Promise.all(ids.map((id) => cluster.status(id)))).every(
      (status) => status.keys === keys && status.tombstones === 0,
    ),
  );
const blockers = async () => (await cluster.status('a')).purging!.blockers;

describe('deleted and expired records', () => {
  it.each([[['a']], [['a', 'b', 'c']]])(
    'are freed on %j, and older values can still be touched',
    async (ids) => {
      await start(ids);
      await Promise.all([put('kept'), put('deleted'), put('expired', 10)]);
      await remove('deleted');
      await holdOnly(1, ids);
      const { coordinator } = cluster.node('a');
      const key = Buffer.from('kept');
      await coordinator.update({ key, update: { kind: 'touch', ttlMs: 600_000 } });
      expect(await coordinator.get({ key, consistency })).not.toMatchObject({ expiresAtMs: 0 });
    },
  );

  it('wait for an owner that is away, whom the status names', async () => {
    await start(['a', 'b', 'c']);
    await put('deleted');
    await cluster.node('c').stop();
    await remove('deleted');
    await until(async () => (await blockers()).some(({ id, reason }) => id === 'c' && reason === 'away'));
    expect((await cluster.status('a')).tombstones).toBe(1);
    await cluster.start('c', quick);
    await holdOnly(0, ['a', 'b', 'c']);
  });

  it.each(['intact', 'damaged'])(
    'rule *Absent owners*: go without it if they are many, and stay gone when it is back with its disk %s',
    async (state) => {
      await start(['a', 'b', 'c'], { remainderBytesMax: 0 });
      await Promise.all([put('kept'), put('deleted')]);
      await cluster.node('c').stop();
      await remove('deleted');
      await holdOnly(1, ['a', 'b']);
      expect(await blockers()).toMatchObject([{ id: 'c', reason: 'left-out' }]);
      if (state === 'damaged') {
        const disk = cluster.copyDisk('c');
        const log = disk.paths().find((path) => path.includes('log-'))!;
        disk.flip(log, 8 * (Buffer.from(disk.contents(log)).indexOf('keptv') + 4));
        cluster.putDisk('c', disk);
      }
      const back = await cluster.start('c', quick);
      await back.serving();
      await until(() => back.suspectPartitions().size === 0);
      expect(await back.coordinator.get({ key: Buffer.from('deleted'), consistency: 'all' })).toMatchObject({
        found: false,
      });
      await holdOnly(1, ['a', 'b', 'c']);
    },
  );

  it('rule *Absent owners*: stay gone if the owner that was left out had merged them in an unfinished rebuild', async () => {
    await start(['a', 'b', 'c'], { remainderBytesMax: 0 });
    await Promise.all([put('kept'), put('deleted')]);
    await cluster.node('c').stop();
    cluster.putDisk('c');
    // The first clearing of marks, for the empty partitions, ends while the incarnation after the absence is being stored.
    let endClearing = (): void => undefined;
    const clearingEnds = new Promise<void>((resolve) => (endClearing = resolve));
    const back = await cluster.start('c', quick, {
      engine: (engine) => {
        const [clear, begin] = [engine.clearSuspect.bind(engine), engine.beginIncarnation.bind(engine)];
        engine.clearSuspect = (partitions) => clear(partitions).then(() => clearingEnds);
        engine.beginIncarnation = async (incarnation) => {
          await begin(incarnation);
          if (incarnation === 3) return;
          endClearing();
          await sleep(100);
        };
        return engine;
      },
    });
    await holdOnly(2, ['c']);
    await sleep(500);
    cluster.network.cutOff('c:1');
    await remove('deleted');
    await holdOnly(1, ['a', 'b']);
    cluster.network.heal('c:1');
    await clearingEnds;
    await sleep(5_000);
    expect(await back.coordinator.get({ key: Buffer.from('deleted'), consistency: 'all' })).toMatchObject({
      found: false,
    });
    await holdOnly(1, ['a', 'b', 'c']);
  });
});

describe('rule *Absent owners*: six nodes without one of their three zones', () => {
  const memoryBytesMax = 2 ** 21;
  const lost = ['c', 'f'];
  const remaining = ['a', 'b', 'd', 'e'];
  const ids = [...lost, ...remaining].sort();
  const startNode = (id: string) =>
    cluster.start(id, { ...quick, memoryBytesMax, zone: 'xyz'[ids.indexOf(id) % 3] });
  const statuses = (of: string[]) => Promise.all(of.map((id) => cluster.status(id)));
  const get = (name: string) => cluster.node('a').coordinator.get({ key: Buffer.from(name), consistency });
  const names = Array.from({ length: 600 }, (_, index) => String(index).padEnd(1_000, '.'));
  const reasons = async () => (await blockers()).map(({ id, reason }) => `${id} ${reason}`);

  /** Stops the zone, and deletes so many keys that tombstones take a tenth of the limit. */
  async function loseZone(): Promise<void> {
    cluster = createInMemoryCluster(ids.length);
    await Promise.all(ids.map(async (id) => (await startNode(id)).serving()));
    await until(async () => {
      const { members, isChanging } = await cluster.describe('a');
      return !isChanging && members.every(({ zone }) => zone !== '');
    });
    await Promise.all([...names, 'kept'].map((name) => put(name)));
    await Promise.all(lost.map((id) => cluster.node(id).stop()));
    await Promise.all(names.map(remove));
    for (const { purging } of await statuses(remaining))
      expect(purging!.remainderBytes).toBeGreaterThan(memoryBytesMax / 10);
  }

  /** Adds values until the fullest node uses this share of its limit. */
  async function fillTo(share: number): Promise<void> {
    const isBelow = ({ memoryBytes }: StatusResponse) => memoryBytes <= share * memoryBytesMax;
    for (let index = 0; (await statuses(remaining)).every(isBelow); index += 1) {
      const value = Buffer.alloc(8_000);
      await cluster.node('a').coordinator.put({ ...write(`${share}:${index}`), value, ttlMs: 0 });
    }
  }

  it('purge once a node uses four fifths of its memory, and rebuild the zone on its return', async () => {
    await loseZone();
    await fillTo(0.78);
    await sleep(10_000);
    expect(await reasons()).toEqual(['c away', 'f away']);

    await fillTo(0.8);
    await until(async () => (await statuses(remaining)).every(({ tombstones }) => tombstones === 0));
    expect(await reasons()).toEqual(['c left-out', 'f left-out']);

    await Promise.all(remaining.map((id) => cluster.node(id).stop()));
    await Promise.all(ids.map(async (id) => (await startNode(id)).serving()));
    await until(() => lost.every((id) => cluster.node(id).suspectPartitions().size === 0));
    // Every quorum now includes a node that had missed the deletes.
    await Promise.all(['b', 'e'].map((id) => cluster.node(id).stop()));
    expect((await Promise.all(names.map(get))).filter(({ found }) => found)).toEqual([]);
    expect(await get('kept')).toMatchObject({ found: true });
  });

  it('keep counting the zone if a further node is down, so that its return restores all quorums', async () => {
    await loseZone();
    await fillTo(0.8);
    await cluster.node('e').stop();
    await sleep(10_000);
    expect(await reasons()).toEqual(['c away', 'e away', 'f away']);

    await Promise.all(lost.map(async (id) => (await startNode(id)).serving()));
    expect((await Promise.all(names.map(get))).filter(({ found }) => found)).toEqual([]);
  });
});
