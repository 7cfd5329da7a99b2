import { appendFileSync, statSync } from 'node:fs';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { lockDirectory, type LockPorts } from './directory-lock.adapter.js';
import type { OpenLocked } from './kernel-lock.adapter.js';

let directory = '';
const held = new Set<string>();

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kv-lock-'));
});
afterEach(() => rm(directory, { recursive: true }));

const failure = (code: string): Error => Object.assign(new Error(code), { code });
const refused = (): Promise<string> => Promise.reject(failure('EPERM'));
const ps = (): Promise<string> => Promise.resolve('Monday');

const openLocked: OpenLocked = (path, { create }) => {
  if (create) appendFileSync(path, '');
  statSync(path);
  if (held.has(path)) throw failure('EAGAIN');
  held.add(path);
  return () => void held.delete(path);
};

const lockOn = (platform: string, ports: Partial<LockPorts> = {}) =>
  lockDirectory(directory, { platform, readProc: refused, ps: refused, openLocked: undefined, ...ports });

/** Writes the lock of a live process, as release 0.5 does. */
const plant = (owner: object): Promise<void> =>
  writeFile(join(directory, 'LOCK'), JSON.stringify({ pid: process.ppid, token: 'ab', ...owner }));

const doubt = /may be in use by .*: remove .*LOCK if/;

describe.each(['darwin', 'win32'])('the lock on %s without ps', (platform) => {
  it('is free once the kernel has freed it, though the process id lives on', async () => {
    await lockOn(platform, { openLocked });
    await expect(lockOn(platform, { openLocked })).rejects.toThrow('already open in this process');
    held.clear();
    await (await lockOn(platform, { openLocked })).release();
    expect(await readdir(directory)).toEqual([]);
    expect(held.size).toBe(0);
  });

  it('does not trust a file system that ignores kernel locks', async () => {
    await lockOn(platform, { openLocked });
    await expect(lockOn(platform, { openLocked: () => () => undefined })).rejects.toThrow(doubt);
  });

  it('stays with an older release until its process is gone', async () => {
    await plant({ startedAt: '' });
    await expect(lockOn(platform, { openLocked })).rejects.toThrow(doubt);
    await plant({ startedAt: '', pid: 2 ** 22 + 1 });
    await (await lockOn(platform, { openLocked })).release();
  });
});

it.each([
  ['owner', refused, ps],
  ['contender', ps, refused],
])('the lock is refused with advice if the %s cannot run ps', async (_, first, second) => {
  await lockOn('darwin', { ps: first });
  await expect(lockOn('darwin', { ps: second })).rejects.toThrow(doubt);
});

describe('the lock on Linux', () => {
  const hiding = (hidden: RegExp, code: string): Partial<LockPorts> => ({
    readProc: (path) =>
      hidden.test(path)
        ? Promise.reject(failure(code))
        : Promise.resolve(path.endsWith('boot_id') ? 'boot\n' : `1 (node) S${' 7'.repeat(20)}`),
  });

  it.each([
    [/proc/, 'ENOENT', doubt],
    [/stat/, 'EACCES', doubt],
    [/task/, 'EIO', doubt],
    [/boot_id/, 'ENOENT', /is in use by process/],
    [/stat/, 'EMFILE', /EMFILE/],
  ])('stays with its owner if reading %p fails with %s', async (hidden, code, message) => {
    await plant({ startedAt: 'boot 7', thread: { id: 1, startedAt: 'boot 7' } });
    await expect(lockOn('linux', hiding(hidden, code))).rejects.toThrow(message);
  });

  it('is free after a reboot, though a hidden process has the same id', async () => {
    await plant({ startedAt: 'earlier 7' });
    await expect(lockOn('linux', hiding(/stat/, 'ENOENT'))).resolves.toBeDefined();
  });
});
