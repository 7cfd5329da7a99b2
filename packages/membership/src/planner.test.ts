import { describe, expect, it } from '@jest/globals';

import { allPartitions, beating, founded, joined, plannerOf } from '../test/views.js';
import { forecast } from './forecast.js';
import { hasQuorums, ownerLists } from './layout.js';
import { canBegin, canBeginAfterDrops, proposerOf } from './planner.js';
import { finalView, postponed, withFactor, without } from './successors.js';
import { isStandby } from './view.js';

describe('what a cluster does by itself', () => {
  it('keeps one copy with two members, and three once a third is ready', () => {
    const view = joined(joined(founded('a'), 'b'), 'c');
    expect(plannerOf(view).step(beating([1, 2]), 0)).toBeUndefined();
    expect(plannerOf(view).step(beating([1, 2, 3]), 0)).toMatchObject({
      layout: { copies: 1, voters: [1] },
      next: { copies: 3, voters: [1, 2, 3] },
    });
  });

  it('has one standby, and does not go to two copies with the other newcomer alone', () => {
    const view = joined(joined(founded('a'), 'b'), 'c');
    expect([1, 2, 3].filter((member) => isStandby(view, member))).toEqual([2]);
    expect(plannerOf(view).step(beating([1, 3]), 0)).toBeUndefined();
  });

  it('takes newcomers in one at a time, so that no operation waits for them', () => {
    const all = beating([1, 2, 3, 4, 5]);
    const first = plannerOf(joined(joined(founded('abc'), 'd'), 'e')).step(all, 0)!;
    const second = plannerOf(finalView(first, [])).step(all, 0)!;
    expect([first, second].map(({ next }) => next!.members)).toEqual([
      [1, 2, 3, 4],
      [1, 2, 3, 4, 5],
    ]);
    expect(hasQuorums(first.next!, (member) => member < 4)).toBe(true);
    expect(hasQuorums(second.next!, (member) => member < 5)).toBe(true);
  });

  it('replaces a member before it adds one', () => {
    const view = joined(joined(founded('abc'), 'd'), 'e', { replaces: 3 });
    expect(plannerOf(view).step(beating([1, 2, 4, 5]), 0)!.next!.members).toEqual([1, 2, 5]);
  });

  it('gives a change up when the new owners have had no quorum for a while', () => {
    const planner = plannerOf(plannerOf(joined(joined(founded('a'), 'b'), 'c')).step(beating([1, 2, 3]), 0)!);
    expect(planner.step(beating([1]), 5)).toBeUndefined();
    expect(planner.step(beating([1]), 6)).toMatchObject({ layout: { copies: 1 }, next: undefined });
  });

  it.each([
    ['leaves an old member behind', 3, [1, 2, 3, 4], [0, 0, 4, 0]],
    ['goes back without a newcomer', 4, [1, 2, 3], [0, 0, 0, 0]],
  ])('waits for a new owner as long as it makes progress, and then %s', (_, slow, owners, behindSince) => {
    const planner = plannerOf(plannerOf(joined(founded('abc'), 'd')).step(beating([1, 2, 3, 4]), 0)!);
    const at = (nowMs: number, progress: number) =>
      planner.step(beating([1, 2, 3, 4], { [slow]: { partitionsLeft: 9, progress } }), nowMs);
    expect([at(0, 1), at(100, 2), at(160, 2)]).toEqual([undefined, undefined, undefined]);
    const { layout, members } = at(161, 2)!;
    expect([layout.members, members.map((member) => member.behindSince)]).toEqual([owners, behindSince]);
  });

  describe('with a member that does not answer', () => {
    const joint = plannerOf(joined(founded('abcd'), 'e')).step(beating([1, 2, 3, 4, 5]), 0)!;
    const others = beating([1, 2, 4, 5]);

    it('soon ends a change without it if it was down from the beginning', () => {
      const planner = plannerOf(joint);
      expect(planner.step(others, 5)).toBeUndefined();
      expect(planner.step(others, 6)!.members.map(({ behindSince }) => behindSince)).toEqual([
        0,
        0,
        joint.epoch + 1,
        0,
        0,
      ]);
    });

    it('gives it time to restart if it has answered during the change', () => {
      const planner = plannerOf(joint);
      planner.step(beating([1, 2, 3, 4, 5], { 3: { partitionsLeft: 9 } }), 0);
      expect(planner.step(others, 60)).toBeUndefined();
    });

    it('never ends a change without its newcomer', () => {
      expect(plannerOf(joint).step(beating([1, 2, 3, 4]), 6)).toBeUndefined();
    });
  });

  it('places copies by the zones and weights that members were started with', () => {
    const started = Object.fromEntries(
      ['x', 'x', 'y', 'y', 'z', 'z'].map((zone, index) => [index + 1, { zone, weight: index === 0 ? 3 : 1 }]),
    );
    const heartbeats = beating([1, 2, 3, 4, 5, 6], started);
    const view = finalView(plannerOf(founded('abcdef')).step(heartbeats, 0)!, []);
    const lists = ownerLists(view.layout);
    expect(
      new Set(
        lists.map((owners) =>
          owners
            .map((member) => started[member]!.zone)
            .sort()
            .join(''),
        ),
      ),
    ).toEqual(new Set(['xyz']));
    expect(lists.filter((owners) => owners.includes(1))).toHaveLength(48);
    expect(view.layout.voters).toEqual([1, 3, 5, 2, 4]);
    expect(plannerOf(view).step(heartbeats, 0)).toBeUndefined();
  });

  it('replaces a member that is gone in one move, and never gives its number again', () => {
    const before = founded('abc');
    const joint = plannerOf(joined(before, 'd', { replaces: 3 })).step(beating([1, 2, 4]), 0)!;
    const { moves, failuresTolerated } = forecast(before, joint, beating([1, 2]));
    expect([moves.map(({ bytesReceived }) => bytesReceived), failuresTolerated]).toEqual([
      [0, 0, 0, 6_400],
      0,
    ]);
    expect(joined(finalView(joint, []), 'c').members.map(({ number }) => number)).toEqual([1, 2, 4, 5]);
  });
});

describe('what an operator asks for', () => {
  it.each([
    ['too few members would be left', () => without(founded('abc'), ['a'])],
    ['x is not a member; the members are a, b, c', () => without(founded('abc'), ['x'])],
    ['5 copies need as many members', () => withFactor(founded('abc'), 5, () => true)],
    ['a is a member already', () => joined(founded('abc'), 'a')],
    ['b is the address of b', () => joined(founded('abc'), 'd', { address: 'b' })],
  ])('is refused: %s', (message, change) => {
    expect(change).toThrow(message);
  });
});

describe('a change that gives back partitions which are still being dropped', () => {
  const all = () => true;
  const single = finalView(withFactor(founded('abc'), 1, all), []);
  const joint = withFactor(single, 3, all);
  const givenAway = (member: number) => ({
    suspects: new Set(
      [...allPartitions].filter((each) => !ownerLists(single.layout)[each]!.includes(member)),
    ),
  });
  const dropping = beating([1, 2, 3], { 1: givenAway(1), 2: givenAway(2), 3: givenAway(3) });

  it('waits, and begins by itself', () => {
    expect([canBegin(joint, dropping), canBeginAfterDrops(joint, dropping)]).toEqual([false, true]);
    const planner = plannerOf(postponed(joint));
    expect(planner.step(dropping, 0)).toBeUndefined();
    expect(planner.step(beating([1, 2, 3]), 1)).toMatchObject({ next: joint.next, planned: undefined });
  });

  it('is given up if the drops make no progress', () => {
    const planner = plannerOf(postponed(joint));
    planner.step(dropping, 0);
    expect(planner.step(dropping, 61)).toMatchObject({ next: undefined, planned: undefined });
  });
});

describe('a member with too little memory', () => {
  const waiting = joined(joined(founded('abc'), 'd'), 'e');
  const joint = plannerOf(waiting).step(beating([1, 2, 3, 4]), 0)!;

  it('waits, and lets the next newcomer pass', () => {
    const planner = plannerOf(waiting);
    const begun = planner.step(beating([1, 2, 3, 4, 5], { 4: { memoryBytesMax: 4_799 } }), 0);
    expect(begun!.next!.members).toEqual([1, 2, 3, 5]);
    expect(planner.shortages).toEqual([{ member: 4, bytesNeeded: 4_800, bytesMax: 4_799 }]);
  });

  it('may still replace a full machine of its own size', () => {
    const full = { memoryBytes: 7_000, memoryBytesMax: 6_400 };
    const view = joined(founded('abc'), 'd', { replaces: 3 });
    expect(plannerOf(view).step(beating([1, 2, 4], { 1: full, 2: full, 4: full }), 0)).toBeDefined();
  });

  it.each([
    ['fills up', { hasFilledUp: true }],
    ['no longer fits what the others hold', { memoryBytesMax: 4_000 }],
  ])('makes the change go back if it %s', (_, state) => {
    const back = plannerOf(joint).step(beating([1, 2, 3, 4], { 4: state }), 0);
    expect(back).toMatchObject({ layout: waiting.layout, next: undefined });
    expect(plannerOf(back!).step(beating([1, 2, 3, 4], { 4: state }), 0)).toBeUndefined();
  });

  it('does not hold up a change that gives it room', () => {
    const heartbeats = beating([1, 2, 3, 4], { 1: { hasFilledUp: true, memoryBytesMax: 1 } });
    expect(plannerOf(joint).step(heartbeats, 0)!.layout.members).toEqual([1, 2, 3, 4]);
  });
});

describe('a removal that waits for a cache to shrink', () => {
  const planned = postponed(without(founded('abcd'), ['d']));
  const holding = (memoryBytes: number) => {
    const eviction = { prefixes: ['cache:'], keptBytes: memoryBytes, memoryBytesMax: 1_000, isReady: true };
    const state = { memoryBytes, memoryBytesMax: 1_000, eviction };
    return beating([1, 2, 3, 4], { 1: state, 2: state, 3: state, 4: state });
  };
  const longMs = 1_000_000;

  it('waits as long as the cache shrinks, and begins once there is room to spare', () => {
    const planner = plannerOf(planned);
    expect(planner.step(holding(900), 0)).toBeUndefined();
    expect(planner.step(holding(700), longMs)).toBeUndefined();
    expect(planner.step(holding(600), longMs)?.next).toEqual(planned.planned);
  });

  it.each([
    ['begins if it just fits', 700, planned.planned],
    ['is given up if it does not fit', 900, undefined],
  ])('%s when the cache has stopped shrinking', (_, memoryBytes, next) => {
    const planner = plannerOf(planned);
    planner.step(holding(memoryBytes), 0);
    expect(planner.step(holding(memoryBytes - 1), longMs)).toMatchObject({ next, planned: undefined });
  });
});

describe('a newcomer to a cache', () => {
  const replacing = joined(founded('abc'), 'd', { replaces: 3 });

  /** The newcomer would have to hold 6,400 bytes. */
  function stepWith({ view = replacing, pinnedShare = 0.1, limit = 3_000, replacedLimit = 0 }) {
    const eviction = { prefixes: ['cache:'], keptBytes: 0, memoryBytesMax: limit, isReady: true };
    const planner = plannerOf(view, {
      pinnedShare: () => pinnedShare,
      lastMemoryLimitOf: () => replacedLimit || undefined,
    });
    const due = planner.step(beating([1, 2, 4], { 4: { memoryBytesMax: limit, eviction } }), 0);
    return { due, shortages: planner.shortages };
  }

  it('makes the cache shrink if it replaces a member of about its size', () => {
    const { due } = stepWith({ replacedLimit: 3_100 });
    expect(due).toMatchObject({ next: undefined, planned: { members: [1, 2, 4] } });
  });

  it('replaces a member at once if the cache just fits', () => {
    const { due } = stepWith({ limit: 6_500, replacedLimit: 6_500 });
    expect(due?.next?.members).toEqual([1, 2, 4]);
  });

  it.each([
    ['the keys that may not be evicted do not fit', { replacedLimit: 3_000, pinnedShare: 0.9 }],
    ['it is only added', { replacedLimit: 3_000, view: joined(founded('abc'), 'd') }],
    ['it is smaller than the member that it replaces', { replacedLimit: 4_000 }],
    ['it is smaller than all others, and the limit of the replaced member is unknown', {}],
  ])('waits and evicts nothing if %s', (_, scene) => {
    expect(stepWith(scene)).toMatchObject({ due: undefined, shortages: [{ member: 4 }] });
  });
});

it('the first voter that counts proposes', () => {
  expect(proposerOf(founded('abc'), beating([2, 3], { 2: { isAdmitted: false } }))).toBe(3);
});
