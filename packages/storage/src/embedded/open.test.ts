import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';

import { open } from './open.js';

const run = promisify(execFile);

describe('a store in an application', () => {
  let directory: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kv-open-'));
  });

  afterEach(async () => {
    jest.useRealTimers();
    await rm(directory, { recursive: true });
  });

  it.each(['always', 'interval', 'os'] as const)(
    'works under fake timers, and follows a fake date (%s)',
    async (durability) => {
      const store = await open(directory, { durability });
      jest.useFakeTimers();
      await store.put('a', '1', { ttlMs: 60_000 });
      for (let index = 0; index < 2_000; index += 1) void store.put(`key ${index}`, '');
      const met = [];
      for await (const key of store.keys()) met.push(key);
      expect(met).toHaveLength(2_001);
      jest.advanceTimersByTime(60_000);
      expect(store.get('a')).toBeUndefined();
      await store.snapshot();
      await store.close();
      await (await open(directory)).close();
    },
  );

  it.each(['refusal', 'failed log'])(
    'that ignores its writes gets one unhandled rejection for each (%s)',
    async (failure) => {
      const program = fileURLToPath(new URL('../../test/unawaited-writes.mjs', import.meta.url));
      const ended = await run(process.execPath, [program, join(directory, 'data'), failure], {
        timeout: 30_000,
      });
      expect(ended.stdout).toBe('12');
    },
  );

  it.each(['always', 'interval', 'os'])(
    'that forgets to close it ends all the same (%s)',
    async (durability) => {
      const program = fileURLToPath(new URL('../../test/forgotten-store.mjs', import.meta.url));
      const ended = await run(process.execPath, [program, directory, durability], { timeout: 30_000 });
      expect(ended.stdout).toBe('true');
      const store = await open(directory);
      expect(store.get('a')).toBe('1');
      await store.close();
    },
  );

  it('stays alive until the time-out of an update whose function hangs, and no longer than other updates take', async () => {
    const program = fileURLToPath(new URL('../../test/updating-store.mjs', import.meta.url));
    expect((await run(process.execPath, [program], { timeout: 30_000 })).stdout).toBe('timeout');
  }, 40_000);

  it('stays alive while it waits for a watch, but not for a forgotten one, nor after unref', async () => {
    const program = fileURLToPath(new URL('../../test/watching-store.mjs', import.meta.url));
    expect((await run(process.execPath, [program], { timeout: 30_000 })).stdout).toBe('waited');
  }, 40_000);
});
