import { once } from 'node:events';
import {
  chmod,
  lstat,
  mkdtemp,
  open,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { systemIo } from '../src/index.js';

const isUnix = process.platform !== 'win32';
const itOnUnix = isUnix ? it : it.skip;

describe('a file that is exported to', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kv-cli-'));
  });
  afterEach(() => rm(directory, { recursive: true }));

  async function write(name: string, text: string) {
    const file = await systemIo(new AbortController().signal).createFile(join(directory, name));
    file.stream.end(text);
    await once(file.stream, 'close');
    return file;
  }

  itOnUnix.each(['there', 'not there yet'])(
    'may be a symbolic link, which stays: its target is %s (needs symbolic links)',
    async (target) => {
      await writeFile(join(directory, 'there'), 'old');
      await symlink(target, join(directory, 'middle'));
      await symlink(join(directory, 'middle'), join(directory, 'link'));
      await (await write('link', 'new')).commit();
      expect(await readFile(join(directory, target), 'utf8')).toBe('new');
      expect((await lstat(join(directory, 'link'))).isSymbolicLink()).toBe(true);
    },
  );

  it('is replaced although another program has it open for a moment', async () => {
    const scanner = await open(join(directory, 'held'), 'w');
    const file = await write('held', 'new');
    await Promise.all([file.commit(), delay(50).then(() => scanner.close())]);
    expect(await readFile(join(directory, 'held'), 'utf8')).toBe('new');
  });

  it('keeps who may read it, and its contents until the new ones are complete', async () => {
    await writeFile(join(directory, 'secret'), 'old');
    await chmod(join(directory, 'secret'), 0o600);
    const file = await write('secret', 'new');
    expect(await readFile(join(directory, 'secret'), 'utf8')).toBe('old');
    await file.commit();
    if (isUnix) expect((await stat(join(directory, 'secret'))).mode & 0o777).toBe(0o600);
    await (await write('secret', 'half')).discard();
    expect(await readFile(join(directory, 'secret'), 'utf8')).toBe('new');
    expect(await readdir(directory)).toEqual(['secret']);
  });
});
