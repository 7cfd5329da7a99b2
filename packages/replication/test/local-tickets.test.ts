import { describe, expect, it } from '@jest/globals';

import { type ReadAnswer, readAnswersOf, type ReplicaTicketResult } from '../src/index.js';
import { found, settle, setUp, told } from './model/batch-world.js';
import { bytes } from './model/cluster.js';
import { at, facts, recordAt, version } from './model/core-harness.js';

/** Issues a ticket at a member whose replica gives this answer. */
async function reserve(answer: ReadAnswer, bounds = {}) {
  const world = setUp();
  const caller = told<ReplicaTicketResult>();
  world.coordinator.submit.replicaReserve({ key: bytes('k'), ...bounds }, {}, caller);
  await settle();
  expect(world.reads.map(({ to }) => to)).toEqual([1]);
  world.reads[0]!.answer(readAnswersOf([answer]));
  await settle();
  expect(world.writes).toEqual([]);
  return { result: caller.results[0], error: caller.errors[0] };
}

const absent: ReadAnswer = { kind: 'absent', ...facts() };

describe('rule *Two-owner tickets*: the ticket of one owner', () => {
  it.each<[string, ReadAnswer, object]>([
    ['its record', found(recordAt(200)), {}],
    ['its promise', { ...absent, promise: version(200) }, {}],
    ['its purge floor', { kind: 'absent', ...facts({ purgeFloor: at(200) }) }, {}],
    ["the client's lower bound", absent, { lowerBound: at(200) }],
  ])('lies above %s', async (_what, answer, bounds) => {
    const { result } = await reserve(answer, bounds);
    expect(result!.version.timestamp).toBeGreaterThan(at(200));
  });

  it('names the member and the incarnations that it knows', async () => {
    const incarnations = [{ member: 3, incarnation: 3 }];
    const { result } = await reserve({ kind: 'absent', ...facts({ incarnations }) });
    expect(result).toMatchObject({ replica: { member: 1, incarnations }, isContended: undefined });
  });

  it('tells of a promise', async () => {
    const { result } = await reserve({ ...absent, promise: version(1) });
    expect(result!.isContended).toBe(true);
  });

  it('is refused by a suspect replica', async () => {
    const { error } = await reserve({ kind: 'refused', code: 'unavailable', ...facts() });
    expect(error).toMatchObject({ code: 'unavailable', outcome: 'not-applied' });
  });

  it("is refused if the record lies above the client's upper bound", async () => {
    const { error } = await reserve(found(recordAt(200)), { upperBound: at(100) });
    expect(error).toMatchObject({ outcome: 'not-applied' });
  });
});
