import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import {
  type Assignment,
  claimGroups,
  claimInOrder,
  movedShares,
  replicaSets,
  type RingMember,
  sharesByMember,
} from './index.js';

const ring = { partitions: 1_024, replicationFactor: 3 };

function members(count: number, more: (index: number) => Partial<RingMember> = () => ({})): RingMember[] {
  return Array.from({ length: count }, (_, index) => ({
    id: `m${index}`,
    number: index + 1,
    ...more(index),
  }));
}

const grouped = (list: RingMember[], previous?: Assignment) =>
  claimGroups(previous, { ...ring, members: list });

/** With three copies, the loss of two members that share a set costs its keys their quorum. */
function fatalPairs(assignment: Assignment): number {
  const pairs = replicaSets(assignment).flatMap(([a, b, c]) => [`${a} ${b}`, `${a} ${c}`, `${b} ${c}`]);
  return new Set(pairs).size;
}

describe('claimGroups', () => {
  it('puts equal members into separate groups, of which one takes the rest', () => {
    const counts = [3, 4, 5, 6, 7, 9, 11, 12, 24].map((count) => replicaSets(grouped(members(count))).length);
    expect(counts).toEqual([1, 4, 4, 2, 5, 3, 6, 4, 8]);
  });

  it.each<[string, (index: number) => Partial<RingMember>]>([
    ['three zones', (index) => ({ zone: `z${index % 3}` })],
    ['six machines', (index) => ({ zone: `z${index >> 2}` })],
    ['two weights', (index) => ({ weight: 1 + (index % 2) })],
  ])('finds separate groups among 24 members of %s', (_, more) => {
    expect(replicaSets(grouped(members(24, more)))).toHaveLength(8);
  });

  it.each([1, 2])(
    'grows from 3 to 48 members and back, even and with few sets and moves: seed %i',
    (seed) => {
      const random = createSeededRandom(seed);
      const lists = Array.from({ length: 46 }, (_, index) => members(3 + index));
      while (lists.at(-1)!.length > 3)
        lists.push(lists.at(-1)!.toSpliced(random.below(lists.at(-1)!.length), 1));
      let now = grouped(lists[0]!);
      let overLeast = 0;
      lists.slice(1).forEach((list, index) => {
        const before = now;
        now = grouped(list, before);
        overLeast += movedShares(before, now) / (3_072 / Math.max(list.length, lists[index]!.length));
        const shares = [...sharesByMember(now).values()];
        expect(Math.max(...shares.map(({ replicas }) => replicas))).toBe(Math.ceil(3_072 / list.length));
        expect(Math.max(...shares.map(({ primaries }) => primaries))).toBeLessThanOrEqual(
          1_024 / list.length + 1,
        );
        if (list.length === 24) expect(fatalPairs(now)).toBe(24);
      });
      expect(overLeast / (lists.length - 1)).toBeLessThanOrEqual(2.2);
    },
  );

  it('changes nothing without a change, and ignores the order of the members', () => {
    const list = members(11, (index) => ({ weight: 1 + index / 7, zone: `z${index % 4}` }));
    const before = grouped(list);
    expect(grouped(list, before)).toEqual(before);
    expect(grouped(list.toReversed())).toEqual(before);
  });

  it('moves partitions only to the newcomer when it replaces a member', () => {
    const list = members(11, (index) => ({ weight: 1 + (index % 3) }));
    const before = grouped(list);
    for (const [index, member] of list.entries()) {
      const after = grouped(list.with(index, { ...member, id: 'new', number: 99 }), before);
      expect(movedShares(before, after)).toBe(sharesByMember(after).get(99)!.replicas);
    }
  });

  it('forms groups again after the factor went down and up', () => {
    let now = grouped(members(12));
    const counts = [4, 2, 3].map((replicationFactor) => {
      now = claimGroups(now, { ...ring, replicationFactor, members: members(12) });
      return replicaSets(now).length;
    });
    expect([counts[0], counts[1]! <= 12, counts[2]]).toEqual([3, true, 4]);
  });

  it('groups a scattered assignment, and leaves a part of the copies where they are', () => {
    const scattered = claimInOrder(members(12), ring);
    const after = grouped(members(12), scattered);
    expect([replicaSets(scattered).length > 200, replicaSets(after).length]).toEqual([true, 4]);
    expect(movedShares(scattered, after)).toBeLessThan(0.55 * 3_072);
  });

  it('gives the same on every machine: a committed example', () => {
    const { owners } = claimGroups(undefined, { members: members(7), partitions: 8, replicationFactor: 3 });
    expect(owners.join(' ')).toBe('1 3 2 2 1 3 3 2 1 1 3 2 5 6 4 7 4 5 4 6 7 6 7 5');
  });

  it('refuses what claim refuses', () => {
    expect(() => grouped([])).toThrow('members is empty');
    expect(() => claimGroups(grouped(members(3)), { ...ring, partitions: 8, members: members(3) })).toThrow(
      'the number is fixed',
    );
  });
});
