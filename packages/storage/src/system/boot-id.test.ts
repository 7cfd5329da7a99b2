import { expect, it } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';

import { openOn, storeDurably } from '../../test/engine-harness.js';
import { bootIdOf } from './boot-id.adapter.js';

const id = '0A1B2C3D-0000-4000-8000-0123456789AB';
const tells = (): string => `${id}\n`;
const fails = (): string => {
  throw new Error('not permitted');
};

it.each([
  ['linux', id, tells, fails],
  ['darwin', id, fails, tells],
  ['darwin', undefined, fails, fails],
  ['darwin', undefined, fails, () => 'unknown oid'],
  ['win32', undefined, tells, tells],
])('the boot id on %s is %s (case %#)', (platform, expected, read, run) => {
  expect(bootIdOf({ platform, read, run })).toBe(expected);
});

it('a replica without a boot id warns, and after a kill says why it is suspect', async () => {
  const disk = createMemoryFileSystem();
  const options = { damage: 'rebuild', durability: 'os' } as const;
  const { engine, logger } = await openOn(disk, options);
  expect(logger.messages('warn')).toEqual([expect.stringContaining('no boot id')]);
  await storeDurably(engine, { key: 'a', value: '1', order: 1 });
  const after = await openOn(disk.kill(), options);
  expect(after.engine.stats().recovery.damage).toEqual([expect.stringContaining('without a boot id')]);
});
