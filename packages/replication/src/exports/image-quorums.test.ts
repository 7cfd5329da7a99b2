import { expect, it } from '@jest/globals';

import type { JointOwners, Placement } from '../ports.js';
import { ImageQuorums, type SuspectsByMember } from './image-quorums.js';

function quorumsOf(placement: Placement, partitions = 4): ImageQuorums {
  return new ImageQuorums('quorum', { placement, partitions, replicationFactor: 3 });
}

function present(members: number[], suspects: Record<number, number[]> = {}): SuspectsByMember {
  return new Map(members.map((member) => [member, new Set(suspects[member])]));
}

const stable: Placement = { self: 2, owners: () => [1, 2, 3] };
const joint: JointOwners = { old: [1, 2, 3], next: [1, 2, 4] };
const joining: Placement = { self: 4, owners: () => [1, 2, 3, 4], joint: () => joint };

it.each([0, 1, 2, 3])('counts no owner in a partition in which it is suspect: %i', (suspect) => {
  const quorums = quorumsOf(stable);
  const next = (suspect + 1) % 4;
  expect(quorums.areAmong(present([2, 3], { 2: [suspect] }))).toBe(false);
  const { members, quorumOf } = quorums.chooseAmong(present([1, 2, 3], { 2: [suspect], 3: [next] }));
  expect([...members].sort()).toEqual([1, 2, 3]);
  expect([quorumOf(suspect), quorumOf(next)]).toEqual([
    [1, 3],
    [1, 2],
  ]);
});

it('needs a quorum of the old owners and a majority of the new ones during a change', () => {
  const quorums = quorumsOf(joining);
  expect(quorums.areAmong(present([1, 2]))).toBe(true);
  expect(quorums.areAmong(present([1, 3, 4]))).toBe(true);
  expect(quorums.areAmong(present([1, 3]))).toBe(false);
  expect(quorums.areAmong(present([1, 4]))).toBe(false);
  expect(quorums.areAmong(present([1, 3, 4], { 4: [2] }))).toBe(false);
});

it('reads only old owners during a change', () => {
  const { members, quorumOf } = quorumsOf(joining).chooseAmong(present([1, 2, 3, 4]));
  expect([[...members], quorumOf(0)]).toEqual([
    [1, 2],
    [1, 2],
  ]);
});

it('looks up as many owners with 65,536 partitions as with 16, after the first moment of a view', () => {
  const lookupsWith = (partitions: number): number => {
    let lookups = 0;
    const owners = (partition: number): number[] => {
      lookups += 1;
      return partition % 2 === 0 ? [1, 2, 3] : [4, 5, 6];
    };
    const placement = { self: 1, owners };
    quorumsOf(placement, partitions);
    lookups = 0;
    const quorums = quorumsOf(placement, partitions);
    const members = present([1, 2, 3, 4, 5, 6]);
    expect(quorums.areAmong(members)).toBe(true);
    expect([...quorums.chooseAmong(members).members]).toEqual([1, 2, 4, 5]);
    return lookups;
  };
  expect(lookupsWith(65_536)).toBe(lookupsWith(16));
});
