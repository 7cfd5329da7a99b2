/** What a fence tells about an attempt (rules *Receipts*, *Tracing* and *Commit fences*). */
import { afterEach, expect, it, jest } from '@jest/globals';
import { plusMs } from '@kv/hlc';
import type { FenceResult, Update } from '@kv/replication';

import { change, cluster, grown, put, settled } from './changing-cluster.js';

afterEach(() => cluster.stop());

const key = Buffer.from('counter');
const increment = { kind: 'increment', by: 1n, ttlMs: 0 } as const;
const at = (id: string) => cluster.node(id).coordinator;

function attempt(number: number) {
  const lowerBound = at('a').submit.serverTime();
  const operationId = Buffer.alloc(16);
  operationId.writeUInt32BE(number, 12);
  return { key, lowerBound, upperBound: plusMs(lowerBound, 400), operationId };
}

type Attempt = ReturnType<typeof attempt>;
const send = (sent: Attempt, update: Update = increment) =>
  at('a').update({ ...sent, update, receiptId: sent.operationId });
const fence = (id: string, sent: Attempt) =>
  new Promise<FenceResult>((resolve, reject) => at(id).submit.fence(sent, {}, { resolve, reject }));
const sumOf = (result: FenceResult) =>
  result.outcome === 'applied' ? String(result.receipt.sum) : result.outcome;

it('every node tells the sum of an increment behind a touch and a delete, and clears one that never came', async () => {
  await grown('b', 'c', 'd');
  const [first, lost] = [attempt(1), attempt(2)];
  await send(first);
  await send(attempt(0), { kind: 'touch', ttlMs: 0 });
  await send(attempt(3), { kind: 'write', value: undefined, ttlMs: 0 });
  await send(attempt(4), { ...increment, by: 5n });
  for (const id of ['a', 'b', 'c', 'd'])
    expect([await fence(id, first), await fence(id, lost)].map(sumOf)).toEqual(['1', 'not-applied']);
  expect(at('d').counters()).toMatchObject({ appliedFences: 1, notAppliedFences: 1, unknownFences: 0 });
});

it('takes neither a touch nor a later attempt with the same id for the attempt', async () => {
  await grown('b', 'c');
  const earlier = attempt(1);
  const { after } = await send({ ...earlier, lowerBound: plusMs(earlier.lowerBound, 1) });
  expect(sumOf(await fence('b', { ...earlier, upperBound: plusMs(earlier.lowerBound, 1) }))).toBe(
    'not-applied',
  );
  const zeros = { ...attempt(0), lowerBound: after!.version.timestamp };
  await send(zeros, { kind: 'touch', ttlMs: 0 });
  expect(await fence('b', zeros)).toMatchObject({ reason: expect.stringContaining('no operation id') });
});

const touch = { kind: 'touch', ttlMs: 60_000 } as const;

it('tells the version of a touch behind an increment, and clears a touch that never came', async () => {
  await grown('b', 'c');
  await send(attempt(1));
  const [sent, lost] = [attempt(2), attempt(3)];
  const { after } = await send(sent, touch);
  await send(attempt(4));
  expect(await fence('b', sent)).toMatchObject({ receipt: { version: after!.version } });
  expect(await fence('b', lost)).toEqual({ outcome: 'not-applied' });
});

it('traces past a touch without an id', async () => {
  await grown('b', 'c');
  await send(attempt(1));
  const lost = attempt(2);
  await at('a').update({ key, update: touch });
  expect(await fence('b', lost)).toEqual({ outcome: 'not-applied' });
});

it.each([
  ['a plain write', () => put('b', key)],
  ['an update without an id', () => send(attempt(0))],
])('says why the outcome is unknown after %s', async (_, overwrite) => {
  await grown('b', 'c');
  const sent = attempt(1);
  await send(sent);
  await overwrite();
  expect(await fence('c', sent)).toEqual({
    outcome: 'unknown',
    reason: expect.stringContaining('a plain write'),
  });
});

it('traces two thousand increments of one key in a few passes', async () => {
  await grown('b', 'c');
  const attempts = Array.from({ length: 2_000 }, (_, index) => attempt(index + 1));
  const results = await Promise.all(attempts.map((each) => send(each)));
  const follow = jest.spyOn(at('b').receipts, 'follow');
  const traced = await Promise.all(attempts.map((each) => fence('b', each)));
  expect(traced.map(sumOf)).toEqual(results.map(({ after }) => Buffer.from(after!.value!).toString()));
  expect(follow.mock.calls.length).toBeLessThan(10);
});

it('clears no attempt from before a recovery, which may have lost it', async () => {
  await grown('b', 'c');
  const sent = attempt(1);
  for (const id of ['a', 'b']) await cluster.node(id).stop();
  await change('c', { recover: true, remove: ['a', 'b'] });
  await settled(['c'], 1);
  expect(await fence('c', sent)).toEqual({ outcome: 'unknown', reason: expect.stringContaining('recovery') });
});
