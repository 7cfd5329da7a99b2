import { join } from 'node:path';

import { expect } from '@jest/globals';
import { open } from '@kv/storage';

import { range } from './in-flight.js';
import type { Released } from './released.js';
import type { Stage } from './stage.js';

/** The release writes a checkpoint and a log, and today's code reads both. */
export async function expectEmbeddedStoreToOpen(stage: Stage, released: Released): Promise<void> {
  const directory = join(await stage.directory(), 'store');
  const before = await released.storage.open(directory, { valueEncoding: 'json' });
  for (const index of range(1_000)) void before.put(`key${index}`, { index });
  await before.snapshot();
  await before.delete('key0');
  await before.put('last', { index: -1 }, { ttlMs: 3_600_000 });
  await before.close();
  const after = await open(directory, { valueEncoding: 'json' });
  expect([...after.keys()]).toHaveLength(1_000);
  expect(after.get('key999')).toEqual({ index: 999 });
  expect(after.get('key0')).toBeUndefined();
  expect(after.get('last')).toEqual({ index: -1 });
  await after.close();
}
