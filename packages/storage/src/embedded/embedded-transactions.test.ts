/** What only the embedded store promises of commits. */
import { describe, expect, it } from '@jest/globals';
import { createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import { newestLog } from '../../test/files-harness.js';
import { open } from './open.js';
import type { KvStore } from './store.js';

const openOn = (fileSystem: MemoryFileSystem) => open('/store', { snapshotIntervalMs: 0 }, { fileSystem });

async function contentsOf(fileSystem: MemoryFileSystem): Promise<string> {
  const store = await openOn(fileSystem);
  const contents = [...store.entries()].join(' ');
  await store.close();
  return contents;
}

const [before, after] = ['from,job', 'count,1 to,job'];

function move(store: KvStore) {
  return store.commit({
    checks: [{ key: 'to', ifAbsent: true }],
    writes: [
      { type: 'delete', key: 'from' },
      { type: 'put', key: 'to', value: 'job' },
      { type: 'put', key: 'count', value: '1' },
    ],
  });
}

describe('a commit of the embedded store', () => {
  it('is whole or absent after a crash at any file operation, and whole once it has resolved', async () => {
    const crashes: MemoryFileSystem[] = [];
    const fileSystem = createMemoryFileSystem({ afterOperation: (_, now) => void crashes.push(now.crash()) });
    const store = await openOn(fileSystem);
    await store.put('from', 'job');
    crashes.length = 0;
    await move(store);
    expect(await contentsOf(fileSystem.crash())).toBe(after);
    expect(new Set(await Promise.all(crashes.map(contentsOf)))).toEqual(new Set([before, after]));
    await store.close();
  });

  it('is absent if only a part of it has reached the log', async () => {
    const fileSystem = createMemoryFileSystem();
    const store = await openOn(fileSystem);
    await store.put('from', 'job');
    const path = newestLog(fileSystem);
    const earlier = fileSystem.crash();
    await move(store);
    const log = Buffer.from(fileSystem.contents(path));
    for (let end = log.lastIndexOf('from'); end <= log.lastIndexOf('count'); end += 8) {
      const torn = earlier.crash();
      torn.replace(path, log.subarray(0, end));
      expect(await contentsOf(torn)).toBe(before);
    }
    await store.close();
  });

  it('reports a failed check only once a crash cannot take back its cause', async () => {
    const fileSystem = createMemoryFileSystem();
    const store = await openOn(fileSystem);
    void store.put('to', 'taken');
    expect(await move(store)).toEqual({ applied: false, failedKeys: ['to'] });
    expect(await contentsOf(fileSystem.crash())).toBe('to,taken');
    await store.close();
  });
});
