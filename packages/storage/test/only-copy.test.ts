/** What a store does with damaged files when no other replica can rebuild it. */
import { describe, expect, it } from '@jest/globals';
import {
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  createRecordingLogger,
  type FileSystemShape,
  type MemoryFileSystem,
} from '@kv/testing';

import { open } from '../src/embedded/open.js';
import { openEngine } from '../src/engine/open-engine.js';
import { fileHeaderBytes } from '../src/format/frame.js';
import { formatManifest, parseManifest } from '../src/format/manifest.js';
import { inspectDirectory } from '../src/inspect/inspect-directory.js';
import { idleIntervalsMax } from '../src/limits.js';
import { xxh32 } from '../src/record/xxh32.js';
import { DiskReserve } from '../src/reserve/disk-reserve.js';
import { systemTimers } from '../src/system/system-ports.adapter.js';
import { bytesOf, directory, openOn, read, storeDurably, textOf } from './engine-harness.js';

const onlyCopy = { damage: 'rebuild', isOnlyCopy: true } as const;
const whole = { old: 'in the checkpoint', fresh: 'in the log' };

const pathOf = (disk: MemoryFileSystem, start: string) =>
  disk.paths().findLast((path) => path.startsWith(`${directory}/${start}`))!;

function flipIn(disk: MemoryFileSystem, start: string, text: string) {
  const path = pathOf(disk, start);
  disk.flip(path, 8 * Buffer.from(disk.contents(path)).indexOf(text));
  return disk.contents(path);
}

function unreadable(disk: MemoryFileSystem, start: string): FileSystemShape {
  const failing = pathOf(disk, start);
  const read = () => Promise.reject(Object.assign(new Error('EIO: i/o error, read'), { code: 'EIO' }));
  return {
    ...disk,
    openForRead: async (path) => ({ ...(await disk.openForRead(path)), ...(path === failing && { read }) }),
  };
}

async function embedded({ isIdle = false, isKilled = false } = {}) {
  const fileSystem = createMemoryFileSystem();
  const store = await open(directory, {}, { fileSystem });
  await store.put('old', whole.old);
  await store.put('deleted', 'value');
  await store.snapshot();
  if (!isIdle) {
    await store.delete('deleted');
    await store.put('fresh', whole.fresh);
  }
  const killed = fileSystem.kill();
  await store.close();
  return isKilled ? killed : fileSystem;
}

async function replica({ isKilled = false } = {}) {
  const disk = createMemoryFileSystem();
  const { engine } = await openOn(disk, onlyCopy);
  await storeDurably(engine, { key: 'old', value: whole.old, order: 1 });
  await engine.snapshot();
  await storeDurably(engine, { key: 'fresh', value: 'replaced', order: 2 });
  await storeDurably(engine, { key: 'fresh', value: whole.fresh, order: 3 });
  const killed = disk.kill();
  await engine.close();
  return isKilled ? killed : disk;
}

async function entriesOf(fileSystem: FileSystemShape, options = {}) {
  const store = await open(directory, options, { fileSystem });
  try {
    return Object.fromEntries(store.entries());
  } finally {
    await store.close();
  }
}

describe('the marks of damaged partitions', () => {
  it('outlast a checkpoint and a restart, and do not grow when all partitions become suspect', async () => {
    const disk = await replica();
    flipIn(disk, 'log-', whole.fresh);
    const first = (await openOn(disk, onlyCopy)).engine;
    const damaged = [...first.damagedPartitions];
    await first.markSuspect([0, 1, 2, 3, 4, 5, 6, 7]);
    await first.snapshot();
    await first.close();
    const { engine } = await openOn(disk, onlyCopy);
    expect([damaged.length, [...engine.damagedPartitions]]).toEqual([1, damaged]);
    await engine.clearSuspect(damaged);
    expect([engine.suspectPartitions.size, engine.damagedPartitions.size]).toEqual([7, 0]);
    await engine.close();
  });

  it('are set in partitions that were suspect already, and the file is kept', async () => {
    const disk = await replica();
    const first = (await openOn(disk, onlyCopy)).engine;
    await first.markSuspect([0, 1, 2, 3, 4, 5, 6, 7]);
    await first.close();
    const bytes = flipIn(disk, 'log-', whole.fresh);
    const second = (await openOn(disk, onlyCopy)).engine;
    await second.snapshot();
    await second.close();
    const { engine } = await openOn(disk, onlyCopy);
    expect([engine.damagedPartitions.size, disk.contents(pathOf(disk, 'damaged-'))]).toEqual([1, bytes]);
    await engine.close();
  });

  it('do not come back once an older release has cleared the suspect marks', async () => {
    const disk = await replica();
    const path = pathOf(disk, 'MANIFEST');
    const manifest = parseManifest(textOf(disk.contents(path)), path);
    disk.replace(path, bytesOf(formatManifest({ ...manifest, damaged: [3] })));
    const first = (await openOn(disk, onlyCopy)).engine;
    await first.markSuspect([3]);
    await first.close();
    const { engine } = await openOn(disk, onlyCopy);
    expect([engine.suspectPartitions.size, engine.damagedPartitions.size]).toEqual([1, 0]);
    await engine.close();
  });
});

it('a checkpoint that replaces the damaged one of an idle store sets that file aside', async () => {
  const disk = await embedded({ isIdle: true });
  const bytes = flipIn(disk, 'snapshot-', whole.old);
  expect(await entriesOf(disk, { damage: 'accept' })).toEqual({ deleted: 'value' });
  expect(disk.contents(pathOf(disk, 'damaged-snapshot-'))).toEqual(bytes);
  expect(await entriesOf(disk)).toEqual({ deleted: 'value' });
});

describe.each([
  { file: 'snapshot-', isKilled: false },
  { file: 'snapshot-', isKilled: true },
  { file: 'log-', isKilled: false },
  { file: 'log-', isKilled: true },
])('a read error in $file (killed: $isKilled)', ({ file, isKilled }) => {
  it('makes an embedded store refuse its keys and checkpoints, but only while it lasts', async () => {
    const disk = await embedded({ isKilled });
    const store = await open(directory, {}, { fileSystem: unreadable(disk, file) });
    expect(() => store.get('old')).toThrow('may have lost records');
    await expect(store.snapshot()).rejects.toThrow('the disk cannot read');
    await store.close();
    expect(await entriesOf(disk)).toEqual(whole);
  });

  it("leaves the rest to damage: 'accept', which keeps the file", async () => {
    const disk = await embedded({ isKilled });
    const bytes = disk.contents(pathOf(disk, file));
    const rest = file === 'log-' ? { old: whole.old, deleted: 'value' } : { fresh: whole.fresh };
    expect(await entriesOf(unreadable(disk, file), { damage: 'accept' })).toEqual(rest);
    expect(disk.contents(pathOf(disk, 'damaged-'))).toEqual(bytes);
  });

  it('does no lasting harm to the only replica, although that writes a new log meanwhile', async () => {
    const disk = await replica({ isKilled });
    for (const [order, fileSystem] of [unreadable(disk, file), disk, disk].entries()) {
      const { engine } = await openOn(fileSystem, onlyCopy);
      expect(engine.damagedPartitions.size).toBe(fileSystem === disk ? 0 : 8);
      if (fileSystem === disk)
        expect({ old: read(engine, 'old'), fresh: read(engine, 'fresh') }).toEqual(whole);
      await storeDurably(engine, { key: 'other', value: 'value', order: 10 + order });
      await engine.close();
    }
  });
});

it.each([false, true])(
  'an unreadable log that comes back with a flipped bit is damaged (killed: %s)',
  async (isKilled) => {
    const disk = await replica({ isKilled });
    const name = pathOf(disk, 'log-').slice(directory.length + 1);
    const first = (await openOn(unreadable(disk, name), onlyCopy)).engine;
    await storeDurably(first, { key: 'other', value: 'value', order: 10 });
    await first.close();
    flipIn(disk, name, whole.fresh);
    const { engine } = await openOn(disk, onlyCopy);
    expect(engine.damagedPartitions.size).toBe(1);
    await engine.close();
  },
);

describe.each<[string, (disk: MemoryFileSystem) => Promise<FileSystemShape> | FileSystemShape]>([
  ['damaged', (disk) => (flipIn(disk, 'MANIFEST', 'ceiling'), disk)],
  ['zeroed', (disk) => (disk.replace(pathOf(disk, 'MANIFEST'), new Uint8Array(300)), disk)],
  ['missing', (disk) => disk.remove(pathOf(disk, 'MANIFEST')).then(() => disk)],
  ['unreadable', (disk) => unreadable(disk, 'MANIFEST')],
])('with a manifest that is %s', (_, damage) => {
  it('open names the way to save the entries, and an inspection finds them', async () => {
    const fileSystem = await damage(await embedded());
    await expect(open(directory, {}, { fileSystem })).rejects.toThrow('run: kv storage dump /data');
    const found = await inspectDirectory(directory, { fileSystem, timers: systemTimers() });
    const live = [...found.entries()].filter(({ tombstone }) => !tombstone);
    expect(Object.fromEntries(live.map(({ key, value }) => [textOf(key), textOf(value)]))).toEqual(whole);
    expect([found.recovery, found.salvage?.damage]).toEqual([undefined, []]);
  });
});

it('open gives the reason file-damaged for a damaged manifest', async () => {
  const fileSystem = await embedded();
  flipIn(fileSystem, 'MANIFEST', 'ceiling');
  await expect(open(directory, {}, { fileSystem })).rejects.toMatchObject({ reason: 'file-damaged' });
});

describe.each<[string, (disk: MemoryFileSystem) => unknown, RegExp]>([
  ['a newer manifest', (disk) => raiseManifest(disk), /use the program that wrote it$/],
  ['a newer log', (disk) => raiseHeader(disk, 'log-'), /use the program that wrote it$/],
  ['a newer checkpoint', (disk) => raiseHeader(disk, 'snapshot-'), /use the program that wrote it$/],
  ["another program's manifest", (disk) => leaveForeignManifest(disk), /belongs to another program$/],
])('a directory with %s', (_, change, message) => {
  it('is refused without the advice for damage, and an inspection neither salvages it nor finds damage', async () => {
    const fileSystem = await embedded();
    await change(fileSystem);
    const error = await open(directory, {}, { fileSystem }).catch((why: unknown) => why);
    expect(error).toMatchObject({ code: 'corrupt', message: expect.stringMatching(message) });
    expect(error).not.toHaveProperty('reason');
    const found = await inspectDirectory(directory, { fileSystem, timers: systemTimers() });
    expect(found).toMatchObject({ refusal: expect.stringMatching(message), salvage: undefined });
    expect([...found.entries()]).toEqual([]);
    expect(found.files.flatMap(({ content }) => content?.damage ?? [])).toEqual([]);
  });
});

function raiseManifest(disk: MemoryFileSystem) {
  const path = pathOf(disk, 'MANIFEST');
  disk.replace(path, bytesOf(textOf(disk.contents(path)).replace('kv-storage 3', 'kv-storage 9')));
}

function raiseHeader(disk: MemoryFileSystem, start: string) {
  const path = pathOf(disk, start);
  const bytes = Buffer.from(disk.contents(path));
  bytes.writeUInt32LE(9, 8);
  bytes.writeUInt32LE(xxh32(bytes, 4, fileHeaderBytes), 0);
  disk.replace(path, bytes);
}

async function leaveForeignManifest(disk: MemoryFileSystem) {
  disk.replace(pathOf(disk, 'MANIFEST'), bytesOf('include README'));
  for (const path of disk.paths()) if (path.endsWith('.kv')) await disk.remove(path);
}

describe('a store that is only read', () => {
  async function idle(reserve?: (disk: MemoryFileSystem) => DiskReserve) {
    const disk = await replica();
    const clock = createManualClock();
    const timers = createManualTimers(clock);
    const logger = createRecordingLogger();
    const engine = await openEngine(
      { directory, partitions: 8, snapshotIntervalMs: 10, ...onlyCopy, reserves: { disk: reserve?.(disk) } },
      {
        fileSystem: disk,
        clock,
        timers: { after: timers.after.bind(timers), nextTurn: setImmediate },
        logger,
      },
    );
    const pass = async (intervals: number) => {
      for (let count = 0; count < intervals; count += 1) timers.advance(10);
      for (let turns = 0; turns < 50; turns += 1) await new Promise(setImmediate);
    };
    await pass(0);
    return { disk, engine, logger, pass };
  }

  it('rewrites its checkpoint at every 288th interval, which heals it', async () => {
    const { disk, engine, pass } = await idle();
    for (let round = 0; round < 2; round += 1) {
      const damaged = flipIn(disk, 'snapshot-', whole.old);
      await pass(idleIntervalsMax - 1);
      expect(disk.contents(pathOf(disk, 'snapshot-'))).toEqual(damaged);
      await pass(1);
      expect(Buffer.from(disk.contents(pathOf(disk, 'snapshot-'))).includes(whole.old)).toBe(true);
    }
    await engine.close();
  });

  it('skips that while a partition is suspect', async () => {
    const { engine, pass } = await idle();
    await engine.markSuspect([1]);
    await pass(idleIntervalsMax);
    expect(engine.stats().lastSnapshotAtMs).toBe(0);
    await engine.close();
  });

  it('only warns if the new file cannot be synced', async () => {
    const { disk, engine, logger, pass } = await idle();
    disk.failSync('EIO', /snapshot/);
    await pass(idleIntervalsMax);
    expect([logger.messages('warn'), logger.messages('error')]).toEqual([
      [expect.stringContaining('rewritten')],
      [],
    ]);
    await storeDurably(engine, { key: 'other', value: 'value', order: 10 });
    await engine.close();
  });

  it('spends no reserve on it when the disk is full', async () => {
    const { disk, engine, logger, pass } = await idle((each) => new DiskReserve({ directory }, each));
    await storeDurably(engine, { key: 'other', value: 'value', order: 10 });
    await pass(1);
    const paths = disk.paths();
    disk.capacityBytes = disk.usedBytes;
    await pass(idleIntervalsMax);
    expect(paths.some((path) => path.includes('reserve-'))).toBe(true);
    expect([disk.paths(), logger.messages('warn')]).toEqual([paths, [expect.stringContaining('rewritten')]]);
    await engine.close();
  });
});
