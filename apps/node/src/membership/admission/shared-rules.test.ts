import { describe, expect, it } from '@jest/globals';
import { firstView } from '@kv/membership';
import {
  createManualClock,
  createManualTimers,
  createMemoryFileSystem,
  createRecordingLogger,
} from '@kv/testing';

import { memberMemoryIntervalMs } from '../../limits.js';
import { rulesKnown } from '../../messages/release.js';
import { openMemberMemory } from './member-memory.js';
import { type RulesStatement, SharedRules } from './shared-rules.js';

const current = { epoch: 1, rules: rulesKnown };
const withoutHomes = { epoch: 1, rules: 3 };
const withoutTransactions = { epoch: 1, rules: 2 };
const withoutUpdates = { epoch: 1, rules: 1 };
const withoutRules = { epoch: 1, rules: 0 };

const viewOf = (ids: readonly string[], epoch = 1) => ({
  ...firstView(
    ids.map((id) => ({ id, address: id })),
    { partitions: 1, replicationFactor: 3 },
  ),
  epoch,
});

/** Member a of a, b and c. */
async function setUp(fileSystem = createMemoryFileSystem()) {
  await fileSystem.makeDirectory('data');
  const state = { view: viewOf(['a', 'b', 'c']), isDiskFull: false };
  const engine = {
    formatLevel: 0,
    raiseFormat: (level: number): Promise<void> =>
      state.isDiskFull
        ? Promise.reject(new Error('the disk is full'))
        : Promise.resolve(void (engine.formatLevel = level)),
  };
  const timers = createManualTimers(createManualClock({ nowMs: 0 }));
  const memory = await openMemberMemory('data', { fileSystem, timers });
  const logger = createRecordingLogger();
  const rules = new SharedRules({ self: 1, view: () => state.view }, { engine, memory, logger });
  return { rules, state, fileSystem, engine, timers };
}

const refused = (code: string, ending: string) => ({
  code,
  outcome: 'not-applied',
  message: expect.stringMatching(new RegExp(`${ending}$`)),
});

describe('what a node allows during an upgrade', () => {
  it('rule 36: views wait until every member has said that it knows them, and stay allowed after a restart', async () => {
    const { rules, fileSystem } = await setUp();
    await rules.hear(2, withoutUpdates);
    await rules.hear(3, withoutRules);
    expect(rules.areViewsAllowed()).toBe(false);
    await rules.hear(3, withoutUpdates);
    expect(rules.areViewsAllowed()).toBe(true);
    const again = await setUp(fileSystem.crash());
    expect(again.rules.areViewsAllowed()).toBe(true);
    expect(again.rules.refusalOf('updates')).toBeDefined();
  });

  it('rule 33: updates wait for every member, also after a change of members, and the refusal names who is missing', async () => {
    const { rules, state } = await setUp();
    state.view = viewOf(['a', 'b', 'c'], 3);
    expect(rules.refusalOf('updates')).toMatchObject(refused('unavailable', 'start or remove b, c'));
    await rules.hear(2, withoutUpdates);
    expect(rules.refusalOf('updates')).toMatchObject(refused('unimplemented', 'an older release runs on b'));
    await rules.hear(2, current);
    expect(rules.refusalOf('updates')).toMatchObject(refused('unavailable', 'start or remove c'));
    await rules.hear(3, current);
    expect(rules.refusalOf('updates')).toBeUndefined();
  });

  it('rule 57: transactions wait for the last member while updates go on, and then shut its release out', async () => {
    const { rules } = await setUp();
    await rules.hear(2, current);
    await rules.hear(3, withoutTransactions);
    expect(rules.refusalOf('updates')).toBeUndefined();
    expect(rules.refusalOf('transactions')).toMatchObject(refused('unimplemented', 'runs on c'));
    expect(rules.olderMemberRefusal(3, withoutTransactions)).toBeUndefined();
    await rules.hear(3, current);
    expect(rules.refusalOf('transactions')).toBeUndefined();
    expect(rules.olderMemberRefusal(3, current)).toBeUndefined();
    expect(rules.olderMemberRefusal(3, withoutTransactions)).toMatchObject(
      refused('unavailable', 'upgrade c'),
    );
  });

  it('a member that was rolled back holds updates up again', async () => {
    const { rules } = await setUp();
    await rules.hear(2, current);
    await rules.hear(2, { epoch: 1 });
    await rules.hear(3, current);
    expect(rules.refusalOf('updates')).toMatchObject(refused('unimplemented', 'runs on b'));
    expect(rules.olderMemberRefusal(2, withoutUpdates)).toBeUndefined();
  });

  it('a node that missed a change does not shut out an older member that joined meanwhile', async () => {
    const { rules, state } = await setUp();
    for (const member of [2, 3]) await rules.hear(member, { ...current, epoch: 3 });
    state.view = viewOf(['a', 'b', 'c', 'd'], 3);
    await rules.hear(4, withoutUpdates);
    expect(rules.refusalOf('updates')).toMatchObject(refused('unimplemented', 'runs on d'));
  });

  it('removing the last older member allows updates', async () => {
    const { rules, state } = await setUp();
    await rules.hear(2, current);
    await rules.hear(3, withoutUpdates);
    state.view = viewOf(['a', 'b'], 3);
    await rules.agree();
    expect(rules.refusalOf('updates')).toBeUndefined();
  });

  it('a member that lost its disk takes the word of one peer, and refuses older members from then on', async () => {
    const { rules } = await setUp();
    await rules.hear(2, { ...current, formatLevel: 2 });
    expect(rules.refusalOf('updates')).toBeUndefined();
    expect(rules.olderMemberRefusal(3, withoutUpdates)).toMatchObject(refused('unavailable', 'upgrade c'));
    expect(rules.olderNodeRefusal('d', withoutUpdates)).toMatchObject(refused('unimplemented', 'upgrade d'));
  });

  it('updates wait while the disk is full, and are allowed once it has room', async () => {
    const { rules, state } = await setUp();
    state.isDiskFull = true;
    for (const member of [2, 3]) await rules.hear(member, current);
    expect(rules.refusalOf('updates')).toMatchObject(refused('unavailable', 'format of its data directory'));
    state.isDiskFull = false;
    rules.refusalOf('updates');
    await Promise.resolve();
    expect(rules.refusalOf('updates')).toBeUndefined();
  });
});

describe('rule 36: homes', () => {
  it('waits for every member, falls when one is rolled back, and shuts nobody out', async () => {
    const { rules, engine } = await setUp();
    await rules.hear(2, current);
    expect(rules.level).toBe(0);
    await rules.hear(3, current);
    expect(rules.level).toBe(rulesKnown);
    expect(engine.formatLevel).toBe(3);
    expect(rules.olderMemberRefusal(3, withoutHomes)).toBeUndefined();
    expect(rules.olderNodeRefusal('d', withoutHomes)).toBeUndefined();
    await rules.hear(3, withoutHomes);
    expect(rules.level).toBe(3);
    expect(rules.refusalOf('transactions')).toBeUndefined();
  });

  it('holds during a join until the newcomer states an older release, and returns when that one is removed', async () => {
    const { rules, state } = await setUp();
    for (const member of [2, 3]) await rules.hear(member, current);
    state.view = viewOf(['a', 'b', 'c', 'd'], 2);
    await rules.agree();
    expect(rules.level).toBe(4);
    await rules.hear(4, withoutHomes);
    expect(rules.level).toBe(3);
    state.view = viewOf(['a', 'b', 'c'], 3);
    await rules.agree();
    expect(rules.level).toBe(rulesKnown);
  });

  it.each([
    [withoutHomes, current, true],
    [current, withoutHomes, false],
  ])('keeps the last statement of a silent member across a crash: %j, then %j', async (first, last, isOn) => {
    const { rules, fileSystem, timers } = await setUp();
    await rules.hear(2, current);
    for (const statement of [first, last]) await rules.hear(3, statement);
    await timers.advanceAsync(memberMemoryIntervalMs);
    const again = await setUp(fileSystem.crash());
    await again.rules.hear(2, { ...current, isAtFourthLevel: !isOn });
    expect(again.rules.level).toBe(isOn ? rulesKnown : 3);
  });

  it('is reached on a new disk beside a silent member, by the word of a peer', async () => {
    const { rules } = await setUp();
    await rules.hear(2, { ...current, isAtFourthLevel: true });
    expect(rules.level).toBe(4);
  });
});

describe('rule 36: the first large value', () => {
  const withoutLargeValues = { epoch: 1, rules: 4 };
  const agreeing = { ...current, sharedLevel: rulesKnown };

  /** Both peers have run this release. Those with a statement answer the new probe, and the others are silent. */
  async function ask(...answers: readonly RulesStatement[]) {
    const { rules } = await setUp();
    for (const member of [2, 3]) await rules.hear(member, current);
    expect(rules.areLargeValuesAllowed).toBe(false);
    const probeAll = async (): Promise<void> => {
      for (const [index, answer] of answers.entries()) await rules.hear(index + 2, answer);
    };
    const error = await rules.allowLargeValues(probeAll).catch((thrown: unknown) => thrown);
    return { rules, error };
  }

  it.each([
    ['all members answer', [agreeing, agreeing]],
    ['a majority has last heard this release from a silent member', [agreeing]],
  ])('is allowed if %s, and older releases are refused afterwards', async (_, answers) => {
    const { rules, error } = await ask(...answers);
    expect(error).toBeUndefined();
    expect(rules.olderMemberRefusal(3, withoutLargeValues)).toBeDefined();
    expect(rules.olderNodeRefusal('d', withoutLargeValues)).toBeDefined();
  });

  it.each([
    ['a member was rolled back', [agreeing, withoutLargeValues], refused('unimplemented', 'runs on c')],
    [
      'only a peer has heard of a rollback',
      [{ ...current, sharedLevel: 4 }],
      refused('unavailable', 'remove c'),
    ],
    ['a peer has a newer view', [agreeing, { ...agreeing, epoch: 2 }], refused('unavailable', 'remove c')],
    ['no majority answers', [], refused('unavailable', 'remove b, c')],
  ])('is refused if %s, and older releases stay welcome', async (_, answers, refusal) => {
    const { rules, error } = await ask(...answers);
    expect(error).toMatchObject(refusal);
    expect(rules.olderMemberRefusal(3, withoutLargeValues)).toBeUndefined();
  });

  it.each([
    ['is allowed by a majority of the voters that is no majority of the members', [2], true],
    ['is allowed by a majority of the members that is no majority of the voters', [4, 5], true],
    ['is refused by a minority of both', [4], false],
  ])('%s', async (_, answering, isAllowed) => {
    const { rules, state } = await setUp();
    const view = viewOf(['a', 'b', 'c', 'd', 'e']);
    state.view = { ...view, layout: { ...view.layout, voters: [1, 2, 3] } };
    for (const member of [2, 3, 4, 5]) await rules.hear(member, current);
    const probeAll = async (): Promise<void> => {
      for (const member of answering) await rules.hear(member, agreeing);
    };
    await rules.allowLargeValues(probeAll).catch(() => undefined);
    expect(rules.areLargeValuesAllowed).toBe(isAllowed);
  });

  it('is refused beside a member that has never been heard', async () => {
    const { rules } = await setUp();
    const allowing = rules.allowLargeValues(() => rules.hear(2, { ...agreeing, isAtFourthLevel: true }));
    await expect(allowing).rejects.toMatchObject(refused('unavailable', 'remove c'));
  });
});
