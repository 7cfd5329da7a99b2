import { execFile } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

const main = join(import.meta.dirname, '../dist/main.js');

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kv-bench-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const run = (...words: string[]) =>
  promisify(execFile)(process.execPath, [main, '--storage', ...words], { env: { TMPDIR: folder } });

describe('the storage benchmark', () => {
  it('prints every figure that docs/BENCHMARKS.md reports, and deletes its stores', async () => {
    const { stdout } = await run(
      '--keys',
      '300',
      '--large-keys',
      '600',
      '--rounds',
      '1',
      '--seconds',
      '0.05',
    );
    const rowsNamed = (name: string) => stdout.match(new RegExp(`^\\| ${name} +\\| +-?\\d`, 'gm'))?.length;

    for (const name of [
      'load',
      'overwrite',
      'get',
      'get, in groups',
      'bytes of memory beside a key and its value',
    ])
      expect([name, rowsNamed(name)]).toEqual([name, 3]);
    expect(rowsNamed('thousands of writes a second, by 256 writers')).toBe(1);
    expect(rowsNamed('millions of records a second')).toBe(2);
    expect([rowsNamed('while it grows'), rowsNamed('during a checkpoint')]).toEqual([1, 1]);
    expect(stdout).toContain('| bytes written to the disk for each byte that is overwritten |');
    expect(stdout).toMatch(/\| +kv \| classic-level \| +lmdb \| +map \| +kv ÷ classic-level \|/);
    expect(await readdir(folder)).toEqual([]);
  });

  it('measures the chosen systems of the chosen part in turns', async () => {
    const { stderr } = await run(
      '--only',
      'primitives',
      '--systems',
      'kv,map',
      '--keys',
      '200',
      '--rounds',
      '2',
    );
    expect(stderr).toBe('primitives: kv\nprimitives: map\nprimitives: map\nprimitives: kv\n');
  });

  it('answers a wrong option with one sentence', async () => {
    await expect(run('--only', 'everything')).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining('a list of primitives'),
    });
  });
});
