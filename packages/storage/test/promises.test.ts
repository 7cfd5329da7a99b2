import { describe, expect, it } from '@jest/globals';
import type { Version } from '@kv/hlc';
import { createMemoryFileSystem, createSeededRandom } from '@kv/testing';

import type { StorageEngine } from '../src/engine/engine.js';
import { allHashes } from '../src/memory/index/hash-range.js';
import type { EngineOptions } from '../src/options.js';
import { encodePromise } from '../src/record/encode-record.js';
import { hashKey, partitionOfHash, readRecords } from '../src/record/record.js';
import { bytesOf, openOn, read, recordOf, stamp, store, textOf } from './engine-harness.js';

const ballot = (order: number, node = 1): Version => ({ timestamp: stamp(order), node });
const partitionOf = (key: string): number => partitionOfHash(hashKey(bytesOf(key)), 8);
const promised = (engine: StorageEngine, key: string): Version | undefined =>
  engine.promises.get(bytesOf(key))?.ballot;
const openKeys = (engine: StorageEngine, partition?: number): string[] =>
  [...engine.promises.open(partition)].map(({ key }) => textOf(key)).sort();

function keep(engine: StorageEngine, key: string, order: number, node = 1): void {
  const code = engine.promises.keep(bytesOf(key), ballot(order, node));
  if (code !== undefined) throw new Error(`not kept: ${code}`);
}

async function purgeAll(engine: StorageEngine, order: number): Promise<void> {
  for (let partition = 0; partition < engine.partitions; partition += 1)
    engine.purging.purge(partition, stamp(order));
  await engine.purging.flush();
}

async function opened(options: Partial<EngineOptions> = {}) {
  const fileSystem = createMemoryFileSystem();
  const { engine } = await openOn(fileSystem, options);
  await engine.allowUpdates();
  return { engine, fileSystem };
}

describe('promises', () => {
  it('a promise only rises, and is durable with the log', async () => {
    const { engine, fileSystem } = await opened();
    keep(engine, 'a', 5);
    keep(engine, 'a', 5, 2 ** 32 - 1);
    const { appended } = engine;
    keep(engine, 'a', 5, 2 ** 32 - 1);
    keep(engine, 'a', 4);
    expect(engine.appended).toBe(appended);
    const { position } = engine.promises.get(bytesOf('a'))!;
    expect(engine.isDurable(position)).toBe(false);
    await engine.durable(appended);
    expect(engine.isDurable(position)).toBe(true);
    await engine.close();

    const again = (await openOn(fileSystem)).engine;
    expect(promised(again, 'a')).toEqual(ballot(5, 2 ** 32 - 1));
    expect(again.newestTimestamp).toBe(stamp(5));
    expect([again.promises.size, again.promises.sizeOf(partitionOf('a'))]).toEqual([1, 1]);
  });

  it('no read, scan, digest or count of keys shows a promise', async () => {
    const { engine } = await opened();
    store(engine, { key: 'a', value: 'v', order: 1 });
    const shown = async (): Promise<unknown[]> => [
      [read(engine, 'a'), read(engine, 'b'), engine.stats().keys, engine.stats().tombstones],
      ['a', 'b'].map((key) => [
        engine.digest(partitionOf(key)),
        [...engine.scanPartition(partitionOf(key))].length,
      ]),
      (await engine.readRange({}, { recordsMax: 9, bytesMax: 999 }))?.records,
      engine.readHashes(allHashes, 9).records.length,
      await engine.purging.enter(stamp(3)),
    ];
    const before = await shown();
    keep(engine, 'a', 2);
    keep(engine, 'b', 4);
    expect(await shown()).toEqual(before);
    expect([engine.stats().promises, engine.purging.remainderBytes]).toEqual([2, 80]);
  });

  it('a record below the promise is stored as ever, and its result tells the promise', async () => {
    const { engine } = await opened();
    keep(engine, 'a', 5);
    const records = Buffer.concat(
      [3, 3, 2, 5, 6, 4].map((order) => recordOf({ key: 'a', value: 'v', order })),
    );
    const results = engine.apply(records);
    expect([...results].map(({ kind }, index) => [kind, results.promiseAt(index)])).toEqual([
      ['stored', ballot(5)],
      ['already', ballot(5)],
      ['newer', ballot(5)],
      ['stored', undefined],
      ['stored', undefined],
      ['newer', ballot(5)],
    ]);
  });

  it('a promise is open while no record has reached it', async () => {
    const { engine } = await opened();
    store(engine, { key: 'passed', value: 'v', order: 9 });
    for (const key of ['absent', 'below', 'reached', 'passed']) keep(engine, key, 5);
    store(engine, { key: 'below', value: 'v', order: 5, node: 0 });
    store(engine, { key: 'reached', order: 5 });
    expect(openKeys(engine)).toEqual(['absent', 'below']);
    expect(openKeys(engine, partitionOf('absent'))).toContain('absent');
    expect(openKeys(engine, partitionOf('absent') ^ 1)).not.toContain('absent');
    keep(engine, 'reached', 6);
    engine.purging.discard(bytesOf('passed'));
    engine.purging.discard(bytesOf('below'));
    expect(openKeys(engine)).toEqual(['absent', 'below', 'passed', 'reached']);
  });

  it('promises travel as pages in the order of their keys, which apply refuses', async () => {
    const { engine } = await opened({ partitions: 1 });
    for (const key of ['c', 'a', 'd', 'b']) keep(engine, key, key.charCodeAt(0));
    const scanned = [...engine.promises.scanPartition(0, { after: bytesOf('a') })];
    const page = Buffer.concat(scanned.map(({ record }) => record.bytes));
    expect(readRecords(page).map((record) => [textOf(record.key), record.stamp, record.isPromise])).toEqual([
      ['b', ballot(98), true],
      ['c', ballot(99), true],
      ['d', ballot(100), true],
    ]);
    expect(scanned[0]!.record.bytes).toEqual(encodePromise({ key: bytesOf('b'), ballot: ballot(98) }));
    const results = engine.apply(Buffer.concat([scanned[0]!.record.bytes, recordOf({ key: 'x', order: 1 })]));
    expect([...results]).toMatchObject([{ kind: 'refused', code: 'invalid-argument' }, { kind: 'stored' }]);
  });

  it('a promise outlives a round, and goes for good when its partition is purged beyond it', async () => {
    const { engine, fileSystem } = await opened();
    keep(engine, 'old', 4);
    keep(engine, 'new', 5);
    await engine.purging.enter(stamp(9));
    expect(engine.promises.size).toBe(2);
    await purgeAll(engine, 5);
    keep(engine, 'late', 4);
    expect([engine.promises.size, openKeys(engine)]).toEqual([1, ['new']]);
    await engine.close();
    const again = (await openOn(fileSystem)).engine;
    expect([again.promises.size, openKeys(again)]).toEqual([1, ['new']]);
  });

  it('a dropped partition loses its promises for good', async () => {
    const { engine, fileSystem } = await opened();
    keep(engine, 'a', 4);
    await engine.purging.drop(partitionOf('a'), () => true);
    await engine.purging.flush();
    await engine.close();
    expect((await openOn(fileSystem)).engine.promises.size).toBe(0);
  });

  it('checkpoints and backups keep promises', async () => {
    const { engine, fileSystem } = await opened();
    keep(engine, 'open', 4);
    keep(engine, 'settled', 5);
    store(engine, { key: 'settled', value: 'v', order: 5 });
    await engine.snapshot();
    await engine.backup('/backup');
    await engine.close();
    for (const directory of ['/data', '/backup']) {
      const again = (await openOn(fileSystem, { directory })).engine;
      expect([again.areUpdatesAllowed, promised(again, 'settled'), openKeys(again)]).toEqual([
        true,
        ballot(5),
        ['open'],
      ]);
    }
  });

  it('promises fill the memory for puts, pass its limit, and give all of it back', async () => {
    const { engine } = await opened({ directory: ':memory:', memoryBytesMax: 400_000 });
    const before = engine.stats();
    for (let index = 0; index < 80_000; index += 1) {
      keep(engine, `lock:${index}`, index);
      store(engine, { key: `lock:${index}`, order: index });
    }
    const put = recordOf({ key: 'a', value: 'v', order: 90_000 });
    expect(engine.apply(put).at(0)).toEqual({ kind: 'refused', code: 'memory-full' });
    await purgeAll(engine, 80_000);
    // The cleaner takes a slice in each turn, and leaves two small segments alone.
    for (let turns = 0; turns < 100; turns += 1) await new Promise(setImmediate);
    expect(engine.stats().memoryBytes).toBeLessThan(before.memoryBytes + 33_000);
    expect(engine.stats().memoryUsedBytes).toBeLessThan(before.memoryUsedBytes + 1_000);
    expect(engine.apply(put).kindAt(0)).toBe('stored');
  });

  it('promises and the list of open ones stay right while memory is cleaned and purged', async () => {
    const { engine, fileSystem } = await opened({ memoryBytesMax: 1e7 });
    const random = createSeededRandom(7);
    const [ballots, stamps] = [new Map<string, number>(), new Map<string, number>()];
    const expectModel = (subject: StorageEngine): void => {
      const open = [...ballots].filter(([key, order]) => order > (stamps.get(key) ?? -1));
      expect(openKeys(subject)).toEqual(open.map(([key]) => key).sort());
      expect([...ballots.keys()].map((key) => promised(subject, key))).toEqual(
        [...ballots.values()].map((order) => ballot(order)),
      );
      expect(subject.promises.size).toBe(ballots.size);
    };
    for (let order = 1; order <= 12_000; order += 1) {
      const key = `key ${random.below(600)}`;
      if (random.below(2) === 0) {
        keep(engine, key, order);
        ballots.set(key, order);
      } else {
        store(engine, { key, value: 'v'.repeat(100), order });
        stamps.set(key, order);
      }
      if (order % 100 === 0) await engine.durable(engine.appended);
      if (order % 3_000 !== 0) continue;
      expectModel(engine);
      await purgeAll(engine, order - 500);
      for (const [each, kept] of ballots) if (kept < order - 500) ballots.delete(each);
    }
    expect(engine.stats().memoryBytes).toBeLessThan(engine.appended * 4);
    await engine.close();
    expectModel((await openOn(fileSystem)).engine);
  });

  it('a damaged promise makes its partition suspect', async () => {
    const { engine, fileSystem } = await opened();
    keep(engine, 'damaged', 4);
    await engine.close();
    const log = fileSystem.paths().find((path) => path.includes('/log-'))!;
    fileSystem.flip(log, 8 * Buffer.from(fileSystem.contents(log)).indexOf('damaged'));
    const again = (await openOn(fileSystem, { damage: 'refuse' })).engine;
    expect([...again.suspectPartitions]).toEqual([partitionOf('damaged')]);
    expect(again.promises.keep(bytesOf('damaged'), ballot(1))).toBe('corrupt');
  });

  it('a ballot or key that the format cannot carry is refused', async () => {
    const { engine } = await opened();
    const codes = [
      engine.promises.keep(new Uint8Array(65_536), ballot(1)),
      engine.promises.keep(bytesOf('a'), ballot(0.5)),
      engine.promises.keep(bytesOf('a'), ballot(1, -1)),
    ];
    expect(new Set(codes)).toEqual(new Set(['invalid-argument']));
    await engine.close();
    expect(engine.promises.keep(bytesOf('a'), ballot(1))).toBe('closed');
  });
});
