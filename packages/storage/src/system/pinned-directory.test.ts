import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import type { PinnedDirectory } from '../ports.js';
import { nodeFileSystem } from './node-file-system.adapter.js';

describe('pinDirectory of the real file system', () => {
  const onLinux = process.platform === 'linux' ? it : it.skip;
  let root = '';
  let directory = '';
  let pinned: PinnedDirectory;

  beforeEach(async () => {
    root = fs.realpathSync.native(fs.mkdtempSync(join(tmpdir(), 'kv-pinned-')));
    directory = join(root, 'data');
    fs.mkdirSync(directory);
    fs.symlinkSync(directory, join(root, 'link'), 'junction');
    pinned = await nodeFileSystem().pinDirectory!(directory);
  });

  afterEach(() => {
    pinned.release();
    fs.rmSync(root, { recursive: true });
  });

  it('is given a real path without symbolic links', async () => {
    expect(await nodeFileSystem().realPath!(join(root, 'link'))).toBe(directory);
  });

  it('reports a directory as in place after its files, times and permissions have changed', async () => {
    fs.writeFileSync(join(directory, 'file'), '');
    fs.utimesSync(directory, 1, 1);
    fs.chmodSync(directory, 0o700);
    expect(await pinned.state()).toBe('in-place');
  });

  onLinux('reports a moved directory as displaced, until it is moved back', async () => {
    fs.renameSync(directory, join(root, 'aside'));
    expect(await pinned.state()).toBe('displaced');
    fs.renameSync(join(root, 'aside'), directory);
    expect(await pinned.state()).toBe('in-place');
  });

  it('reports a deleted directory as removed, and as displaced once another has its path', async () => {
    fs.rmdirSync(directory);
    expect(await pinned.state()).toBe('removed');
    fs.mkdirSync(directory);
    expect(await pinned.state()).toBe('displaced');
  });

  it('reports a directory that it could not find as in place', async () => {
    const unknown = await nodeFileSystem().pinDirectory!(join(root, 'none'));
    fs.mkdirSync(join(root, 'none'));
    expect(await unknown.state()).toBe('in-place');
  });

  onLinux('holds one descriptor until it is released', () => {
    const held = (): string[] =>
      fs
        .readdirSync('/proc/self/fd')
        .map((name) => `/proc/self/fd/${name}`)
        .filter((path) => fs.existsSync(path) && fs.readlinkSync(path) === directory);
    expect(held()).toHaveLength(1);
    pinned.release();
    expect(held()).toEqual([]);
  });
});
