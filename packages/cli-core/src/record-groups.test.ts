/** An import whose client takes groups. */
import { setImmediate } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { importRecords, type ImportPorts } from './import-records.js';
import type { LockSurvey } from './lock-survey.js';
import type { RecordLine, StoredRecord } from './ports.js';

const startMs = 1_800_000_000_000;
const recordOf = (key: string, more: Partial<RecordLine> = {}): RecordLine => ({
  key: Buffer.from(key),
  value: Buffer.from('v'),
  expiresAtMs: undefined,
  ...more,
});

const describeNoMembers = () => Promise.resolve({ members: [], partitions: [] });

/** Imports into a client that stores no key named `bad`, and whose groups use up their time over it. */
async function importAll(records: readonly RecordLine[], options: Partial<ImportPorts<number>> = {}) {
  const calls: string[] = [];
  const failures: string[] = [];
  const counts = { imported: 0, failed: 0, skipped: 0 };
  let nowMs = startMs;
  const alone = (key: Buffer) => {
    calls.push(`alone ${key.toString()}`);
    if (key.toString() !== 'bad') return Promise.resolve({ applied: true });
    return Promise.reject(new KvError('unavailable', 'no quorum'));
  };
  const putInGroups = (group: readonly StoredRecord[], { timeoutMs }: { timeoutMs: number }) => {
    const keys = group.map(({ key }) => key.toString());
    calls.push(`group ${keys.join()}`);
    if (keys.includes('bad')) nowMs += timeoutMs;
    return Promise.resolve(keys.map((key) => key !== 'bad'));
  };
  const client = {
    put: alone,
    delete: alone,
    getEntry: () => Promise.resolve(undefined),
    describe: describeNoMembers,
  };
  const read = async (store: (record: RecordLine, place: number) => Promise<void> | undefined) => {
    for (const [index, record] of records.entries()) {
      const storing = store(record, index + 1);
      if (storing !== undefined) await storing;
    }
  };
  await importRecords<number>(read, counts, {
    client: { ...client, [Symbol.for('kv.putInGroups')]: putInGroups } as never,
    io: { nowMs: () => nowMs, sleep: (delayMs) => Promise.resolve(void (nowMs += delayMs)) },
    signal: new AbortController().signal,
    concurrency: 1_024,
    deadlineMs: 4_000,
    timeoutMs: 5_000,
    consistency: 'quorum',
    locks: { mayBeLock: (key: Buffer) => key.toString() === 'job' } as unknown as LockSurvey,
    nameOf: String,
    onHeld: () => Promise.resolve(),
    onFailed: (error, line) => Promise.resolve(void failures.push(`${line}: ${(error as Error).message}`)),
    ...options,
  });
  return { calls, counts, failures, elapsedMs: nowMs - startMs };
}

describe('an import in groups', () => {
  it('leaves out of its groups every record that needs more than a small put', async () => {
    const { calls, counts } = await importAll([
      recordOf('a'),
      recordOf('job'),
      recordOf('deleted', { value: undefined }),
      recordOf('large', { value: Buffer.alloc(5_000) }),
      recordOf('expired', { expiresAtMs: startMs }),
      recordOf('lock', { value: Buffer.from(`"lock:${'a'.repeat(32)}"`), expiresAtMs: startMs + 1_000 }),
      recordOf('b', { expiresAtMs: startMs + 1_000 }),
    ]);
    expect(calls.sort()).toEqual(['alone job', 'alone large', 'group a,b']);
    expect(counts).toEqual({ imported: 5, failed: 0, skipped: 2 });
  });

  it('skips a record that has expired since its group began', async () => {
    let nowMs = startMs;
    const io = { nowMs: () => (nowMs += 1), sleep: () => Promise.resolve() };
    const records = [recordOf('a'), recordOf('expired', { expiresAtMs: startMs + 2 })];
    const { calls, counts } = await importAll(records, { io });
    expect([calls, counts.skipped]).toEqual([['group a'], 1]);
  });

  it('sends a later line of a key only after the group with the earlier one', async () => {
    const { calls } = await importAll(['a', 'b', 'a', 'c'].map((key) => recordOf(key)));
    expect(calls).toEqual(['group a,b', 'group a', 'group c']);
  });

  it('keeps to its concurrency', async () => {
    const records = ['a', 'b', 'c'].map((key) => recordOf(key));
    expect((await importAll(records, { concurrency: 2 })).calls).toEqual(['group a,b', 'group c']);
  });

  it.each([
    ['half its concurrency at a cluster that answers quickly', 1, 512],
    ['its whole concurrency at a distant cluster', 50, 1_024],
  ])('uses %s', async (_, latencyMs, expected) => {
    let [nowMs, inFlight, stored, laterInFlightMax] = [startMs, 0, 0, 0];
    const putInGroups = async (group: readonly StoredRecord[]) => {
      const answeredAtMs = nowMs + latencyMs;
      inFlight += group.length;
      if (stored >= 1_024) laterInFlightMax = Math.max(laterInFlightMax, inFlight);
      await setImmediate();
      nowMs = Math.max(nowMs, answeredAtMs);
      inFlight -= group.length;
      stored += group.length;
      return group.map(() => true);
    };
    const records = Array.from({ length: 4_096 }, (_, index) => recordOf(`k${index}`));
    await importAll(records, {
      client: { [Symbol.for('kv.putInGroups')]: putInGroups, describe: describeNoMembers } as never,
      io: { nowMs: () => nowMs, sleep: () => Promise.resolve() },
    });
    expect(laterInFlightMax).toBe(expected);
  });

  it('retries a record alone that its group has not stored, and reports it within the deadline', async () => {
    const { calls, counts, failures, elapsedMs } = await importAll([recordOf('a'), recordOf('bad')]);
    expect(calls.slice(0, 3)).toEqual(['group a,bad', 'alone bad', 'alone bad']);
    expect([counts, failures]).toEqual([{ imported: 1, failed: 1, skipped: 0 }, ['2: no quorum']]);
    expect(elapsedMs).toBeLessThanOrEqual(4_000);
  });

  it.each([{ ifAbsent: true }, { consistency: 'linearizable' }, { consistency: 'one' }] as const)(
    'sends no group with %j',
    async (options) => {
      expect((await importAll([recordOf('a')], options)).calls).toEqual(['alone a']);
    },
  );
});
