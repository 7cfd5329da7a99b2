import { expect, it } from '@jest/globals';
import { createMemoryFileSystem, type FileSystemShape } from '@kv/testing';

import { bytesOfParts } from '../src/files/parts.js';
import { open } from '../src/index.js';
import { checkpointUnsyncedBytesMax } from '../src/limits.js';

it('a checkpoint of several chunks is synced in steps, and opens whole', async () => {
  const inner = createMemoryFileSystem();
  const steps = [0];
  const fileSystem: FileSystemShape = {
    ...inner,
    create: async (path) => {
      const file = await inner.create(path);
      if (!path.includes('snapshot')) return file;
      return {
        ...file,
        writev: (parts, position) => {
          steps[0]! += bytesOfParts(parts);
          return file.writev(parts, position);
        },
        sync: () => {
          steps.unshift(0);
          return file.sync();
        },
      };
    },
  };
  const keys = Array.from({ length: 600 }, (_, index) => String(index));
  const valueOf = (key: string) => key.padEnd(100_000, key);
  const store = await open('/data', { durability: 'os' }, { fileSystem });
  for (const key of keys) await store.put(key, valueOf(key));
  await store.snapshot();
  await store.close();
  expect(steps.length).toBeGreaterThan(10);
  expect(Math.max(...steps)).toBeLessThan(1.1 * checkpointUnsyncedBytesMax);

  const again = await open('/data', {}, { fileSystem });
  expect(keys.filter((key) => again.get(key) !== valueOf(key))).toEqual([]);
  await again.close();
}, 120_000);
