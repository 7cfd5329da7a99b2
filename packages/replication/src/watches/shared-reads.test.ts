import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';
import { type KeyName, nameOf } from '@kv/watch';

import type { GetResult } from '../coordinator/requests.js';
import { watchReadLateMs, watchRestMs } from '../limits.js';
import { SharedReads } from './shared-reads.js';

const [asked, other] = ['asked', 'other'].map((key) => nameOf(Buffer.from(key))) as [KeyName, KeyName];

/** A watch has asked for a key, and a notice of that key has arrived before the read begins. */
function noticeBeforeRead(get: () => Promise<GetResult>) {
  const timers = createManualTimers(createManualClock());
  const noted: KeyName[] = [];
  const reads = new SharedReads({ isBatched: false }, { get, note: (key) => noted.push(key), timers });
  const result = reads.read(asked).catch(() => undefined);
  reads.notice(asked);
  return { reads, noted, timers, result };
}

it.each([
  ['succeeds', () => Promise.resolve({ found: false } as GetResult)],
  ['fails', () => Promise.reject(new Error('no quorum'))],
])(
  'holds a notice that precedes the read of its key until the rest ends, if that read %s',
  async (_, get) => {
    const { reads, noted, timers, result } = noticeBeforeRead(get);
    reads.notice(other);
    timers.advance(0);
    await result;
    expect(noted).toEqual([other]);
    timers.advance(watchRestMs);
    expect(noted).toEqual([other, asked]);
  },
);

it('hands that notice on before a mark, even if the read never ends', () => {
  const { reads, noted, timers } = noticeBeforeRead(() => new Promise(() => undefined));
  timers.advance(watchRestMs);
  expect(noted).toEqual([]);
  reads.release();
  expect(noted).toEqual([asked]);
});

it('repeats a read whose requests were lost, and returns the result of the second', async () => {
  const missing = { found: false } as GetResult;
  const results = [new Promise<GetResult>(() => undefined), Promise.resolve(missing)];
  const { timers, result } = noticeBeforeRead(() => results.shift()!);
  timers.advance(watchReadLateMs - 1);
  expect(results).toHaveLength(1);
  timers.advance(1);
  expect(await result).toBe(missing);
});
