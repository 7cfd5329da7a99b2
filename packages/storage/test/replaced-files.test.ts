/** A store on the real file system, whose files somebody else replaces or owns. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';

import { nodeFileSystem, open } from '../src/index.js';
import { filesIn, lost, storeWith, valueIn } from './real-directory.js';

const home = process.cwd();
let root = '';
let data = '';
let backup = '';
let manifest = '';

beforeEach(() => {
  root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'kv-replaced-')));
  data = join(root, 'my data');
  backup = join(root, 'backup');
  manifest = join(data, 'MANIFEST');
});

afterEach(() => {
  process.chdir(home);
  fs.rmSync(root, { recursive: true });
});

/** Replaces the files of `data` by those of `backup`, and returns them. */
function restore(): Record<string, string> {
  for (const name of fs.readdirSync(data)) fs.rmSync(join(data, name));
  fs.cpSync(backup, data, { recursive: true });
  return filesIn(data);
}

(process.platform === 'win32' ? describe.skip : describe)('a running store', () => {
  it('leaves a backup that was restored into its directory untouched when it closes', async () => {
    const store = await storeWith(data, 'backed up');
    await store.backup(backup);
    const restored = restore();
    await expect(store.close()).rejects.toMatchObject(lost);
    expect(filesIn(data)).toEqual(restored);
  });

  it('stops at a checkpoint after an earlier copy of its own files was restored', async () => {
    await (await storeWith(data, 'copied')).close();
    fs.cpSync(data, backup, { recursive: true });
    const store = await storeWith(data, 'later');
    const restored = restore();
    await expect(store.snapshot()).rejects.toMatchObject(lost);
    await expect(store.put('key', 'refused')).rejects.toMatchObject(lost);
    await store.close();
    expect(filesIn(data)).toEqual(restored);
  });

  it.each<[string, () => void]>([
    ['MANIFEST was deleted', () => fs.rmSync(manifest)],
    ['LOCK was deleted', () => fs.rmSync(join(data, 'LOCK'))],
    ['MANIFEST was touched', () => fs.utimesSync(manifest, 1, 1)],
  ])('goes on after its %s', async (_, change) => {
    const store = await storeWith(data, 'value');
    change();
    await store.snapshot();
    await store.close();
    expect(await valueIn(data)).toBe('value');
  });

  it('accepts the manifest that a failed write of its own has left', async () => {
    const real = nodeFileSystem();
    const fileSystem = { ...real };
    const store = await open(data, {}, { fileSystem });
    await store.put('key', 'value');
    const rename = jest.spyOn(fileSystem, 'rename').mockImplementation(async (from, to) => {
      await real.rename(from, to);
      if (to === manifest) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
    });
    await expect(store.snapshot()).rejects.toMatchObject({ code: 'disk-full' });
    rename.mockRestore();
    await store.close();
    expect(await valueIn(data)).toBe('value');
  });
});

describe('open', () => {
  it.each(['', '\uFEFF'])('reads and replaces a manifest with Windows line ends after %j', async (mark) => {
    await (await storeWith(data, 'before')).close();
    fs.writeFileSync(manifest, mark + fs.readFileSync(manifest, 'utf8').replaceAll('\n', '\r\n'));
    expect(await valueIn(data)).toBe('before');
    await (await storeWith(data, 'after')).close();
    expect(await valueIn(data)).toBe('after');
  });

  it("creates a store beside an application's own node.json", async () => {
    fs.writeFileSync(join(root, 'node.json'), '{}');
    expect(await valueIn(root)).toBeUndefined();
  });
});

const isLinuxRoot = process.platform === 'linux' && process.geteuid?.() === 0;

(isLinuxRoot ? describe : describe.skip)('the store of a service', () => {
  const uid = 65534;

  async function asService<Result>(task: () => Promise<Result>): Promise<Result> {
    process.seteuid!(uid);
    return task().finally(() => process.seteuid!(0));
  }

  beforeEach(() => {
    fs.chmodSync(root, 0o755);
    fs.mkdirSync(data);
    fs.chownSync(data, uid, uid);
  });

  it.each(['MANIFEST', 'log-0000000001.kv', '.'])(
    'names root as the owner of %s, and opens after the advised command',
    async (name) => {
      await asService(async () => (await storeWith(data, 'value')).close());
      fs.chownSync(join(data, name), 0, 0);
      const message = String(await asService(() => valueIn(data)).catch(String));
      expect(message).toContain(`${join(data, name)} is owned by root`);
      expect(message.includes('readOnly')).toBe(name === '.');
      execFileSync('sh', ['-c', message.split('`')[1]!]);
      expect(await asService(() => valueIn(data))).toBe('value');
    },
  );

  it('advises no chown if a parent is in the way', async () => {
    await expect(asService(() => open(backup))).rejects.toThrow(/owned by root.*runs as uid 65534$/);
  });

  it('goes on and frees its lock after it has lost access to the parents and to its manifest', async () => {
    process.chdir(data);
    const store = await open('.');
    fs.chownSync('LOCK', uid, uid);
    fs.chmodSync(root, 0o700);
    await asService(() => store.put('key', 'value').then(() => store.close()));
    expect(await valueIn(data)).toBe('value');
  });

  it('leaves a restored backup untouched that only root can read', async () => {
    const store = await asService(() => storeWith(data, 'value'));
    await store.backup(backup);
    const restored = restore();
    await expect(asService(() => store.close())).rejects.toMatchObject(lost);
    expect(filesIn(data)).toEqual(restored);
  });
});
