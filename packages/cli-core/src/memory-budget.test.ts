/** An import into a node that evicts, which is modelled by its memory alone. */
import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { importRecords } from './import-records.js';
import type { StoredRecord } from './ports.js';
import { memoryBytesOf } from './record-memory.js';

const memoryBytesMax = 1_000_000;

interface Scene {
  /** The size of the input, as a share of the memory limit. */
  readonly inputShare: number;
  /** The share of the limit that keys take which may not be evicted. */
  readonly pinnedShare?: number;
  /** The imported keys may not be evicted either. */
  readonly isInputPinned?: boolean;
  /** The time from one round of purging to the next. */
  readonly purgeMs?: number;
  readonly hasEviction?: boolean;
}

async function importInto({ inputShare, pinnedShare = 0, purgeMs = 10_000, ...scene }: Scene) {
  const { isInputPinned = false, hasEviction = true } = scene;
  const counts = { imported: 0, failed: 0, skipped: 0 };
  let pinnedBytes = pinnedShare * memoryBytesMax;
  let memoryBytes = pinnedBytes;
  let [nowMs, purgedAtMs, peakBytes, questions] = [0, 0, 0, 0];
  const client = {
    getEntry: () => Promise.resolve(undefined),
    put(key: Buffer, value: Buffer) {
      const reason = isInputPinned ? 'eviction-exhausted' : 'eviction-behind';
      if (memoryBytes >= memoryBytesMax)
        return Promise.reject(new KvError('memory-full', 'full', { reason }));
      const bytes = memoryBytesOf({ key, value, expiresAtMs: undefined });
      memoryBytes += bytes;
      if (isInputPinned) pinnedBytes += bytes;
      peakBytes = Math.max(peakBytes, memoryBytes);
      return Promise.resolve();
    },
    describe: () => Promise.resolve({ members: [{ id: 'a', number: 1, address: 'a:1' }], partitions: [] }),
    status() {
      questions += 1;
      const eviction = hasEviction ? { pinnedBytes } : undefined;
      return Promise.resolve({ id: 'a', memoryBytes, memoryBytesMax, eviction });
    },
  };
  // Time passes only in a sleep that nothing has ended by the next turn of the event loop.
  const sleep = async (delayMs: number, signal: AbortSignal): Promise<void> => {
    await new Promise(setImmediate);
    signal.throwIfAborted();
    nowMs += delayMs;
    if (nowMs - purgedAtMs < purgeMs) return;
    purgedAtMs = nowMs;
    memoryBytes = Math.min(memoryBytes, Math.max(pinnedBytes, 0.7 * memoryBytesMax));
  };
  const recordOf = (line: number): StoredRecord => ({
    key: Buffer.from(`key:${line}`),
    value: Buffer.alloc(1_000),
    expiresAtMs: undefined,
  });
  const lines = Math.floor((inputShare * memoryBytesMax) / memoryBytesOf(recordOf(0)));
  await importRecords<number>(
    async (store) => {
      for (let line = 0; line < lines; line += 1) await store(recordOf(line), line);
    },
    counts,
    {
      client: client as never,
      io: { nowMs: () => nowMs, sleep },
      signal: new AbortController().signal,
      concurrency: 512,
      deadlineMs: 60_000,
      timeoutMs: 5_000,
      consistency: 'quorum',
      locks: undefined,
      nameOf: String,
      onHeld: () => Promise.resolve(),
      onFailed: () => Promise.resolve(),
    },
  );
  return { failed: counts.failed, peakShare: peakBytes / memoryBytesMax, waitedMs: nowMs, questions };
}

it.each([
  [0, 0.91],
  [0.85, 0.96],
])(
  'leaves other clients room while it waits for eviction, if %d of the memory is pinned',
  async (pinnedShare, peakShareMax) => {
    const { failed, peakShare } = await importInto({ inputShare: 3, pinnedShare });
    expect(failed).toBe(0);
    expect(peakShare).toBeLessThan(peakShareMax);
  },
);

it.each<[string, Scene]>([
  ['fits into the cache', { inputShare: 0.7 }],
  ['fills the memory with keys that may not be evicted', { inputShare: 0.99, isInputPinned: true }],
  ['goes to a node without eviction', { inputShare: 0.99, hasEviction: false }],
])('never waits if the input %s', async (_, scene) => {
  expect(await importInto(scene)).toMatchObject({ failed: 0, waitedMs: 0 });
});

it.each<[string, Scene, number]>([
  ['never before a small input', { inputShare: 0.03 }, 0],
  ['only once if it does not evict', { inputShare: 0.9, hasEviction: false }, 1],
])('asks a node for its memory %s', async (_, scene, questions) => {
  expect(await importInto(scene)).toMatchObject({ questions });
});

it('reports the records that do not fit at once if nothing can be evicted', async () => {
  const { failed, waitedMs } = await importInto({ inputShare: 1.2, isInputPinned: true });
  expect(failed).toBeGreaterThan(100);
  expect(waitedMs).toBe(0);
});

it('uses the rest of the memory after one wait of 30 s if purging is blocked', async () => {
  const { failed, waitedMs } = await importInto({ inputShare: 0.98, purgeMs: Infinity });
  expect(failed).toBe(0);
  expect(Math.floor(waitedMs / 1_000)).toBe(30);
});
