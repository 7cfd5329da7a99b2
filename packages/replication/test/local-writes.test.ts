import { describe, expect, it } from '@jest/globals';
import { readRecords } from '@kv/storage';

import {
  type PreviousValue,
  type ReplicaWriteRequest,
  type ReplicaWriteResult,
  sameAnswer,
  type WriteAnswer,
  writeAnswersOf,
} from '../src/index.js';
import { batchOperationsMax, deferredLaterMs } from '../src/limits.js';
import { bytes, createCluster, textOf } from './model/cluster.js';
import { at, facts, recordAt, version } from './model/core-harness.js';
import {
  all,
  keys,
  lastTo,
  settle,
  setUp,
  stored,
  told,
  type Told,
  type World,
} from './model/batch-world.js';

interface Asked {
  readonly caller: Told<ReplicaWriteResult>;
  abandon(): void;
}

const operationId = new Uint8Array(16).fill(7);

function requestOf(key: string, fields: Partial<ReplicaWriteRequest> = {}): ReplicaWriteRequest {
  const own = { key: bytes(key), value: bytes(`of ${key}`), version: version(10), operationId };
  return { ...own, wantPrevious: false, leads: false, secondReplica: 0, ...fields };
}

async function writeAll(
  { coordinator }: World,
  requests: readonly ReplicaWriteRequest[],
  timeoutMs?: number,
): Promise<Asked[]> {
  const asked = requests.map((request) => {
    const caller = told<ReplicaWriteResult>();
    const running = coordinator.submit.replicaWrite(request, { timeoutMs }, caller);
    return { caller, abandon: () => running.abandon() };
  });
  await settle();
  return asked;
}

const failuresOf = (asked: readonly Asked[]): unknown[] =>
  asked.flatMap(({ caller }) =>
    caller.errors.map((error) => {
      const { code, outcome } = error as { code?: string; outcome?: string };
      return [code, outcome];
    }),
  );

const resultOf = ({ caller }: Asked): ReplicaWriteResult => caller.results[0]!;

/** Answers the latest writes to the local replica, with one answer each. */
const answer = (world: World, ...answers: readonly WriteAnswer[]): void => {
  const sent = world.writes.filter(({ to }) => to === 1).slice(-answers.length);
  for (const [index, message] of sent.entries()) message.answer(writeAnswersOf([answers[index]]));
};

describe('writes of one replica', () => {
  it('are given to the local replica as the versions that they bring', async () => {
    const world = setUp();
    const asked = await writeAll(world, [
      ...keys.map((key) => requestOf(key)),
      requestOf('gone', { value: undefined, version: version(11, 2) }),
    ]);
    expect(world.writes.map(({ to, request }) => [to, request.count, request.isAlone])).toEqual(
      all(asked.length, [1, 1, true]),
    );
    const records = world.writes.flatMap(({ request }) => readRecords(request.records));
    expect(records.map(({ key, value }) => [textOf(key), textOf(value)])).toEqual([
      ...keys.map((key) => [key, `of ${key}`]),
      ['gone', ''],
    ]);
    expect(records[0]).toMatchObject({ version: version(10), tombstone: false, expiresAtMs: 0, operationId });
    expect(records.at(-1)).toMatchObject({ version: version(11, 2), tombstone: true });
    const incarnations = [{ member: 3, incarnation: 2 }];
    answer(world, ...all<WriteAnswer>(asked.length, { kind: 'stored', ...facts({ incarnations }) }));
    for (const one of asked) {
      expect(resultOf(one)).toMatchObject({ stored: true, member: 1, incarnations, reserved: undefined });
      expect(resultOf(one).previous).toEqual({ kind: 'not-asked' });
      expect(resultOf(one).serverTime).toBeGreaterThanOrEqual(at(0));
    }
    await world.timers.advanceAsync(deferredLaterMs);
    expect(world.writes).toHaveLength(asked.length);
  });

  it('rule *Two-owner writes*: count if the record is durable there, and nothing newer', async () => {
    const world = setUp();
    const asked = await writeAll(
      world,
      keys.slice(0, 4).map((key) => requestOf(key)),
    );
    const newer: WriteAnswer = { kind: 'newer', version: version(11), ...facts() };
    answer(world, stored, { kind: 'already', ...facts() }, newer, { kind: 'abstained', ...facts() });
    expect(asked.map((one) => resultOf(one).stored)).toEqual([true, true, false, false]);
  });

  it('are not applied where they were refused, and unknown where nobody can tell', async () => {
    const world = setUp();
    const asked = await writeAll(
      world,
      keys.slice(0, 3).map((key) => requestOf(key)),
    );
    answer(
      world,
      { kind: 'refused', code: 'wrong-epoch', ...facts() },
      { kind: 'refused', code: 'memory-full', ...facts() },
      { kind: 'unreachable', sent: true },
    );
    expect(failuresOf(asked)).toEqual([
      ['wrong-epoch', 'not-applied'],
      ['memory-full', 'not-applied'],
      ['unavailable', 'unknown'],
    ]);
    world.channels.delete(1);
    expect(failuresOf(await writeAll(world, [requestOf('a')]))).toEqual([['unavailable', 'not-applied']]);
  });

  it('do not wait for a copy that hangs, nor for a caller that gave up', async () => {
    const world = setUp();
    const [waiting, gone] = (await writeAll(world, [requestOf('a'), requestOf('b')])) as [Asked, Asked];
    gone.abandon();
    expect(failuresOf([gone])).toEqual([['timeout', 'unknown']]);
    await world.timers.advanceAsync(50);
    expect(failuresOf([waiting, gone])).toEqual([
      ['timeout', 'unknown'],
      ['timeout', 'unknown'],
    ]);
    answer(world, stored, stored);
    expect([waiting, gone].flatMap(({ caller }) => caller.results)).toEqual([]);
    expect(world.timers.pending).toBe(0);
  });

  it('say how long they have', async () => {
    const world = setUp();
    const nowMs = world.clock.monotonicMs();
    await writeAll(world, [requestOf('a')], 700);
    await writeAll(world, [requestOf('a')], 60_000);
    expect(world.writes.map(({ request }) => request.deadlineAtMs - nowMs)).toEqual([700, 5_000]);
  });

  it.each<[string, Partial<ReplicaWriteRequest>]>([
    ['without a key', { key: bytes('') }],
    ['with a value that is too large', { value: new Uint8Array(8 * 1024 * 1024 + 1) }],
    ['without a version', { version: { timestamp: at(0), node: 0 } }],
    ['with an operation id of another length', { operationId: new Uint8Array(3) }],
  ])('are refused %s', async (_what, fields) => {
    const world = setUp();
    expect(failuresOf(await writeAll(world, [requestOf('a', fields)]))).toEqual([
      ['invalid-argument', 'not-applied'],
    ]);
    expect(world.writes).toEqual([]);
  });
});

describe('the previous value in one replica', () => {
  const own = recordAt(8, { operationId });
  it.each<[string, WriteAnswer, PreviousValue['kind'], number | undefined]>([
    ['the value', { kind: 'stored', previous: recordAt(9), ...facts() }, 'value', 9],
    ['none', stored, 'none', undefined],
    [
      'none, of a tombstone',
      { kind: 'stored', previous: recordAt(9, { tombstone: true }), ...facts() },
      'none',
      9,
    ],
    [
      'none, of an expired record',
      { kind: 'stored', previous: recordAt(5, { expiresAtTick: 6 }), ...facts() },
      'none',
      5,
    ],
    ['unknown where it met itself', { kind: 'already', ...facts() }, 'unknown', undefined],
    [
      'unknown where it met another attempt',
      { kind: 'stored', previous: own, ...facts() },
      'unknown',
      undefined,
    ],
  ])('rule *Previous value*: is %s', async (_what, told, kind, tick) => {
    const world = setUp();
    const [asked] = await writeAll(world, [requestOf('k', { wantPrevious: true })]);
    expect(world.writes[0]!.request.wantPrevious).toBe(true);
    answer(world, told);
    expect(resultOf(asked!).previous.kind).toBe(kind);
    expect(resultOf(asked!).previousVersion).toEqual(tick === undefined ? undefined : version(tick));
  });

  it('rule *Previous value*: is none where it expired after the version was reserved', async () => {
    const world = setUp();
    await world.timers.advanceAsync(100);
    const [asked] = await writeAll(world, [requestOf('k', { wantPrevious: true })]);
    answer(world, { kind: 'stored', previous: recordAt(9, { expiresAtTick: 50 }), ...facts() });
    expect(resultOf(asked!).previous.kind).toBe('none');
    expect(resultOf(asked!).previousVersion).toEqual(version(9));
  });
});

describe('a write of one replica that leads', () => {
  it('is given to the other owners a moment later, in one message each', async () => {
    const world = setUp();
    world.coordinator.submit.reserveAhead();
    await settle(); // The first timestamp needs a durable ceiling.
    const asked = await writeAll(world, [
      requestOf('a', { leads: true, secondReplica: 2 }),
      requestOf('b', { leads: true, secondReplica: 3 }),
      requestOf('c', { leads: true }),
      requestOf('d', { leads: true }),
      requestOf('e'),
    ]);
    const newer: WriteAnswer = { kind: 'newer', version: version(11), ...facts() };
    answer(world, stored, stored, stored, newer, stored);
    expect(asked.map((one) => resultOf(one).reserved === undefined)).toEqual([
      ...[false, false, false, false],
      true,
    ]);
    const later = await writeAll(world, [requestOf('f', { leads: true, secondReplica: 2 })]);
    answer(world, stored);
    expect(later).toHaveLength(1);
    await world.timers.advanceAsync(deferredLaterMs);
    const spread = world.writes.filter(({ to }) => to !== 1);
    const keysOf = (member: number) =>
      readRecords(lastTo(member, spread).request.records).map(({ key }) => textOf(key));
    expect(spread).toHaveLength(2);
    expect(keysOf(2)).toEqual(['b', 'c']);
    expect(keysOf(3)).toEqual(['a', 'c', 'f']);
    expect(lastTo(3, spread).request).toMatchObject({ count: 3, expected: undefined });
    lastTo(3, spread).answer(sameAnswer({ kind: 'unreachable', sent: false }));
  });

  it('is given to them when the node stops, and earlier if there are many', async () => {
    const world = setUp();
    await writeAll(world, all(batchOperationsMax, requestOf('k', { leads: true, secondReplica: 2 })));
    answer(world, ...all(batchOperationsMax, stored));
    expect(world.writes).toHaveLength(batchOperationsMax);
    await writeAll(world, [requestOf('k', { leads: true, secondReplica: 2 })]);
    answer(world, stored);
    expect(lastTo(3, world.writes).request.count).toBe(batchOperationsMax);
    world.coordinator.close();
    expect(lastTo(3, world.writes).request.count).toBe(1);
  });

  it('reserves a version above all that the clock told, another one each time', async () => {
    const world = setUp();
    const { submit } = world.coordinator;
    const first = submit.reserveAhead();
    await settle(); // The first timestamp needs a durable ceiling.
    const [second, third] = [submit.reserveAhead()!, submit.reserveAhead()!];
    expect(first).toBeUndefined();
    expect(second.timestamp).toBeGreaterThanOrEqual(at(0));
    expect(third.timestamp).toBeGreaterThan(second.timestamp);
    expect(third.node).toBe(second.node);
  });
});

describe('writes of two real replicas', () => {
  it('are what a read finds, and are refused by whoever owns none', async () => {
    const cluster = await createCluster({ members: 4 });
    const [first, second, third, stranger] = cluster.members as [...typeof cluster.members] & { length: 4 };
    await first!.coordinator.put({
      ...{ key: bytes('k'), value: bytes('old'), consistency: 'all', wantPrevious: false },
    });
    const reserved = first!.coordinator.submit.reserveAhead()!;
    const write = ({ coordinator }: NonNullable<typeof first>, leads: boolean) => {
      const caller = told<ReplicaWriteResult>();
      const fields = { version: reserved, wantPrevious: true, leads, secondReplica: leads ? 2 : 0 };
      coordinator.submit.replicaWrite(requestOf('k', fields), {}, caller);
      return caller;
    };
    const callers = [write(first!, true), write(second!, false), write(stranger!, false)];
    await cluster.settle();
    for (const { results } of callers.slice(0, 2)) {
      expect(results).toMatchObject([{ stored: true, previous: { kind: 'value' } }]);
    }
    expect(callers[2]!.errors).toMatchObject([{ code: 'wrong-epoch', outcome: 'not-applied' }]);
    const read = await third!.coordinator.get({ key: bytes('k'), consistency: 'quorum' });
    expect(read).toMatchObject({ found: true, version: reserved });
    const again = write(second!, false);
    await cluster.settle();
    expect(again.results).toMatchObject([{ stored: true, previous: { kind: 'unknown' } }]);
  });
});
