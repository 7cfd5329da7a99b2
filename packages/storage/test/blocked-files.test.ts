import { describe, expect, it } from '@jest/globals';
import {
  createFaultyFileSystem,
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  type Fault,
} from '@kv/testing';

import { open, retryingFileSystem } from '../src/index.js';
import { blockedFileMsMax } from '../src/limits.js';

/** Opens a store whose next write needs a new log file. */
async function setUp(platform = 'win32') {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const disk = createMemoryFileSystem();
  const faulty = createFaultyFileSystem(disk, []);
  const fatal: Error[] = [];
  const fileSystem = retryingFileSystem(faulty, { timers, platform });
  const outcome = async (work: Promise<unknown>): Promise<unknown> => {
    const ended = work.then(
      () => 'ok',
      (error: unknown) => (error as { code: string }).code,
    );
    await timers.advanceAsync(4 * blockedFileMsMax);
    return ended;
  };
  const earlier = await open('/data', {}, { fileSystem, clock });
  await earlier.put('earlier', '1');
  await earlier.close();
  const opening = open('/data', {}, { fileSystem, clock, timers, onFatal: (error) => fatal.push(error) });
  await outcome(opening);
  const keysAfterCrash = async (): Promise<string[]> => {
    const again = await open('/data', {}, { fileSystem: disk.crash(), clock });
    const keys = [...again.keys()];
    await again.close();
    return keys;
  };
  return { store: await opening, faulty, fatal, timers, outcome, keysAfterCrash };
}

describe.each<Fault>([
  { on: 'create', effect: 'EMFILE' },
  { on: 'openForRead', effect: 'ENFILE' },
  { on: 'list', effect: 'EMFILE' },
  { on: 'syncDirectory', effect: 'EMFILE' },
  { on: 'rename', effect: 'EPERM' },
  { on: 'rename', effect: 'EACCES' },
  { on: 'remove', effect: 'EBUSY' },
])('$effect at every $on', (fault) => {
  it.each([
    ['is not noticed if it is short', 10, ['ok']],
    ['loses nothing, and ends nothing, if it is long', Infinity, ['ok', 'unavailable']],
  ])(
    '%s',
    async (_, times, allowed) => {
      let nth = 1;
      for (; ; nth += 1) {
        const { store, faulty, fatal, outcome, keysAfterCrash } = await setUp();
        faulty.inject({ ...fault, nth, times });
        const acknowledged = ['earlier'];
        for (const key of ['a', 'b']) {
          const put = await outcome(store.put(key, '1'));
          if (put === 'ok') acknowledged.push(key);
          expect(allowed).toContain(put);
          expect(allowed).toContain(await outcome(store.snapshot()));
          expect(await keysAfterCrash()).toEqual(expect.arrayContaining(acknowledged));
        }
        faulty.heal();
        expect(await outcome(store.put('c', '1'))).toBe('ok');
        expect(await keysAfterCrash()).toEqual(['a', 'b', 'c', 'earlier']);
        expect(fatal).toEqual([]);
        if (faulty.fired === 0) break;
      }
      expect(nth).toBeGreaterThan(1);
    },
    60_000,
  );
});

describe('a store without descriptors', () => {
  const noDescriptors: Fault = { on: 'create', effect: 'EMFILE', times: Infinity };

  it('rejects a write with advice, and stores it later by itself', async () => {
    const { store, faulty, timers, outcome, keysAfterCrash } = await setUp('linux');
    faulty.inject(noDescriptors);
    const put = store.put('a', '1');
    await outcome(put);
    await expect(put).rejects.toMatchObject({
      outcome: 'unknown',
      message: expect.stringContaining('ulimit'),
    });
    faulty.heal();
    await timers.advanceAsync(2 * blockedFileMsMax);
    expect(await keysAfterCrash()).toContain('a');
  });

  it('closes with an error, and leaves no timer', async () => {
    const { store, faulty, timers, outcome } = await setUp();
    faulty.inject(noDescriptors);
    const written = store.put('a', '1').catch(() => 'failed');
    expect(await outcome(store.close())).toBe('unavailable');
    expect(await written).toBe('failed');
    expect(timers.pending).toBe(0);
  });

  it('recovers when its disk was full, too', async () => {
    const { store, faulty, timers, outcome } = await setUp();
    faulty.inject({ on: 'create', effect: 'ENOSPC' });
    faulty.inject(noDescriptors);
    expect(await outcome(store.put('a', '1'))).toBe('disk-full');
    faulty.heal();
    await timers.advanceAsync(2 * blockedFileMsMax);
    expect(await outcome(store.put('b', '1'))).toBe('ok');
  });
});

it.each<[Fault, string]>([
  [{ on: 'write', effect: 'EBUSY' }, 'win32'],
  [{ on: 'sync', effect: 'EPERM' }, 'win32'],
  [{ on: 'syncDirectory', effect: 'EBUSY' }, 'win32'],
  [{ on: 'rename', effect: 'EIO' }, 'win32'],
  [{ on: 'rename', effect: 'EPERM' }, 'linux'],
])('%j is fatal on %s', async (fault, platform) => {
  const { store, faulty, fatal, outcome } = await setUp(platform);
  faulty.inject(fault);
  expect(await outcome(store.put('a', '1'))).toBe('internal');
  expect(fatal).toHaveLength(1);
});
