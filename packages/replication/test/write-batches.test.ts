import { describe, expect, it } from '@jest/globals';
import { readRecords, type RecordView } from '@kv/storage';

import {
  sameAnswer,
  versionBytes,
  type WriteAnswer,
  type WriteAnswers,
  writeAnswersOf,
  type WriteResult,
} from '../src/index.js';
import { deferredLaterMs } from '../src/limits.js';
import { bytes, textOf } from './model/cluster.js';
import { facts, recordAt } from './model/core-harness.js';
import {
  type Told,
  told,
  type World,
  keys,
  lastTo,
  settle,
  warmedUp,
  putAll,
  stored,
  all,
  recordsOf,
} from './model/batch-world.js';

const previousOf = ({ results }: Told<WriteResult>) => results[0]?.previous;

describe('writes that were submitted together', () => {
  it('travel as one message to each owner, whatever the order of preference', async () => {
    const world = await warmedUp();
    await putAll(world, keys);
    // The local replica is asked last, because the others take longer to reach.
    expect(world.writes.map(({ to, request }) => [to, request.count])).toEqual([
      [2, keys.length],
      [3, keys.length],
      [1, keys.length],
    ]);
    const records = readRecords(lastTo(1, world.writes).request.records);
    expect(records.map(({ key, value }) => [textOf(key), textOf(value)])).toEqual(
      keys.map((key) => [key, `of ${key}`]),
    );
    expect(new Set(records.map(({ version }) => version.timestamp)).size).toBe(keys.length);
  });

  it('are over with the second of three owners, under the versions that were sent', async () => {
    const world = await warmedUp();
    const callers = await putAll(world, keys);
    const answers = writeAnswersOf(all(keys.length, stored));
    lastTo(3, world.writes).answer(answers);
    expect(callers.every(({ caller }) => caller.results.length === 0)).toBe(true);
    lastTo(1, world.writes).answer(answers);
    const records = readRecords(lastTo(1, world.writes).request.records);
    for (const [index, { caller }] of callers.entries()) {
      expect(caller.results).toMatchObject([
        { version: records[index]!.version, previous: { kind: 'not-asked' } },
      ]);
    }
    lastTo(2, world.writes).answer(sameAnswer({ kind: 'refused', code: 'disk-full', ...facts() }));
    expect(callers.every(({ caller }) => caller.results.length === 1 && caller.errors.length === 0)).toBe(
      true,
    );
  });

  it('go on alone if they meet something newer: the others are over without them', async () => {
    const world = await warmedUp();
    const callers = await putAll(world, keys);
    const answers = all<WriteAnswer>(keys.length, stored);
    answers[5] = { kind: 'newer', version: recordAt(400).version, ...facts() };
    for (const message of world.writes) message.answer(writeAnswersOf(answers));
    expect(callers.map(({ caller }) => caller.results.length)).toEqual(
      keys.map((_, index) => (index === 5 ? 0 : 1)),
    );
    await settle();
    // Rule *Second round*: a second round writes with a timestamp above the newer record.
    const again = world.writes.slice(3);
    expect(again.map(({ to, request }) => [to, request.count]).sort()).toEqual([
      [1, 1],
      [2, 1],
      [3, 1],
    ]);
    expect(readRecords(again[0]!.request.records)[0]!.version.timestamp).toBeGreaterThan(
      recordAt(400).version.timestamp,
    );
  });

  it('need no owner that cannot be reached, as long as a quorum can', async () => {
    const world = await warmedUp();
    world.channels.delete(3);
    const callers = await putAll(world, keys);
    for (const message of world.writes) message.answer(writeAnswersOf(all(keys.length, stored)));
    expect(callers.every(({ caller }) => caller.results.length === 1)).toBe(true);
  });

  it('rule *Outcomes*: fail as what they are if no quorum can be reached', async () => {
    const world = await warmedUp();
    world.channels.delete(3);
    const [put] = await putAll(world, ['k']);
    lastTo(2, world.writes).answer(sameAnswer({ kind: 'unreachable', sent: true }));
    lastTo(1, world.writes).answer(writeAnswersOf([{ kind: 'refused', code: 'disk-full', ...facts() }]));
    expect(put!.caller.errors).toMatchObject([{ outcome: 'unknown', required: 2, received: 0 }]);
    const [traceless] = await putAll(world, ['k']);
    lastTo(2, world.writes).answer(sameAnswer({ kind: 'unreachable', sent: false }));
    lastTo(1, world.writes).answer(writeAnswersOf([{ kind: 'refused', code: 'disk-full', ...facts() }]));
    expect(traceless!.caller.errors).toMatchObject([{ outcome: 'not-applied' }]);
  });

  it('rule *Incarnations*: what an incarnation acknowledged that is gone counts for nothing', async () => {
    const world = await warmedUp();
    const callers = await putAll(world, keys);
    lastTo(2, world.writes).answer(writeAnswersOf(all(keys.length, stored)));
    const incarnations = [{ member: 2, incarnation: 2 }];
    const later: WriteAnswer = { kind: 'stored', ...facts({ incarnations }) };
    lastTo(1, world.writes).answer(writeAnswersOf(all(keys.length, later)));
    expect(callers.every(({ caller }) => caller.results.length === 0)).toBe(true);
    lastTo(3, world.writes).answer(writeAnswersOf(all(keys.length, later)));
    expect(callers.every(({ caller }) => caller.results.length === 1)).toBe(true);
  });

  it('rule *Incarnations*: are over where an incarnation that is gone has acknowledged nothing', async () => {
    const world = await warmedUp();
    const callers = await putAll(world, keys);
    const again = facts({ incarnations: [{ member: 2, incarnation: 2 }] });
    const answers = writeAnswersOf(all<WriteAnswer>(keys.length, { kind: 'stored', ...again }));
    lastTo(1, world.writes).answer(answers);
    lastTo(2, world.writes).answer(answers);
    expect(callers.every(({ caller }) => caller.results.length === 1)).toBe(true);
  });

  it('are unknown once their deadline is over and no quorum has answered', async () => {
    const world = await warmedUp();
    const callers = await putAll(world, keys);
    lastTo(1, world.writes).answer(writeAnswersOf(all(keys.length, stored)));
    await world.timers.advanceAsync(5_001);
    for (const { caller } of callers) {
      expect(caller.errors).toMatchObject([{ code: 'timeout', outcome: 'unknown', received: 1 }]);
    }
    lastTo(2, world.writes).answer(writeAnswersOf(all(keys.length, stored)));
    expect(callers.every(({ caller }) => caller.results.length === 0 && caller.errors.length === 1)).toBe(
      true,
    );
  });

  it('rule *Giving up*: end when nobody waits for them any more; before they leave, without a trace', async () => {
    const world = await warmedUp();
    const caller = told<WriteResult>();
    const request = {
      key: bytes('k'),
      value: bytes('v'),
      consistency: 'quorum' as const,
      wantPrevious: false,
    };
    world.coordinator.submit.put(request, {}, caller).abandon();
    await settle();
    expect(world.writes).toEqual([]);
    expect(caller.errors).toMatchObject([{ outcome: 'not-applied' }]);
    const [later, other] = await putAll(world, ['k', 'l']);
    later!.running.abandon();
    expect(later!.caller.errors).toMatchObject([{ outcome: 'unknown' }]);
    for (const message of world.writes) message.answer(writeAnswersOf([stored, stored]));
    expect(later!.caller.results).toEqual([]);
    expect(other!.caller.results).toHaveLength(1);
  });

  it.each([1, keys.length])(
    'at ONE go to all owners at once, and end with the first answer (%i keys)',
    async (count) => {
      for (const first of [1, 3]) {
        const world = await warmedUp();
        const callers = await putAll(world, keys.slice(0, count), { consistency: 'one' });
        expect(world.writes.map(({ to }) => to).sort()).toEqual([1, 2, 3]);
        lastTo(first, world.writes).answer(writeAnswersOf(all(count, stored)));
        expect(callers.every(({ caller }) => caller.results.length === 1)).toBe(true);
        await world.timers.advanceAsync(deferredLaterMs);
        expect(world.writes).toHaveLength(3);
      }
    },
  );

  it('are shown what was there before by every owner, if the local replica cannot tell', async () => {
    const world = await warmedUp();
    const callers = await putAll(world, ['k', 'l'], { wantPrevious: true });
    expect(world.writes.map(({ request: { count, expected } }) => [count, expected])).toEqual(
      all(world.writes.length, [2, undefined]),
    );
    const replaced = { ...stored, previous: recordAt(-20, { value: 'before' }) };
    for (const message of [...world.writes]) message.answer(writeAnswersOf([replaced, replaced]));
    for (const { caller } of callers) expect(previousOf(caller)).toMatchObject({ kind: 'value' });
  });

  it('are not held up by what is wrong with one of them', async () => {
    const world = await warmedUp();
    const caller = told<WriteResult>();
    const request = { value: bytes('v'), consistency: 'quorum' as const, wantPrevious: false };
    world.coordinator.submit.put({ ...request, key: bytes('') }, {}, caller);
    // Rule *Bounds*: no timestamp lies between these bounds.
    const bounds = {
      lowerBound: recordAt(90).version.timestamp,
      upperBound: recordAt(80).version.timestamp,
    };
    const bounded = told<WriteResult>();
    world.coordinator.submit.put({ ...request, key: bytes('k'), ...bounds }, {}, bounded);
    await putAll(world, keys);
    expect(caller.errors).toMatchObject([{ code: 'invalid-argument', outcome: 'not-applied' }]);
    expect(bounded.errors).toMatchObject([{ code: 'timeout', outcome: 'not-applied' }]);
    expect(world.writes.map(({ request: { count } }) => count)).toEqual(all(3, keys.length));
  });
});

describe('writes that were submitted together, and ask for what was there before', () => {
  const replace = (world: World, which = keys) => putAll(world, which, { wantPrevious: true });
  const heldBy = (records: readonly RecordView[]) => new Map(records.map((one) => [textOf(one.key), one]));
  /** A replica gives this answer when it has replaced the version that it was told to expect. */
  const asExpected: WriteAnswers = {
    isNone: false,
    incarnations: [],
    isStored: () => false,
    isAsExpected: () => true,
    answerAt: () => stored,
  };

  it('stay in their batch when they repeat a key, and each tells the value of the one before', async () => {
    const world = await warmedUp(new Map());
    const callers = ['first', 'second', 'third'].map((value) => {
      const caller = told<WriteResult>();
      const request = {
        key: bytes('k'),
        value: bytes(value),
        consistency: 'quorum',
        wantPrevious: true,
      } as const;
      world.coordinator.submit.put(request, {}, caller);
      return caller;
    });
    await settle();
    for (const message of [...world.writes]) message.answer(asExpected);
    const previous = callers.map(({ results }) => results[0]!.previous);
    expect(previous.map((one) => (one.kind === 'value' ? textOf(one.value) : one.kind))).toEqual([
      'none',
      'first',
      'second',
    ]);
  });

  it('say what they expect to replace, and tell it once a quorum did', async () => {
    const world = await warmedUp(heldBy(recordsOf(-20)));
    const callers = await replace(world);
    const column = Buffer.from(lastTo(2, world.writes).request.expected!);
    for (const [index, { version }] of recordsOf(-20).entries()) {
      const offset = index * versionBytes;
      expect(column.readBigUInt64LE(offset)).toBe(BigInt(version.timestamp));
      expect(column.readUInt32LE(offset + 8)).toBe(version.node);
    }
    lastTo(3, world.writes).answer(asExpected);
    lastTo(2, world.writes).answer(asExpected);
    for (const [index, { caller }] of callers.entries()) {
      const previous = previousOf(caller);
      expect(previous?.kind === 'value' && textOf(previous.value)).toBe(`of ${keys[index]}`);
    }
  });

  it.each([
    ['nothing was', undefined, { kind: 'none' }],
    ['a tombstone was', recordAt(-20, { tombstone: true }), { kind: 'none' }],
    ['an expired record was', recordAt(-20, { expiresAtTick: -1 }), { kind: 'none' }],
  ])('tell of nothing where %s there', async (_what, record, previous) => {
    const world = await warmedUp(record === undefined ? new Map() : new Map([['k', record]]));
    const [put] = await replace(world, ['k']);
    for (const message of world.writes) message.answer(asExpected);
    expect(previousOf(put!.caller)).toEqual(previous);
  });

  it('rule *Previous value*: cannot tell what was there before their own first attempt', async () => {
    const operationId = new Uint8Array(16).fill(7);
    const world = await warmedUp(new Map([['k', recordAt(-20, { operationId })]]));
    const caller = told<WriteResult>();
    const request = {
      key: bytes('k'),
      value: bytes('v'),
      consistency: 'quorum' as const,
      wantPrevious: true,
    };
    world.coordinator.submit.put({ ...request, operationId }, {}, caller);
    await settle();
    for (const message of world.writes) message.answer(asExpected);
    expect(previousOf(caller)).toEqual({ kind: 'unknown' });
  });

  it('go on alone where an owner replaced something else, and tell the newest', async () => {
    const world = await warmedUp(heldBy(recordsOf(-20)));
    const callers = await replace(world);
    lastTo(1, world.writes).answer(asExpected);
    const others = {
      ...asExpected,
      isAsExpected: (index: number) => index !== 5,
      answerAt: (index: number): WriteAnswer =>
        index === 5 ? { ...facts(), kind: 'stored', previous: recordAt(-10, { value: 'newer' }) } : stored,
    };
    lastTo(2, world.writes).answer(others);
    const previous = callers.map(({ caller }) => previousOf(caller));
    expect(previous.map((one) => one?.kind === 'value' && textOf(one.value))).toEqual(
      keys.map((key, index) => (index === 5 ? 'newer' : `of ${key}`)),
    );
  });
});

describe('rule *Joint quorums*: writes while owners change', () => {
  it.each([
    ['stored', [{ previous: { kind: 'value', value: recordAt(1).value } }]],
    ['abstained', []],
  ] as const)(
    'tell what old owners replaced, and count a new one that %s accordingly',
    async (kind, results) => {
      const joint = { old: [1], next: [1, 2, 3] };
      const world = await warmedUp(new Map([['k', recordAt(1)]]), {
        owners: () => joint.next,
        joint: () => joint,
      });
      world.clock.advance(10);
      const [put] = await putAll(world, ['k'], { wantPrevious: true, consistency: 'one' });
      lastTo(1, world.writes).answer({ ...writeAnswersOf([stored]), isAsExpected: () => true });
      expect(put!.caller.results).toEqual([]);
      lastTo(2, world.writes).answer(writeAnswersOf([{ kind, ...facts() }]));
      expect(put!.caller.results).toMatchObject([...results]);
    },
  );
});
