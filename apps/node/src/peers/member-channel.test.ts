import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import { createHybridLogicalClock, zeroTimestamp } from '@kv/hlc';
import type { Replica } from '@kv/replication';
import { createManualClock, createManualTimers } from '@kv/testing';

import { Flusher } from './flusher.js';
import { createMemberChannel } from './member-channel.js';

interface Answers {
  answerAt(index: number): unknown;
}

const read = { keys: [Buffer.from('k')], at: zeroTimestamp, wantValues: true };
const write = { records: Buffer.from('record'), count: 1, wantPrevious: false, expected: undefined };
const alone = { deadlineAtMs: Infinity, isAlone: true };

function setUp(replica: object, isLocal = true) {
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const ports = {
    clock,
    timers,
    hlc: createHybridLogicalClock({}, { clock }),
    flusher: new Flusher({ timers }),
  };
  const told: [number, Answers, number][] = [];
  const receiver = {
    onAnswers: (from: number, answers: Answers, first: number) => told.push([from, answers, first]),
  };
  return {
    channel: createMemberChannel({ member: 2, isLocal }, replica as Replica, ports),
    told,
    receiver,
    timers,
  };
}

describe('a request for the local replica alone', () => {
  it('is answered from within the call if it is a read, and the replica has the answer at hand', () => {
    const { channel, told, receiver } = setUp({ readBatch: () => 'at hand' });
    channel.read({ ...read, ...alone }, receiver);
    expect(told).toEqual([[2, 'at hand', 0]]);
  });

  it('reaches the replica at once if it is a write, however many others wait for the disk', () => {
    const given: unknown[] = [];
    const { channel, receiver } = setUp({
      writeBatch: ({ records }: typeof write) => new Promise(() => given.push(records)),
    });
    for (let count = 0; count < 100; count += 1) channel.write({ ...write, ...alone }, receiver);
    expect(given).toEqual(Array(100).fill(write.records));
  });

  it.each([
    [
      new KvError('wrong-epoch', 'changed', { outcome: 'not-applied' }),
      { kind: 'refused', code: 'wrong-epoch' },
    ],
    [new KvError('internal', 'broken'), { kind: 'unreachable', sent: true }],
  ])('is answered once, after the call, if the replica throws %s', async (error, answer) => {
    const writeBatch = () => {
      throw error;
    };
    const { channel, told, receiver, timers } = setUp({ writeBatch });
    channel.write({ ...write, ...alone }, receiver);
    expect(told).toEqual([]);
    await timers.advanceAsync(1);
    expect(told.map(([, answers]) => answers.answerAt(0))).toMatchObject([answer]);
  });
});

it('gathers the lone requests for another member into one message', async () => {
  const batches: number[] = [];
  const { channel, receiver, timers } = setUp(
    { readBatch: ({ keys }: typeof read) => batches.push(keys.length) },
    false,
  );
  for (let count = 0; count < 3; count += 1) channel.read({ ...read, ...alone }, receiver);
  await timers.advanceAsync(1);
  expect(batches).toEqual([3]);
});
