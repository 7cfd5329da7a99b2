import { describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';
import { readRecord } from '@kv/storage';

import { type ReadAnswer, readAnswersOf, sameAnswer, type TicketResult } from '../src/index.js';
import {
  comparisonDelayMs,
  comparisonsPerSecond,
  ownerTurnOperations,
  recordsReturnedMax,
} from '../src/limits.js';
import { bytes, textOf } from './model/cluster.js';
import { epochMs, facts, recordAt } from './model/core-harness.js';
import {
  told,
  setUp,
  hedgeAfterMs,
  type World,
  keys,
  lastTo,
  settle,
  warmedUp,
  getAll,
  all,
  found,
  recordsOf,
  theOther,
} from './model/batch-world.js';

describe('reads that were submitted together', () => {
  it('ask the local replica for values, another one for heads, and are over once it shows the same', async () => {
    const world = setUp();
    const callers = await getAll(world, keys);
    const other = theOther(world);
    expect(world.reads.map(({ to, request }) => [to, request.wantValues, request.keys.length])).toEqual([
      [other, false, keys.length],
      [1, true, keys.length],
    ]);
    const answers = readAnswersOf(recordsOf(10).map(found));
    lastTo(other, world.reads).answer(answers);
    // The other owner has sent no values, so no read is answered yet.
    expect(callers.every(({ caller }) => caller.results.length === 0)).toBe(true);
    lastTo(1, world.reads).answer(answers);
    for (const [index, { caller }] of callers.entries()) {
      const [result] = caller.results;
      expect(result?.found === true && textOf(result.value)).toBe(`of ${keys[index]}`);
    }
  });

  it('ask the others in turn, each for some operations', async () => {
    const world = setUp();
    const asked: number[] = [];
    for (let index = 0; index < 3 * ownerTurnOperations; index += 1) {
      await getAll(world, ['k']);
      asked.push(theOther(world));
    }
    const [first] = asked as [number];
    const turns = [first, 5 - first, first].map((member) => all(ownerTurnOperations, member));
    expect(asked).toEqual(turns.flat());
  });

  it.each([
    { old: [1, 2, 3], next: [1, 3, 4], asked: [3, 1], shows: 1 },
    { old: [1, 2, 3], next: [2, 3, 4], asked: [2, 3, 1], shows: 1 },
    { old: [2, 3, 4], next: [1, 3, 4], asked: [3, 4], shows: 3 },
    { old: [1, 2, 3], next: [3, 4, 5], asked: [3, 2, 4, 1], shows: 1 },
  ])(
    'rule *Joint quorums*: ask $asked while $old become $next, and wait for them',
    async ({ asked, shows, ...joint }) => {
      const owners = [...new Set([...joint.old, ...joint.next])];
      const world = setUp(undefined, { owners: () => owners, joint: () => joint });
      const [get] = await getAll(world, ['k']);
      expect(world.reads.map(({ to, request }) => [to, request.wantValues])).toEqual(
        asked.map((member) => [member, member === shows]),
      );
      for (const message of world.reads.toReversed()) {
        expect(get!.caller.results).toEqual([]);
        message.answer(readAnswersOf([found(recordAt(10))]));
      }
      expect(get!.caller.results).toMatchObject([{ found: true }]);
    },
  );

  it('ask for as many values as a reply may hold, where this member is no owner', async () => {
    const world = setUp(undefined, { owners: () => [2, 3, 4] });
    await getAll(world, all(recordsReturnedMax + 1, 'k'));
    const forValues = world.reads.filter(({ request }) => request.wantValues);
    expect(forValues.map(({ request }) => request.keys.length)).toEqual([recordsReturnedMax, 1]);
  });

  it('pass over one that is late until it answers in time', async () => {
    const world = setUp();
    world.clock.advance(10_000);
    await getAll(world, keys);
    const late = theOther(world);
    const prompt = 5 - late;
    const answers = readAnswersOf(recordsOf(10).map(found));
    await world.timers.advanceAsync(hedgeAfterMs);
    // Both other owners have been asked now.
    expect(world.reads.map(({ to }) => to)).toEqual([late, 1, prompt]);
    lastTo(late, world.reads).answer(answers);
    for (let index = 0; index < 3; index += 1) {
      world.reads.length = 0;
      await getAll(world, keys);
      expect(theOther(world)).toBe(prompt);
      for (const message of [...world.reads]) message.answer(answers);
    }
    await world.timers.advanceAsync(comparisonDelayMs);
    lastTo(late, world.reads).answer(answers);
    const asked = new Set<number>();
    for (let index = 0; index < ownerTurnOperations; index += 1) {
      await getAll(world, keys);
      asked.add(theOther(world));
    }
    expect([...asked].sort()).toEqual([2, 3]);
  });

  it('find nothing where a quorum has nothing', async () => {
    const world = setUp();
    const callers = await getAll(world, keys);
    const absent = readAnswersOf(all<ReadAnswer>(keys.length, { kind: 'absent', ...facts() }));
    lastTo(1, world.reads).answer(absent);
    lastTo(theOther(world), world.reads).answer(absent);
    for (const { caller } of callers)
      expect(caller.results).toMatchObject([{ found: false, version: undefined }]);
  });

  it('rule *Write-back*: go on alone where copies differ, and write the newest back', async () => {
    const world = setUp();
    const callers = await getAll(world, keys);
    const other = theOther(world);
    const older = recordsOf(10);
    const newer = [...older];
    newer[3] = recordAt(20, { key: keys[3]!, value: 'new' });
    lastTo(1, world.reads).answer(readAnswersOf(newer.map(found)));
    lastTo(other, world.reads).answer(readAnswersOf(older.map(found)));
    expect(callers.map(({ caller }) => caller.results.length)).toEqual(
      keys.map((_, index) => (index === 3 ? 0 : 1)),
    );
    expect(world.repairs).toEqual([other]);
    // The read of the key that differs asks the third owner too.
    expect(world.reads.map(({ to }) => to)).toEqual([other, 1, 5 - other]);
  });

  it.each([
    ['is deleted', recordAt(10, { tombstone: true }), { found: false, version: recordAt(10).version }],
    ['has expired', recordAt(10, { expiresAtTick: 100 }), { found: false, version: recordAt(10).version }],
  ])('go on alone where the record %s, and say the same', async (_what, record, result) => {
    const world = setUp();
    world.clock.advance(100);
    const [get] = await getAll(world, ['k']);
    for (const message of world.reads) message.answer(readAnswersOf([found(readRecord(record.bytes))]));
    expect(get!.caller.results).toMatchObject([result]);
  });

  it('need no third owner for a record with time left to live', async () => {
    const world = setUp();
    const [get] = await getAll(world, ['k']);
    for (const message of world.reads.toReversed())
      message.answer(readAnswersOf([found(recordAt(10, { expiresAtTick: 100 }))]));
    expect(get!.caller.results).toMatchObject([{ found: true, expiresAtMs: epochMs + 100 }]);
    expect(world.reads).toHaveLength(2);
  });

  it.each([0, 1])(
    'rule *Expiry*: ask again where the record has expired by the time of reply %i',
    async (ahead) => {
      const world = setUp();
      const [get] = await getAll(world, ['k']);
      const answer = found(recordAt(10, { expiresAtTick: 100 }));
      const later = { ...answer, hlcTime: timestampOf(epochMs + 100) };
      for (const index of [0, 1])
        world.reads[index]!.answer(readAnswersOf([index === ahead ? later : answer]));
      expect(get!.caller.results).toEqual([]);
      expect(world.reads.map(({ request }) => request.at)).toContain(later.hlcTime);
    },
  );

  it('leave a new owner alone, unless an old one hangs', async () => {
    const joint = { old: [1, 2, 3], next: [1, 3, 4] };
    const world = setUp(undefined, { owners: () => [1, 2, 3, 4], joint: () => joint });
    world.clock.advance(1_000);
    await getAll(world, ['k']);
    await world.timers.advanceAsync(hedgeAfterMs);
    for (const message of world.reads) message.answer(readAnswersOf([found(recordAt(10))]));
    await world.timers.advanceAsync(comparisonDelayMs);
    expect(world.reads.splice(0).map(({ to }) => to)).toEqual([3, 1]);
    await getAll(world, ['k']);
    await world.timers.advanceAsync(50);
    expect(world.reads.map(({ to }) => to)).toEqual([3, 1, 2, 4]);
  });

  it('are repeated at ALL a moment later, and repair whoever differs', async () => {
    const world = setUp();
    world.clock.advance(1_000);
    await getAll(world, keys);
    const answers = readAnswersOf(recordsOf(10).map(found));
    for (const message of [...world.reads]) message.answer(answers);
    world.reads.length = 0;
    await world.timers.advanceAsync(comparisonDelayMs);
    expect(world.reads.map(({ to, request }) => [to, request.keys.length]).sort()).toEqual([
      [1, keys.length],
      [2, keys.length],
      [3, keys.length],
    ]);
    const behind = recordsOf(10).map(found);
    behind[7] = { kind: 'absent', ...facts() };
    lastTo(1, world.reads).answer(answers);
    lastTo(2, world.reads).answer(answers);
    lastTo(3, world.reads).answer(readAnswersOf(behind));
    expect(world.repairs).toEqual([3]);
    expect(world.coordinator.counters().comparisons).toBe(keys.length);
  });

  it('are compared no more often than so many a second', async () => {
    const world = setUp();
    const answers = readAnswersOf(recordsOf(10).map(found));
    const getMany = async (times: number) => {
      for (let index = 0; index < times; index += 1) {
        await getAll(world, keys);
        for (const message of world.reads.slice(-2)) message.answer(answers);
      }
      await world.timers.advanceAsync(comparisonDelayMs);
      return world.coordinator.counters().comparisons;
    };
    expect(await getMany(10)).toBe(0);
    world.clock.advance(500);
    expect(await getMany(10)).toBe(comparisonsPerSecond / 2);
    world.clock.advance(60_000);
    expect(await getMany(10)).toBe(comparisonsPerSecond * 1.5);
  });

  it('need no owner that cannot be reached, as long as a quorum can', async () => {
    const world = setUp();
    const callers = await getAll(world, keys);
    const other = theOther(world);
    const answers = readAnswersOf(recordsOf(10).map(found));
    lastTo(other, world.reads).answer(sameAnswer({ kind: 'unreachable', sent: false }));
    lastTo(1, world.reads).answer(answers);
    lastTo(5 - other, world.reads).answer(answers);
    expect(callers.every(({ caller }) => caller.results.length === 1)).toBe(true);
  });

  it('end with their deadline', async () => {
    const world = setUp();
    const callers = await getAll(world, keys);
    await world.timers.advanceAsync(5_001);
    for (const { caller } of callers) expect(caller.errors).toMatchObject([{ code: 'timeout' }]);
  });

  it('at ONE ask the local replica only, and another one if it refuses', async () => {
    const world = setUp();
    const callers = await getAll(world, keys, 'one');
    expect(world.reads.map(({ to }) => to)).toEqual([1]);
    const answers = recordsOf(10).map(found);
    answers[2] = { kind: 'refused', code: 'unavailable', ...facts() };
    lastTo(1, world.reads).answer(readAnswersOf(answers));
    expect(callers.map(({ caller }) => caller.results.length)).toEqual(
      keys.map((_, index) => (index === 2 ? 0 : 1)),
    );
    expect(world.reads.map(({ to }) => to).sort()).toEqual([1, 2, 3]);
  });
});

describe('versions that were reserved together', () => {
  const reserveAll = async ({ coordinator }: World) => {
    const callers = keys.map((key) => {
      const caller = told<TicketResult>();
      coordinator.submit.reserve({ key: bytes(key) }, {}, caller);
      return caller;
    });
    await settle();
    return callers;
  };

  it('rule *Tickets*: are above what a quorum shows, one message to each of it', async () => {
    const world = await warmedUp();
    const callers = await reserveAll(world);
    const other = theOther(world);
    expect(world.reads.map(({ to, request }) => [to, request.wantValues, request.keys.length])).toEqual([
      [other, false, keys.length],
      [1, true, keys.length],
    ]);
    lastTo(1, world.reads).answer(readAnswersOf(recordsOf(5).map(found)));
    const newer = recordsOf(5).map(found);
    newer[4] = found(recordAt(8, { key: keys[4]! }));
    newer[5] = { kind: 'absent', ...facts() };
    lastTo(other, world.reads).answer(readAnswersOf(newer));
    for (const [index, { results }] of callers.entries()) {
      expect(results).toHaveLength(1);
      const seen = recordAt(index === 4 ? 8 : 5).version.timestamp;
      expect(results[0]!.version.timestamp).toBeGreaterThan(seen);
    }
    expect(world.coordinator.counters().reservations).toBe(keys.length);
  });

  it('go on alone where an owner refuses, with what the others said', async () => {
    const world = await warmedUp();
    const callers = await reserveAll(world);
    const some = recordsOf(5).map(found);
    some[4] = { kind: 'refused', code: 'unavailable', ...facts() };
    const other = theOther(world);
    lastTo(other, world.reads).answer(readAnswersOf(some));
    lastTo(1, world.reads).answer(readAnswersOf(recordsOf(5).map(found)));
    expect(callers.map(({ results }) => results.length)).toEqual(
      keys.map((_, index) => (index === 4 ? 0 : 1)),
    );
    lastTo(5 - other, world.reads).answer(readAnswersOf(recordsOf(5).map(found)));
    expect(callers[4]!.results).toHaveLength(1);
  });
});
