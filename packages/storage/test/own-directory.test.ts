/** A store on the real file system, whose path comes to mean another directory. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';

import { type FileSystem, nodeFileSystem, open } from '../src/index.js';
import { filesIn, lost, storeWith, valueIn } from './real-directory.js';

const home = process.cwd();
let root = '';
let data = '';
let aside = '';

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'kv-own-'));
  data = join(root, 'data');
  aside = join(root, 'aside');
});

afterEach(() => {
  jest.restoreAllMocks();
  process.chdir(home);
  fs.rmSync(root, { recursive: true });
});

/** Returns a new function for the method, as a proxy does that traces calls. */
function forwarding(real: FileSystem, name: string | symbol): unknown {
  return function (this: unknown, ...words: unknown[]): unknown {
    return Reflect.apply(Reflect.get(real, name) as () => unknown, this, words);
  };
}

// Windows does not move a directory that has open files. Only Linux finds a directory that was moved.
(process.platform === 'linux' ? describe : describe.skip)('a store whose directory is moved', () => {
  it('leaves the backup in its place untouched when it closes, and frees its own lock', async () => {
    const store = await storeWith(data, 'backed up');
    await store.backup(join(root, 'backup'));
    await store.snapshot();
    await store.put('key', 'later');
    fs.renameSync(data, aside);
    fs.renameSync(join(root, 'backup'), data);
    const before = filesIn(data);

    await expect(store.close()).rejects.toMatchObject(lost);
    expect(filesIn(data)).toEqual(before);
    expect(fs.readdirSync(aside).filter((name) => name.startsWith('LOCK'))).toEqual([]);
    expect(await valueIn(data)).toBe('backed up');
    expect(await valueIn(aside)).toBe('later');
  });

  it('refuses a checkpoint and a new log file, and leaves a second store at the path its lock', async () => {
    const first = await storeWith(data, 'first');
    fs.renameSync(data, aside);
    const second = await storeWith(data, 'second');
    const before = filesIn(data);

    await expect(first.snapshot()).rejects.toMatchObject(lost);
    await expect(first.put('key', 'refused')).rejects.toMatchObject(lost);
    await first.close();
    expect(filesIn(data)).toEqual(before);
    await expect(open(data)).rejects.toMatchObject({ code: 'unavailable' });
    await second.close();
  });

  it('appends without a check, and syncs its log in a close that fails', async () => {
    let syncs = 0;
    const store = await open(data, { durability: 'os' }, { onSync: () => void (syncs += 1) });
    await store.put('key', 'before');
    fs.renameSync(data, aside);
    await store.put('key', 'after');
    syncs = 0;

    await expect(store.close()).rejects.toMatchObject(lost);
    expect(syncs).toBe(1);
    expect(fs.existsSync(data)).toBe(false);
    expect(await valueIn(aside)).toBe('after');
  });

  it('can still be backed up', async () => {
    const store = await storeWith(data, 'value');
    fs.renameSync(data, aside);
    await store.backup(join(root, 'backup'));
    await expect(store.close()).rejects.toMatchObject(lost);
    expect(await valueIn(join(root, 'backup'))).toBe('value');
  });

  it('writes nothing into a directory that was removed and made anew', async () => {
    const store = await open(data);
    fs.rmSync(data, { recursive: true });
    fs.mkdirSync(data);
    await expect(store.put('key', 'value')).rejects.toMatchObject(lost);
    await store.close();
    expect(fs.readdirSync(data)).toEqual([]);
  });

  it('closes without an error after its directory was deleted', async () => {
    const store = await storeWith(data, 'value');
    fs.rmSync(data, { recursive: true });
    await expect(store.close()).resolves.toBeUndefined();
  });

  it('closes with a warning after its directory was deleted and made anew, and leaves that empty', async () => {
    const logger = { debug: jest.fn(), info: jest.fn(), warn: jest.fn(), error: jest.fn() };
    const store = await open(data, {}, { logger });
    await store.put('key', 'value');
    fs.rmSync(data, { recursive: true });
    fs.mkdirSync(data);
    await store.close();
    expect(logger.warn.mock.calls).toEqual([[expect.anything(), expect.stringContaining('are lost')]]);
    expect(fs.readdirSync(data)).toEqual([]);
  });

  it('closes with a process warning after a move that copies, if it has no logger', async () => {
    const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    const store = await storeWith(data, 'copied');
    fs.cpSync(data, aside, { recursive: true, filter: (path) => !basename(path).startsWith('LOCK') });
    fs.rmSync(data, { recursive: true });
    fs.renameSync(aside, data);
    await store.close();
    expect(await valueIn(data)).toBe('copied');
    expect(emitWarning.mock.calls).toEqual([
      [
        expect.stringContaining('are lost'),
        { code: 'KV_DIRECTORY_DELETED', detail: expect.stringContaining(data) },
      ],
    ]);
  });

  it.each(['always', 'interval', 'os'] as const)(
    'rejects the close if a write went into its deleted directory (%s)',
    async (durability) => {
      const store = await open(data, { durability });
      await store.put('key', 'before');
      fs.rmSync(data, { recursive: true });
      await store.put('key', 'lost');
      await expect(store.close()).rejects.toMatchObject({
        code: 'internal',
        message: expect.stringMatching(/writes are lost.*Close the store before/),
      });
    },
  );

  const hasTwoFileSystems =
    fs.existsSync('/dev/shm') && fs.statSync('/dev/shm').dev !== fs.statSync(tmpdir()).dev;

  (hasTwoFileSystems ? it : it.skip)(
    'rejects the close once its path leads to another file system',
    async () => {
      const store = await storeWith(data, 'value');
      fs.rmSync(data, { recursive: true });
      const elsewhere = fs.mkdtempSync('/dev/shm/kv-own-');
      fs.symlinkSync(elsewhere, data);
      await expect(store.close().finally(() => fs.rmdirSync(elsewhere))).rejects.toMatchObject(lost);
    },
  );

  it('rejects only the write that is in flight when it closes in a deleted directory', async () => {
    const store = await open(data);
    fs.rmSync(data, { recursive: true });
    fs.mkdirSync(data);
    const written = store.put('key', 'value');
    await store.close();
    await expect(written).rejects.toMatchObject(lost);
  });

  it.each(['before', 'during'])(
    'goes on if its working directory is renamed %s a file operation',
    async (when) => {
      const app = join(root, 'app');
      fs.mkdirSync(app);
      process.chdir(app);
      const fileSystem = nodeFileSystem();
      const store = await open('data', {}, { fileSystem });
      if (when === 'before') fs.renameSync(app, aside);
      else {
        jest.spyOn(fileSystem, 'create').mockImplementationOnce((path, options) => {
          fs.renameSync(app, aside);
          return fileSystem.create(path, options);
        });
      }
      await store.snapshot();
      fs.mkdirSync(join(app, 'data'), { recursive: true });
      await store.put('key', 'value');
      await store.close();
      expect(fs.readdirSync(join(app, 'data'))).toEqual([]);
      expect(await valueIn(join(aside, 'data'))).toBe('value');
    },
  );

  it('is backed up to a relative path after its working directory was renamed', async () => {
    fs.mkdirSync(join(root, 'app'));
    process.chdir(join(root, 'app'));
    const store = await storeWith('data', 'value');
    fs.renameSync(process.cwd(), aside);
    await store.backup('backups/first');
    await store.close();
    expect(await valueIn(join(aside, 'backups/first'))).toBe('value');
  });

  it('goes on if its symbolic link follows the move', async () => {
    const link = join(root, 'link');
    fs.mkdirSync(data);
    fs.symlinkSync(data, link);
    const store = await open(link);
    fs.renameSync(data, aside);
    fs.unlinkSync(link);
    fs.symlinkSync(aside, link);
    await store.put('key', 'value');
    await store.close();
    expect(await valueIn(aside)).toBe('value');
  });

  it('gives up a backup whose target is replaced, and leaves the new directory untouched', async () => {
    const target = join(root, 'backup');
    const real = nodeFileSystem();
    const fileSystem: FileSystem = {
      ...real,
      async syncDirectory(directory) {
        await real.syncDirectory(directory);
        if (!directory.endsWith('backup')) return;
        fs.renameSync(target, aside);
        fs.mkdirSync(target);
        fs.writeFileSync(join(target, 'log-0000000001.kv'), '');
      },
    };
    const store = await open(data, {}, { fileSystem });
    await expect(store.backup(target)).rejects.toMatchObject(lost);
    await store.close();
    expect(filesIn(target)).toEqual({ 'log-0000000001.kv': '' });
  });
});

describe('a store whose path changes its meaning', () => {
  async function expectStaysInData(path: string, redirect: (parent: string) => void): Promise<void> {
    const namesake = join(aside, 'data');
    await (await storeWith(namesake, 'namesake')).close();
    const before = filesIn(namesake);
    const store = await storeWith(path, 'before');
    redirect(aside);
    await store.snapshot();
    await store.put('key', 'after');
    await store.close();
    expect(filesIn(namesake)).toEqual(before);
    expect(await valueIn(data)).toBe('after');
  }

  it('stays with its directory when the working directory changes', () => {
    process.chdir(root);
    return expectStaysInData('data', (parent) => process.chdir(parent));
  });

  it('stays with its directory when a symbolic link is repointed', () => {
    const link = join(root, 'link');
    fs.mkdirSync(data);
    fs.symlinkSync(data, link, 'junction');
    return expectStaysInData(link, (parent) => {
      fs.unlinkSync(link);
      fs.symlinkSync(join(parent, 'data'), link, 'junction');
    });
  });

  it.each<[string, (real: FileSystem, create: FileSystem['create']) => FileSystem]>([
    ['copy', (real, create) => ({ ...real, create })],
    ['heir', (real, create) => Object.assign(Object.create(real) as FileSystem, { create })],
    [
      'proxy',
      (real, create) =>
        new Proxy(real, { get: (_, name) => (name === 'create' ? create : forwarding(real, name)) }),
    ],
  ])(
    'gives a %s of the real file system its paths as given, and fails after a change of the working directory',
    async (_, wrap) => {
      const real = nodeFileSystem();
      const created: string[] = [];
      const fileSystem = wrap(real, (path, options) => {
        created.push(path);
        return real.create(path, options);
      });
      fs.mkdirSync(join(aside, 'data'), { recursive: true });
      process.chdir(root);
      const store = await open('data', {}, { fileSystem });
      await store.put('key', 'value');
      expect(new Set(created.map((path) => dirname(path)))).toEqual(new Set(['data']));
      process.chdir(aside);
      await expect(store.close()).rejects.toMatchObject(lost);
      expect(fs.readdirSync(join(aside, 'data'))).toEqual([]);
      expect(await valueIn(data)).toBe('value');
    },
  );

  it('works on a file system without pinDirectory', async () => {
    const store = await open(data, {}, { fileSystem: { ...nodeFileSystem(), pinDirectory: undefined } });
    await store.put('key', 'value');
    await store.close();
    expect(await valueIn(data)).toBe('value');
  });
});

describe('the directory of a LevelDB database', () => {
  const refusal = {
    code: 'corrupt',
    message: expect.stringContaining('holds a LevelDB or RocksDB database'),
  };
  const levelDb = ['CURRENT', 'MANIFEST-000002', '000003.log', 'LOG'];

  function addFiles(names: readonly string[]): void {
    fs.mkdirSync(data, { recursive: true });
    for (const name of names) fs.writeFileSync(join(data, name), '');
  }

  it.each([
    ['with LOCK', [...levelDb, 'LOCK']],
    ['without LOCK', levelDb],
    ['that has only tables left', ['000005.ldb']],
    ['of RocksDB', ['CURRENT', 'IDENTITY', 'LOCK', 'MANIFEST-000005', 'OPTIONS-000007', '000009.sst']],
  ])('%s is refused untouched', async (_, names) => {
    addFiles(names);
    fs.utimesSync(data, 1000, 1000);
    await expect(open(data)).rejects.toMatchObject(refusal);
    expect(fs.readdirSync(data).sort()).toEqual([...names].sort());
    expect(fs.statSync(data).mtimeMs).toBe(1_000_000);
  });

  it('is refused on a file system in memory too', async () => {
    const fileSystem = createMemoryFileSystem();
    await fileSystem.makeDirectory('/db');
    await (await fileSystem.create('/db/MANIFEST-000002')).close();
    await expect(open('/db', {}, { fileSystem })).rejects.toMatchObject(refusal);
  });

  it('opens if it already holds a store', async () => {
    await (await storeWith(data, 'value')).close();
    addFiles(levelDb);
    expect(await valueIn(data)).toBe('value');
  });

  it('is not assumed because of other files with similar names', async () => {
    addFiles(['CURRENT', 'LOG', '20270101.log', 'MANIFEST.in']);
    expect(await valueIn(data)).toBeUndefined();
  });
});
