/** A release and today's code meet at the lock of one directory. */
import { spawnSync } from 'node:child_process';
import { readdir } from 'node:fs/promises';

import { describe, expect, it, jest } from '@jest/globals';
import { open } from '@kv/storage';

import * as releases from './released.js';
import { createStage } from './stage.js';

// The first run builds the release.
jest.setTimeout(600_000);

(releases.isInHistory(releases.firstRelease) ? describe : describe.skip).each([
  ['0.1', releases.firstRelease],
  ['0.2', releases.secondRelease],
  ['0.3', releases.thirdRelease],
  ['0.4', releases.fourthRelease],
  ['0.5', releases.fifthRelease],
  ['0.6', releases.sixthRelease],
  ['0.7', releases.seventhRelease],
  ['0.8', releases.eighthRelease],
  ['0.9', releases.ninthRelease],
  ['0.10', releases.tenthRelease],
  ['0.11', releases.eleventhRelease],
  ['0.12', releases.twelfthRelease],
  ['0.13', releases.thirteenthRelease],
  ['0.14', releases.fourteenthRelease],
])('the directory lock, shared with release %s (needs the git history)', (_, commit) => {
  const stage = createStage({ isOnDisk: true });

  it("the release and today's code each refuse a directory that the other has open", async () => {
    const { storage } = await releases.loadReleased(commit);
    const directory = await stage.directory();
    const older = await storage.open(directory);
    await expect(open(directory)).rejects.toMatchObject({ code: 'unavailable' });
    await older.close();
    const newer = await open(directory);
    await expect(storage.open(directory)).rejects.toMatchObject({ code: 'unavailable' });
    await newer.close();
  });

  it("the release opens a killed process's directory, and today's code then removes the lock files", async () => {
    const { storage } = await releases.loadReleased(commit);
    const directory = await stage.directory();
    const program = `const store = await (await import('@kv/storage')).open(process.argv[1]);
      await store.put('key', 'value');
      process.kill(process.pid, 'SIGKILL');`;
    spawnSync(process.execPath, ['--input-type=module', '-e', program, directory], {
      cwd: import.meta.dirname,
    });
    const older = await storage.open(directory);
    expect(older.get('key')).toBe('value');
    await older.close();
    await (await open(directory)).close();
    expect((await readdir(directory)).filter((name) => name.startsWith('LOCK'))).toEqual([]);
  });
});
