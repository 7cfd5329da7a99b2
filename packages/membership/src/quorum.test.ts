import { describe, expect, it } from '@jest/globals';

import { beating, behind, founded, joined, wiped } from '../test/views.js';
import type { Heartbeat } from './heartbeat.js';
import { ownerLists } from './layout.js';
import { canBegin } from './planner.js';
import { judgeQuorums, replicaSetsOf } from './quorum.js';
import { planRecovery } from './recovery.js';
import { finalView, withFactor, without, withOwners } from './successors.js';
import type { View } from './view.js';

type Changes = Record<number, Partial<Heartbeat>>;

const stateOf = (view: View, members: number[], changes?: Changes) =>
  judgeQuorums(replicaSetsOf(view), beating(members, changes)).overall;
const growing = (ids: string, id: string) => {
  const view = joined(founded(ids), id);
  return withOwners(view, view.members.slice(-1));
};
const unknown = { ...wiped, isAdmitted: false };

describe('the quorums of three members', () => {
  it.each<[string, number[], Changes, string]>([
    ['one is down', [1, 2], {}, 'present'],
    ['two are down', [1], {}, 'lost'],
    ['one is down and one missed a transfer', [1, 2], { 2: behind }, 'healing'],
    ['one is down and both others missed a transfer', [1, 2], { 1: behind, 2: behind }, 'lost'],
    ['one is down and one lost its disk', [1, 2], { 2: wiped }, 'lost'],
    ['one is down and one is not admitted', [1, 2], { 2: { isAdmitted: false } }, 'lost'],
    ['two lost their disks and are back', [1, 2, 3], { 2: unknown, 3: unknown }, 'healing'],
    ['one is down and one lost its votes', [1, 2], { 2: { areVotesWhole: false } }, 'lost'],
  ])('when %s', (_, members, changes, state) => {
    expect(stateOf(founded('abc'), members, changes)).toBe(state);
  });
});

it('a partition whose only copy was lost with a disk does not heal', () => {
  expect(stateOf(founded('abc', 1), [1, 2, 3], { 2: wiped })).toBe('lost');
});

it('new owners without a quorum heal, because the change is given up', () => {
  expect(stateOf(growing('abc', 'd'), [1, 2])).toBe('healing');
});

it('a recovery ends by itself unless a further member is lost', () => {
  const { view } = planRecovery(founded('abcde'), beating([1, 2]), 1);
  expect([stateOf(view, [1, 2]), stateOf(view, [1])]).toEqual(['healing', 'lost']);
});

it('in every state of four members a dead one can be removed, or the cluster heals, or it can be recovered', () => {
  const view = founded('abcd');
  const states = [{}, behind, wiped, unknown];
  const seen = new Set<string>();
  for (const b of states)
    for (const c of states)
      for (const d of states) {
        const changes = { 2: b, 3: c, 4: d };
        const state = stateOf(view, [2, 3, 4], changes);
        expect(canBegin(without(view, ['a']), beating([2, 3, 4], changes))).toBe(state === 'present');
        seen.add(state);
      }
  expect(seen.size).toBe(3);
});

describe('a recovery', () => {
  const lossesOf = (view: View, members: number[], changes?: Changes) => {
    const { lostPartitions, doubtfulPartitions } = planRecovery(view, beating(members, changes), members[0]!);
    return [lostPartitions.length, doubtfulPartitions.length];
  };

  it.each<[string, string, number[], Changes, number[]]>([
    ['one of four is left', 'abcd', [1], {}, [16, 48]],
    ['the other survivor lost its disk', 'abc', [1, 2], { 2: unknown }, [0, 64]],
    ['both survivors lost their disks', 'abc', [1, 2], { 1: unknown, 2: unknown }, [64, 0]],
    ['the other survivor only missed a transfer', 'abc', [1, 2], { 2: behind }, [0, 0]],
    ['both survivors missed a transfer', 'abc', [1, 2], { 1: behind, 2: behind }, [0, 64]],
  ])('says which partitions are lost and which in doubt when %s', (_, ids, members, changes, losses) => {
    expect(lossesOf(founded(ids), members, changes)).toEqual(losses);
  });

  it('keeps fewer copies where the survivors lack the memory for all', () => {
    const factorWith = (memoryBytesMax: number) => {
      const limits = Object.fromEntries([1, 2, 3].map((member) => [member, { memoryBytesMax }]));
      return planRecovery(founded('abcdef'), beating([1, 2, 3], limits), 1).view.next!.replicationFactor;
    };
    expect([12_800, 9_000, 6_400].map(factorWith)).toEqual([3, 2, 1]);
  });

  it('keeps what a member with a new disk has rebuilt already', () => {
    expect(lossesOf(founded('abc'), [1], { 1: { ...wiped, suspects: new Set([7]) } })).toEqual([1, 63]);
  });

  it('takes the copies of a newcomer only if its transfer was finished', () => {
    const view = growing('abc', 'd');
    expect([lossesOf(view, [4]), lossesOf(view, [4], { 4: { partitionsLeft: 1 } })]).toEqual([
      [16, 48],
      [64, 0],
    ]);
  });

  it('doubts even what a survivor would own alone after a change, which the others may have rolled back', () => {
    expect(
      lossesOf(
        withFactor(founded('abc'), 1, () => true),
        [3],
      ),
    ).toEqual([0, 64]);
  });

  it('does not merge from a newcomer in the place of an owner that is left', () => {
    const { view } = planRecovery(growing('abc', 'd'), beating([1, 2, 4]), 1);
    expect(ownerLists(view.layout).flat()).not.toContain(4);
  });

  const epochsOf = (view: View, survivors: number[]) =>
    survivors.map((author) => planRecovery(view, beating(survivors), author).view.epoch);

  it('outranks a recovery whose author died before it told anybody, even if a change has ended since', () => {
    const joint = without(founded('abcdef'), ['f']);
    const untold = Math.max(...epochsOf(joint, [1, 2, 3]));
    for (const view of [joint, finalView(joint, [])])
      expect(Math.min(...epochsOf(view, [1, 2]))).toBeGreaterThan(untold + 100);
  });

  it('shares no epoch with one that another survivor begins at the same time, nor with its final view', () => {
    const epochs = epochsOf(founded('abcdef'), [1, 3, 6]).flatMap((epoch) => [epoch, epoch + 1]);
    expect(new Set(epochs).size).toBe(6);
  });
});
