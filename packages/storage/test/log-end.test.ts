import { describe, expect, it, jest } from '@jest/globals';
import { createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import { batchHeaderBytes } from '../src/format/frame.js';
import { openedLogBytesMax, shortLogBytesMax } from '../src/limits.js';
import { directory, openOn, read, recordOf, store, storeDurably } from './engine-harness.js';

// Many small cases: on a busy machine they take longer than the default allows.
jest.setTimeout(60_000);

const log = `${directory}/log-0000000001.kv`;
const durabilities = ['always', 'interval', 'os'] as const;
const mebibyte = 1024 * 1024;
const value = (order: number): string => `value ${order} `.repeat(60);

/** Writes of one batch each; those of the first half were synced. */
async function halfSynced(
  durability: (typeof durabilities)[number],
): Promise<{ fileSystem: MemoryFileSystem; synced: number }> {
  const fileSystem = createMemoryFileSystem();
  const { engine } = await openOn(fileSystem, { durability });
  for (let order = 1; order <= 6; order += 1)
    await storeDurably(engine, { key: `key${order}`, value: value(order), order });
  await engine.snapshot();
  await storeDurably(engine, { key: 'key7', value: value(7), order: 7 });
  for (let order = 8; order <= 12; order += 1)
    await storeDurably(engine, { key: `key${order}`, value: value(order), order });
  return { fileSystem, synced: durability === 'always' ? 12 : 7 };
}

describe('a power failure', () => {
  it.each(durabilities)(
    'that leaves the end of the log full of zeros takes only what was not synced, at durability %s',
    async (durability) => {
      const { fileSystem, synced } = await halfSynced(durability);
      const { unsynced } = fileSystem.crashPoint();
      const sectors = unsynced.flatMap(({ kind, sector = 0 }) => (kind === 'sector' ? [sector] : []));
      for (const lost of [undefined, ...sectors]) {
        const crashed = fileSystem.crash({
          keepSize: () => true,
          keep: ({ sector }) => lost !== undefined && sector !== lost,
        });
        const { engine } = await openOn(crashed, { durability });
        expect(engine.suspectPartitions.size).toBe(0);
        expect(engine.stats().recovery.damage).toEqual([]);
        const found = Array.from({ length: 12 }, (_, index) => read(engine, `key${index + 1}`));
        const there = found.filter((each) => each !== undefined).length;
        expect(there).toBeGreaterThanOrEqual(synced);
        expect(found).toEqual(found.map((_, index) => (index < there ? value(index + 1) : undefined)));
        // What is written from now on stays, and nothing is cut a second time.
        await storeDurably(engine, { key: 'after', value: 'it', order: 20 });
        await engine.close();
        const { engine: again } = await openOn(crashed.crash(), { durability });
        expect(read(again, 'after')).toBe('it');
        expect(again.stats().recovery).toMatchObject({ cutBytes: 0, damage: [] });
      }
    },
  );

  it('that adds zeros behind a log takes nothing', async () => {
    const { fileSystem } = await halfSynced('always');
    const newest = fileSystem.paths().findLast((path) => path.includes('/log-'))!;
    for (const zeros of [8, 40, 4096, 600_000]) {
      const crashed = fileSystem.kill();
      crashed.replace(newest, Buffer.concat([fileSystem.contents(newest), new Uint8Array(zeros)]));
      const { engine } = await openOn(crashed);
      expect(engine.stats().recovery).toMatchObject({ cutBytes: 0, damage: [] });
      expect(read(engine, 'key12')).toBe(value(12));
    }
  });

  it('cannot be told from a zeroed block at the end, which takes many acknowledged writes', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    const keys = Array.from({ length: 100 }, (_, index) => `key${index}`);
    for (const [index, key] of keys.entries())
      await storeDurably(engine, { key, value: key, order: index + 1 });
    const crashed = fileSystem.kill();
    const end = crashed.contents(log).findLastIndex((byte) => byte !== 0) + 1;
    const zeroed = Buffer.from(crashed.contents(log)).fill(0, (Math.ceil(end / 512) - 8) * 512);
    crashed.replace(log, zeroed);

    const { engine: again } = await openOn(crashed);
    const kept = keys.filter((key) => read(again, key) !== undefined);
    expect(kept).toEqual(keys.slice(0, kept.length));
    expect(keys.length - kept.length).toBeGreaterThanOrEqual(24);
    expect(again.stats().recovery.damage).toEqual([]);
  });

  it('is no excuse for zeros in what was synced', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    for (let order = 1; order <= 8; order += 1)
      await storeDurably(engine, { key: `key${order}`, value: value(order), order });
    const whole = fileSystem.contents(log);
    // Take all but the last batch, which no header calls synced.
    const lastSector = Math.floor(
      (whole.length - recordOf({ key: 'key8', value: value(8), order: 8 }).length - batchHeaderBytes) / 512,
    );
    for (let sector = 1; sector < lastSector; sector += 1) {
      const rotten = fileSystem.kill();
      rotten.replace(log, whole.slice().fill(0, sector * 512, (sector + 1) * 512));
      expect((await openOn(rotten)).engine.suspectPartitions.size).toBeGreaterThan(0);
    }
  });

  it('is not what zeros in a value are', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem, { durability: 'os' });
    const zeros = '\0'.repeat(5_000);
    for (let order = 1; order <= 5; order += 1)
      await storeDurably(engine, { key: `key${order}`, value: zeros, order });
    const { engine: again } = await openOn(fileSystem.kill(), { durability: 'os' });
    expect([1, 2, 3, 4, 5].map((order) => read(again, `key${order}`))).toEqual(Array(5).fill(zeros));
  });
});

describe('a log that was closed', () => {
  it.each(durabilities)(
    'and cut short since, by a copy, is reported at durability %s',
    async (durability) => {
      const fileSystem = createMemoryFileSystem();
      const { engine } = await openOn(fileSystem, { durability });
      for (let order = 1; order <= 5; order += 1)
        await storeDurably(engine, { key: `key${order}`, value: 'value', order });
      await engine.close();
      const whole = fileSystem.contents(log);
      for (let length = 0; length < whole.length; length += 8) {
        const copy = fileSystem.kill();
        copy.replace(log, whole.subarray(0, length));
        const { engine: opened } = await openOn(copy, { durability });
        expect(opened.suspectPartitions.size).toBe(8);
        await opened.close();
        // The marks survive another opening.
        expect((await openOn(copy, { durability })).engine.suspectPartitions.size).toBe(8);
      }
    },
  );

  it('and written to and closed again is whole, however the runs ended', async () => {
    let fileSystem = createMemoryFileSystem();
    for (let run = 1; run <= 30; run += 1) {
      const { engine } = await openOn(fileSystem, { durability: durabilities[run % 3]! });
      expect(engine.stats().recovery.damage).toEqual([]);
      for (let order = 1; order < run; order += 1) expect(read(engine, `key${order}`)).toBe(`${order}`);
      const position = store(engine, { key: `key${run}`, value: `${run}`, order: run });
      if (run % 5 === 0) {
        await engine.durable(position);
        fileSystem = fileSystem.kill();
      } else await engine.close();
    }
  });
});

describe('many short runs', () => {
  it.each(durabilities)('leave few files at durability %s, closed or killed', async (durability) => {
    for (const killed of [false, true]) {
      let fileSystem = createMemoryFileSystem();
      for (let run = 1; run <= 60; run += 1) {
        const { engine } = await openOn(fileSystem, { durability });
        await storeDurably(engine, { key: 'count', value: `${run}`, order: run });
        if (killed) fileSystem = fileSystem.kill();
        else await engine.close();
      }
      expect(fileSystem.paths().length).toBeLessThan(5);
      expect(read((await openOn(fileSystem)).engine, 'count')).toBe('60');
    }
  });

  it('leave a long log as it is, for the next to follow', async () => {
    const fileSystem = createMemoryFileSystem();
    const first = await openOn(fileSystem);
    await storeDurably(first.engine, { key: 'long', value: 'v'.repeat(shortLogBytesMax), order: 1 });
    await first.engine.close();
    const before = Buffer.from(fileSystem.contents(log));
    const second = await openOn(fileSystem);
    await storeDurably(second.engine, { key: 'short', value: 'v', order: 2 });
    await second.engine.close();
    expect(before.equals(fileSystem.contents(log))).toBe(true);
    expect(fileSystem.paths().filter((path) => path.includes('/log-'))).toHaveLength(2);
  });

  it('that only replace what is there leave no long log', async () => {
    const fileSystem = createMemoryFileSystem();
    for (let run = 1; run <= 40; run += 1) {
      const { engine } = await openOn(fileSystem, { durability: 'os' });
      expect(engine.stats().logBytes).toBeLessThan(openedLogBytesMax + 3 * mebibyte);
      await storeDurably(engine, { key: 'same', value: `${run}`.padEnd(mebibyte), order: run });
      await engine.close();
    }
    const bytes = fileSystem.paths().map((path) => fileSystem.contents(path).length);
    expect(bytes.reduce((sum, each) => sum + each)).toBeLessThan(openedLogBytesMax + 3 * mebibyte);
    expect(read((await openOn(fileSystem)).engine, 'same')).toBe('40'.padEnd(mebibyte));
  });
});
