import { describe, expect, it } from '@jest/globals';
import { createFaultyFileSystem, createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import { open } from '../src/embedded/open.js';
import { bytesOf, directory, openOn, read, recordOf, stamp, storeDurably, textOf } from './engine-harness.js';
import { intentOf } from './intent-harness.js';

const ballot = { timestamp: stamp(5), node: 1 };
const manifestPath = `${directory}/MANIFEST`;
const formatOf = (fileSystem: MemoryFileSystem, path = manifestPath): string | undefined =>
  textOf(fileSystem.contents(path)).split(' ')[1];

describe('allowUpdates', () => {
  it('must come before promises and renewed records: until then the directory keeps the older format', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    expect(engine.promises.keep(bytesOf('a'), ballot)).toBe('unavailable');
    const results = engine.apply(
      Buffer.concat([
        recordOf({ key: 'a', value: 'v', order: 1, batchContinues: true }),
        recordOf({ key: 'b', value: 'v', order: 2, renews: 1 }),
        recordOf({ key: 'c', value: 'v', order: 3 }),
      ]),
    );
    expect([...results]).toMatchObject([
      { code: 'unavailable' },
      { code: 'unavailable' },
      { kind: 'stored' },
    ]);
    expect(read(engine, 'a')).toBeUndefined();
    await engine.snapshot();
    await engine.backup('/backup');
    await engine.close();
    expect([formatOf(fileSystem), formatOf(fileSystem, '/backup/MANIFEST')]).toEqual(['3', '3']);
  });

  it('takes effect only once the new format version is durable', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    const calls = [engine.allowUpdates(), engine.allowUpdates()];
    expect(engine.areUpdatesAllowed).toBe(false);
    await calls[1];
    expect(engine.areUpdatesAllowed).toBe(true);
    const crashed = fileSystem.crash();
    expect([formatOf(crashed), (await openOn(crashed)).engine.areUpdatesAllowed]).toEqual(['4', true]);
  });

  it('can be tried again after the disk was full', async () => {
    const fileSystem = createFaultyFileSystem(createMemoryFileSystem(), [
      { on: 'create', nth: 2, path: /MANIFEST/, effect: 'ENOSPC' },
    ]);
    const { engine } = await openOn(fileSystem);
    await expect(engine.allowUpdates()).rejects.toMatchObject({ code: 'disk-full' });
    expect(engine.areUpdatesAllowed).toBe(false);
    await engine.allowUpdates();
    expect(engine.areUpdatesAllowed).toBe(true);
  });

  it('is not undone by editing the format version', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    await engine.allowUpdates();
    await engine.close();
    const edited = textOf(fileSystem.contents(manifestPath)).replace('kv-storage 4', 'kv-storage 3');
    fileSystem.replace(manifestPath, bytesOf(edited));
    await expect(openOn(fileSystem)).rejects.toThrow('format version 3 does not match its fields');
  });

  it('is for replicas only, so an embedded store never meets a promise', async () => {
    const single = (await openOn(createMemoryFileSystem(), { retainTombstones: false })).engine;
    await expect(single.allowUpdates()).rejects.toMatchObject({ code: 'invalid-argument' });

    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    await engine.allowUpdates();
    await storeDurably(engine, { key: 'a', value: 'v', order: 2, renews: 1 });
    await engine.close();
    await expect(open(directory, {}, { fileSystem })).rejects.toThrow('was created for replication');
  });
});

it('raiseFormat keeps the format at a level that has none of its own, and never lowers it', async () => {
  const fileSystem = createMemoryFileSystem();
  const { engine } = await openOn(fileSystem);
  const reached = [];
  for (const level of [1, 2, 3, 4, 2, 5, 3]) {
    await engine.raiseFormat(level);
    reached.push(engine.formatLevel);
  }
  expect(reached).toEqual([0, 2, 3, 3, 3, 5, 5]);
  expect((await openOn(fileSystem.crash())).engine.formatLevel).toBe(5);
  expect(textOf(fileSystem.contents(manifestPath))).toMatch(/^kv-storage 6 /);
});

describe('allowTransactions', () => {
  it('must come before intents: until then the directory keeps the older format', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    await engine.allowUpdates();
    expect([...engine.apply(intentOf('a'))]).toMatchObject([{ code: 'unavailable' }]);
    expect([formatOf(fileSystem), read(engine, 'a')]).toEqual(['4', undefined]);
  });

  it('takes effect once format version 5 is durable, includes updates, and holds for backups', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    const calls = [engine.allowUpdates(), engine.allowTransactions(), engine.allowUpdates()];
    expect(engine.areTransactionsAllowed).toBe(false);
    await Promise.all(calls);
    const crashed = fileSystem.crash();
    expect((await openOn(crashed)).engine).toMatchObject({
      areUpdatesAllowed: true,
      areTransactionsAllowed: true,
    });
    expect([...engine.apply(intentOf('a'))]).toMatchObject([{ kind: 'stored' }]);
    await engine.backup('/backup');
    expect([formatOf(crashed), formatOf(fileSystem, '/backup/MANIFEST')]).toEqual(['5', '5']);
  });

  it('is not undone by editing the format version', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    await engine.allowTransactions();
    await engine.close();
    const edited = textOf(fileSystem.contents(manifestPath)).replace('kv-storage 5', 'kv-storage 4');
    fileSystem.replace(manifestPath, bytesOf(edited));
    await expect(openOn(fileSystem)).rejects.toThrow('format version 4 does not match its fields');
  });
});
