import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { expect, it } from '@jest/globals';

import { systemIo } from '../system-io.js';
import { isDestination, withDestination } from './open-destination.js';

const io = systemIo(new AbortController().signal);
const placeOf = (name: string) =>
  withDestination({ name, io }, (destination) => Promise.resolve(destination.name));

it.each([
  's3:backups',
  'S3:/backups',
  's3//backups',
  ' s3://backups',
  '"s3://backups"',
  "'/backups'",
  'arn:aws:s3:::backups',
])('refuses %j, and says how to reach a directory of that name', async (name) => {
  expect(await isDestination(name)).toBe(true);
  await expect(placeOf(name)).rejects.toThrow(JSON.stringify(`./${name}`));
  expect(await placeOf(`./${name}`)).toBe(resolve(name));
});

it.each(['s3', 's3/backups', 'C:\\backups', 'backup-14:03', "Ann's"])(
  'takes %j for a directory',
  async (name) => {
    expect(await placeOf(name)).toBe(resolve(name));
  },
);

it('lists the sizes of the files with a prefix, and leaves out a file that is gone', async () => {
  const name = await mkdtemp(join(tmpdir(), 'kv-listing-'));
  try {
    await writeFile(join(name, 'a1'), 'one');
    await writeFile(join(name, 'b1'), 'other');
    await symlink('gone', join(name, 'a2'));
    const listing = await withDestination({ name, io }, (destination) => destination.list('a'));
    expect([...listing]).toEqual([['a1', 3]]);
  } finally {
    await rm(name, { recursive: true });
  }
});

it.each([
  [new Error('ENOSPC: no space left on device'), /ENOSPC.* is full: enlarge it/],
  [Object.assign(new Error('Unknown system error'), { errno: -constants.errno.EDQUOT }), /is full/],
  [new Error('EACCES: permission denied'), /denied$/],
])('advises on making room only if the disk is full: %p', async (error, message) => {
  const failing = { ...io, createFile: () => Promise.reject(error) };
  const written = withDestination({ name: '.', io: failing }, (destination) =>
    destination.write('a', Buffer.of(1)),
  );
  await expect(written).rejects.toThrow(message);
});
