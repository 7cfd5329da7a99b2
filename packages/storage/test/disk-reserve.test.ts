import { describe, expect, it } from '@jest/globals';
import {
  createFaultyFileSystem,
  createMemoryFileSystem,
  type FileSystemShape,
  type MemoryFileSystem,
} from '@kv/testing';

import type { StorageEngine } from '../src/engine/engine.js';
import { inspectDirectory } from '../src/inspect/inspect-directory.js';
import type { Durability } from '../src/options.js';
import { DiskReserve } from '../src/reserve/disk-reserve.js';
import { systemTimers } from '../src/system/system-ports.adapter.js';
import { directory, openOn, read, recordOf, stamp, storeDurably } from './engine-harness.js';

const value = 'v'.repeat(10_000);
let order = 0;

async function openWithReserve(
  disk: FileSystemShape,
  durability: Durability = 'always',
): Promise<StorageEngine> {
  const reserves = { disk: new DiskReserve({ directory }, disk) };
  return (await openOn(disk, { durability, reserves })).engine;
}

/** @returns why it was refused, or else `stored` once it is durable */
async function offer(engine: StorageEngine, key: string, { isRepair = false } = {}): Promise<string> {
  const [result] = engine.apply(recordOf({ key, value, order: (order += 1) }), { isRepair });
  if (result!.kind === 'refused') return result!.code;
  await engine.durable(result!.position);
  return result!.kind;
}

const remove = (engine: StorageEngine, key: string) => storeDurably(engine, { key, order: (order += 1) });

async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 5));
}

const reserveBytesOn = (disk: MemoryFileSystem): number =>
  disk
    .paths()
    .filter((path) => path.includes('/reserve-'))
    .reduce((sum, path) => sum + disk.contents(path).length, 0);

/** A hundred keys, and then another program takes all the room that is left. */
async function filled(durability?: Durability) {
  const disk = createMemoryFileSystem({ listOperations: false });
  const engine = await openWithReserve(disk, durability);
  const keys = Array.from({ length: 100 }, (_, index) => `k${index}`);
  for (const key of keys) await offer(engine, key);
  await until(() => reserveBytesOn(disk) > 1_300_000);
  await engine.snapshot();
  disk.capacityBytes = disk.usedBytes;
  return { disk, engine, keys };
}

describe('a replica with a full disk', () => {
  it.each(['always', 'os'] as const)(
    'refuses puts, and goes on with repairs, deletes, its ceiling and its manifest (%s)',
    async (durability) => {
      const { disk, engine } = await filled(durability);
      expect(await offer(engine, 'in flight')).toBe('stored');
      expect(await offer(engine, 'refused')).toBe('disk-full');
      expect(engine.stats().diskFull).toBe(true);
      const steps = [
        async () => expect(await offer(engine, 'repaired', { isRepair: true })).toBe('stored'),
        () => remove(engine, 'k0'),
        () => engine.persistCeiling(stamp(1e6)),
        () => engine.purging.enter(stamp(0)),
      ];
      for (const step of steps) {
        disk.capacityBytes = disk.usedBytes;
        await step();
      }
      const reopened = await openWithReserve(disk.crash());
      expect(['in flight', 'refused', 'repaired', 'k0'].map((key) => read(reopened, key))).toEqual([
        ...[value, undefined, value, null],
      ]);
      expect(reopened.stats().recovery.damage).toEqual([]);
      expect(reopened.ceiling).toBe(stamp(1e6));
      await Promise.all([engine.close(), reopened.close()]);
    },
  );

  it('keeps the end of its reserve for deletes, however many repairs come', async () => {
    const { engine } = await filled();
    let repairs = 0;
    while ((await offer(engine, `r${repairs}`, { isRepair: true })) === 'stored') repairs += 1;
    expect(repairs).toBeGreaterThan(50);
    expect(engine.stats().refusedRepairs).toBe(1);
    await remove(engine, 'k0');
    await engine.close();
  });

  it('frees the room of deleted keys by itself, and takes puts again', async () => {
    const { disk, engine, keys } = await filled();
    // The deletes go together. A checkpoint between them could free enough room, and would rightly be the last.
    await Promise.all(keys.slice(0, 30).map((key) => remove(engine, key)));
    await until(() => !engine.stats().diskFull && engine.stats().snapshotBytes < 800_000);
    expect(await offer(engine, 'again')).toBe('stored');
    await engine.close();
    const { refusal, recovery } = await inspectDirectory(directory, {
      fileSystem: disk,
      timers: systemTimers(),
    });
    expect({ refusal, damage: recovery?.damage }).toEqual({ refusal: undefined, damage: [] });
  });

  it('has a reserve for deletes when its own puts have filled the disk without a pause', async () => {
    const disk = createMemoryFileSystem({ capacityBytes: 4_000_000, listOperations: false });
    const engine = await openWithReserve(disk);
    let keys = 0;
    while ((await offer(engine, `k${keys}`)) === 'stored') keys += 1;
    expect(reserveBytesOn(disk)).toBeGreaterThan(engine.liveBytes);
    for (let index = 0; index < keys / 2; index += 1) await remove(engine, `k${index}`);
    await until(() => !engine.stats().diskFull);
    expect(await offer(engine, 'again')).toBe('stored');
    await engine.close();
  });

  it('takes a checkpoint for which only the reserve has room', async () => {
    const { engine } = await filled();
    await engine.snapshot();
    await until(() => !engine.stats().diskFull);
    await engine.close();
  });

  it('loses nothing that it acknowledged, wherever the machine stops', async () => {
    const { disk, engine, keys } = await filled();
    let deleted = 0;
    const crashes: { image: MemoryFileSystem; deleted: number }[] = [];
    disk.afterOperation = () =>
      void crashes.push({ image: disk.crash({ keep: () => crashes.length % 2 }), deleted });
    for (; deleted < 3; deleted += 1) {
      // Room for a part of the batch.
      disk.capacityBytes = disk.usedBytes + 48;
      await remove(engine, keys[deleted]!);
    }
    await engine.close();
    for (const crash of crashes) {
      const { engine: reopened } = await openOn(crash.image);
      expect(reopened.stats().recovery.damage).toEqual([]);
      for (const key of keys.slice(0, crash.deleted)) expect(read(reopened, key)).toBeNull();
      expect(read(reopened, 'k99')).toBe(value);
      await reopened.close().catch(() => undefined);
    }
  });

  it('refuses everything where giving up the reserve makes no room, and recovers when there is', async () => {
    const disk = createFaultyFileSystem(createMemoryFileSystem(), []);
    const engine = await openWithReserve(disk);
    await offer(engine, 'before');
    disk.inject({ on: 'write', times: Infinity, effect: 'ENOSPC' });
    await expect(remove(engine, 'before')).rejects.toMatchObject({ code: 'disk-full' });
    expect(await offer(engine, 'repaired', { isRepair: true })).toBe('disk-full');
    disk.heal();
    await until(() => !engine.stats().diskFull);
    expect(await offer(engine, 'after')).toBe('stored');
    await engine.close();
  });

  it('opens and takes its lock by the reserve of the run before', async () => {
    const { disk, engine } = await filled();
    await engine.close();
    disk.capacityBytes = disk.usedBytes;
    const reopened = await openWithReserve(createFaultyFileSystem(disk, [{ on: 'lock', effect: 'ENOSPC' }]));
    await remove(reopened, 'k0');
    await reopened.close();
  });
});
