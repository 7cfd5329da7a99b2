import { describe, expect, it } from '@jest/globals';

import { soundViewDecisions } from './decisions.js';
import { forecast } from './forecast.js';
import { hasQuorums, ownerLists } from './layout.js';
import { noVotes } from './paxos.js';
import { type Heartbeat, Planner } from './planner.js';
import { finalView, firstView, recoveryView, withFactor, withNewcomer, without } from './successors.js';
import { isStandby, type View } from './view.js';

const founded = (ids: string) =>
  firstView(
    ids.split('').map((id) => ({ id, address: id })),
    { partitions: 64, replicationFactor: 3 },
  );
const joined = (view: View, id: string, more = {}) => withNewcomer(view, { id, address: id, ...more });
const plannerOf = (view: View) =>
  new Planner(view, { noQuorumMs: 5, noProgressMs: 60, decisions: soundViewDecisions }, 0);

function beating(members: number[], changes: Record<number, Partial<Heartbeat>> = {}) {
  const well = {
    isAdmitted: true,
    isRebuilding: false,
    hasLostDisk: false,
    areVotesWhole: true,
    votes: noVotes,
  };
  const figures = { partitionsLeft: 0, progress: 0, bytes: 6_400, zone: '', weight: 0 };
  return new Map(members.map((member) => [member, { ...well, ...figures, ...changes[member] }]));
}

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

  it('waits for a new owner as long as it makes progress, and then leaves it behind', () => {
    const planner = plannerOf(plannerOf(joined(founded('abc'), 'd')).step(beating([1, 2, 3, 4]), 0)!);
    const at = (nowMs: number, progress: number) =>
      planner.step(beating([1, 2, 3, 4], { 4: { partitionsLeft: 9, progress } }), nowMs);
    expect([at(0, 1), at(100, 2), at(160, 2)]).toEqual([undefined, undefined, undefined]);
    expect(at(161, 2)?.members.map(({ behindSince }) => behindSince)).toEqual([0, 0, 0, 4]);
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
    ['x is no member; they are a, b, c', () => without(founded('abc'), ['x'])],
    ['5 copies need as many members', () => withFactor(founded('abc'), 5, () => true)],
    ['a is a member already', () => joined(founded('abc'), 'a')],
    ['b is the address of b', () => joined(founded('abc'), 'd', { address: 'b' })],
  ])('is refused: %s', (message, change) => {
    expect(change).toThrow(message);
  });

  it('a recovery says which partitions are lost, and which in doubt', () => {
    const view = founded('abcd');
    const recovery = recoveryView(view, view.members.slice(0, 1), () => true);
    expect(forecast(view, recovery, beating([1]))).toMatchObject({
      partitionsLost: 16,
      partitionsInDoubt: 48,
    });
  });
});
