import { link, mkdtemp, readdir, readlink, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { removalPauseMs, removalStepBytes, removedAtOnceBytesMax } from '../limits.js';
import { GradualRemoval } from './gradual-removal.adapter.js';

let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kv-removal-'));
});

afterEach(() => rm(directory, { recursive: true }));

/** Bytes of each file of this process that has lost its name in the directory. */
async function namelessBytes(): Promise<number[]> {
  const sizes: number[] = [];
  for (const descriptor of await readdir('/proc/self/fd')) {
    const path = `/proc/self/fd/${descriptor}`;
    const target = await readlink(path).catch(() => '');
    if (!target.startsWith(directory) || !target.endsWith('(deleted)')) continue;
    const found = await stat(path).catch(() => undefined);
    if (found !== undefined) sizes.push(found.size);
  }
  return sizes;
}

const path = (name: string): string => join(directory, name);

describe('the removal of files', () => {
  it('takes the name of a long one at once, and the rest piece by piece', async () => {
    const seen = new Set<number>();
    const removal = new GradualRemoval(async () => {
      if (process.platform === 'linux') for (const size of await namelessBytes()) seen.add(size);
    });
    const bytes = removedAtOnceBytesMax + 2 * removalStepBytes;
    for (const name of ['a', 'b']) await writeFile(path(name), Buffer.alloc(bytes, 1));
    await removal.remove(path('a'));
    await removal.remove(path('b'));
    expect(await readdir(directory)).toEqual([]);
    if (process.platform !== 'linux') return;
    while ((await namelessBytes()).length > 0);
    expect([...seen]).toEqual([0, 1, 2].map((steps) => bytes - steps * removalStepBytes));
  });

  it('leaves the bytes alone that another name still shows', async () => {
    const bytes = removedAtOnceBytesMax + 2 * removalStepBytes;
    await writeFile(path('original'), Buffer.alloc(bytes, 1));
    await link(path('original'), path('backup'));
    await new GradualRemoval().remove(path('original'));
    expect(await readdir(directory)).toEqual(['backup']);
    await new Promise((resolve) => setTimeout(resolve, 3 * removalPauseMs));
    expect((await stat(path('backup'))).size).toBe(bytes);
  });

  it('takes a short one in one go', async () => {
    await writeFile(path('short'), Buffer.alloc(removedAtOnceBytesMax));
    await new GradualRemoval().remove(path('short'));
    expect(await readdir(directory)).toEqual([]);
    if (process.platform === 'linux') expect(await namelessBytes()).toEqual([]);
  });

  it('says what is wrong', async () => {
    const removal = new GradualRemoval();
    await expect(removal.remove(path('absent'))).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(removal.remove(directory)).rejects.toMatchObject({
      code: expect.stringMatching(/EISDIR|EPERM/),
    });
  });
});
