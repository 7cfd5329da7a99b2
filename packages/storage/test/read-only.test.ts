import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import {
  createManualClock,
  createMemoryFileSystem,
  type ManualClock,
  type MemoryFileSystem,
} from '@kv/testing';

import {
  type FileSystem,
  type KvStore,
  open,
  openEngine,
  type StoreOptions,
  systemTimers,
} from '../src/index.js';
import { directory, epochMs } from './engine-harness.js';
import { newestLog } from './files-harness.js';

describe('a store that is opened with readOnly', () => {
  let fileSystem: MemoryFileSystem;
  let clock: ManualClock;
  let writer: KvStore;
  const read = (options: StoreOptions = {}, through: Partial<FileSystem> = {}) =>
    open(directory, { readOnly: true, ...options }, { fileSystem: { ...fileSystem, ...through }, clock });

  beforeEach(async () => {
    fileSystem = createMemoryFileSystem();
    clock = createManualClock({ nowMs: epochMs });
    writer = await open(directory, { snapshotIntervalMs: 0 }, { fileSystem, clock });
    await writer.put('a', '1');
    await writer.snapshot();
    await writer.put('b', '2', { ttlMs: 1_000 });
  });

  it('has namespaces, which read and refuse to write', async () => {
    await writer.namespace('n').put('k', 'v');
    const space = (await read()).namespace('n');
    expect([...space.entries()]).toEqual([['k', 'v']]);
    for (const write of [space.put('k', 'w'), space.clear(), space.typed().put('k', 1)])
      await expect(write).rejects.toThrow('readOnly');
  });

  it('only reads files, and reports their sizes', async () => {
    const before = fileSystem.operations.length;
    const reader = await read();
    const { keys, logBytes, snapshotBytes } = writer.stats();
    expect(reader.stats()).toMatchObject({ keys, logBytes, snapshotBytes });
    await reader.close();
    const kinds = fileSystem.operations.slice(before).map(({ kind }) => kind);
    expect(new Set(kinds)).toEqual(new Set(['openForRead', 'size', 'read', 'close']));
    expect(kinds.filter((kind) => kind === 'close')).toHaveLength(
      kinds.filter((kind) => kind === 'openForRead').length,
    );
  });

  it('does not follow later writes, but lets keys expire', async () => {
    const reader = await read();
    await writer.delete('a');
    expect(reader.getMany(['a', 'b'])).toEqual(['1', '2']);
    clock.advance(1_000);
    expect([...reader.keys()]).toEqual(['a']);
  });

  it('starts no timer, which would keep it in memory if it is never closed', async () => {
    const after = jest.fn(() => () => undefined);
    await open(directory, { readOnly: true }, { fileSystem, clock, timers: { ...systemTimers(), after } });
    expect(after).not.toHaveBeenCalled();
  });

  it.each<[string, (store: KvStore) => unknown]>([
    ['put', (store) => store.put('a', '2')],
    ['a put whose condition fails', (store) => store.put('a', '2', { ifAbsent: true })],
    ['delete', (store) => store.delete('a')],
    ['batch', (store) => store.batch([{ type: 'delete', key: 'a' }])],
    ['increment', (store) => store.increment('a')],
    ['update', (store) => store.update('a', () => '2')],
    ['touch of an absent key', (store) => store.touch('absent', { keepTtl: false })],
    ['clear of an empty range', (store) => store.clear({ prefix: 'absent' })],
    ['a transaction that writes', (store) => store.transaction((tx) => tx.put('a', '2'))],
    ['a typed put', (store) => store.typed<number>().put('a', 2)],
    ['snapshot', (store) => store.snapshot()],
    ['watch', (store) => store.watch({ key: 'a' })],
    ['a typed watch', (store) => store.typed().watch({ key: 'a' })],
  ])('refuses %s, and names the option', async (_, act) => {
    const reader = await read();
    await expect(Promise.resolve(reader).then(act)).rejects.toMatchObject({
      code: 'invalid-argument',
      outcome: 'not-applied',
      message: expect.stringContaining('readOnly'),
    });
    expect(await reader.transaction((tx) => tx.get('a'))).toBe('1');
  });

  it('can be backed up while the writer runs', async () => {
    await writer.delete('a');
    await (await read()).backup('/copy');
    expect([...(await open('/copy', {}, { fileSystem, clock })).entries()]).toEqual([['b', '2']]);
  });

  it.each([
    ['/absent', 'ENOENT'],
    ['/empty', 'holds no embedded store'],
    ['/replica', 'created for replication'],
    [':memory:', 'needs a directory'],
  ])('refuses to open %s, and creates nothing', async (path, cause) => {
    await fileSystem.makeDirectory('/empty');
    await (
      await openEngine({ directory: '/replica' }, { fileSystem, clock, timers: systemTimers() })
    ).close();
    const before = fileSystem.paths();
    await expect(open(path, { readOnly: true }, { fileSystem })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringContaining(cause),
    });
    expect(fileSystem.paths()).toEqual(before);
    await expect(fileSystem.list('/absent')).rejects.toMatchObject({ code: 'ENOENT' });
  });

  it('reports lasting damage, and accepts it for itself alone', async () => {
    await writer.close();
    await fileSystem.remove(newestLog(fileSystem));
    expect([...(await read({ damage: 'accept' })).keys()]).toEqual(['a']);
    const reader = await read();
    expect(() => reader.get('b')).toThrow(expect.objectContaining({ code: 'corrupt' }));
    expect(reader.stats().recovery.damage.join()).toContain('it is missing');
  });

  it('does not report damage that the next reading no longer finds', async () => {
    const log = newestLog(fileSystem);
    fileSystem.flip(log, 1_000);
    fileSystem.afterOperation = ({ kind, path }) => {
      if (kind === 'close' && path === log) fileSystem.flip(log, 1_000);
    };
    expect((await read()).get('b')).toBe('2');
  });

  it('fails with unavailable if a checkpoint replaces the files at every try', async () => {
    const openForRead = async (path: string) => {
      if (path.includes('snapshot')) await writer.increment('a').then(() => writer.snapshot());
      return fileSystem.openForRead(path);
    };
    await expect(read({}, { openForRead })).rejects.toMatchObject({ code: 'unavailable' });
  });
});
