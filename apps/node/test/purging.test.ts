import { afterEach, describe, expect, it } from '@jest/globals';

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
      expect(await coordinator.touch({ key, ttlMs: 600_000 })).toBe(true);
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
    'rule 35: go without it if they are many, and stay gone when it is back with its disk %s',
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

  it('rule 35: stay gone if the owner that was left out had merged them in an unfinished rebuild', async () => {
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
