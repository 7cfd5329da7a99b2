import { describe, expect, it, jest } from '@jest/globals';

import type { Health, KeyBounds, RangeResult } from '../src/index.js';
import { bytes, type Cluster, type ClusterOptions, createCluster, inTime, textOf } from './model/cluster.js';

const everything = { from: bytes(''), before: bytes(''), reverse: false, consistency: 'quorum' } as const;
const keys = Array.from({ length: 1_200 }, (_, index) => `key ${String(index).padStart(4, '0')}`);

const clusterOf = (replicaSets: number[][], options: ClusterOptions = {}) =>
  createCluster({ members: Math.max(...replicaSets.flat()), replicaSets, partitions: 64, ...options });

/** Returns the members that have been asked for a page. */
const askedIn = ({ members }: Cluster) =>
  members.filter(({ arrived }) => arrived.readRange > 0).map(({ number }) => number);

describe('a range beside members that hang', () => {
  /** Member 1 asks itself, 2 and 3. Only 5 can stand in for 2, and only 4 and 5 together for 3. */
  async function hanging(...numbers: number[]) {
    const avoided = new Set<number>();
    const probe = jest.fn();
    const health: Health = {
      sickness: undefined,
      avoided,
      probe,
      probeNow: () => undefined,
      isSilent: () => false,
      turnsAway: () => false,
    };
    const sets = [
      [1, 3, 4],
      [2, 3, 5],
    ];
    const cluster = await clusterOf(sets, { health });
    for (const number of numbers) cluster.members[number - 1]!.link = 'hangs';
    const answered = jest.fn();
    cluster.members[0]!.coordinator.range({ ...everything, limit: 10 }).then(answered, () => undefined);
    await cluster.timers.advanceAsync(1_000);
    return { cluster, avoided, probe, answered };
  }

  it('asks the one member that owns the partitions of the late one', async () => {
    const { cluster, answered } = await hanging(2);
    expect(answered).toHaveBeenCalled();
    expect(askedIn(cluster)).toEqual([1, 2, 3, 5]);
  });

  it('asks only one more member while the late ones may just be overloaded', async () => {
    const { cluster } = await hanging(1, 2, 3);
    expect(askedIn(cluster)).toEqual([1, 2, 3, 4]);
  });

  it('has the late member probed, and asks several in its place once it is sick', async () => {
    const { cluster, avoided, probe, answered } = await hanging(3);
    expect(probe).toHaveBeenCalledWith(3);
    expect(answered).not.toHaveBeenCalled();
    avoided.add(3);
    await cluster.timers.advanceAsync(100);
    expect(answered).toHaveBeenCalled();
  });
});

describe('a range with a limit', () => {
  const groups = [
    [1, 2, 3],
    [4, 5, 6],
    [7, 8, 9],
    [10, 11, 12],
  ];
  /** Member 1 owns every partition, and member 2 three quarters of them. */
  const unequal = [
    [1, 2, 3],
    [1, 2, 4],
    [1, 2, 5],
    [1, 6, 7],
  ];

  async function filled(replicaSets: number[][], isDeleted: (index: number) => boolean = () => false) {
    const cluster = await clusterOf(replicaSets);
    const { coordinator } = cluster.members[0]!;
    const writes = keys.map((name, index) => {
      const request = { key: bytes(name), consistency: 'all', wantPrevious: false } as const;
      return isDeleted(index)
        ? coordinator.delete(request)
        : coordinator.put({ ...request, value: bytes('v') });
    });
    await inTime(cluster, Promise.all(writes));
    // A scan reads in key order only where the owners have sorted their keys.
    await inTime(cluster, coordinator.range({ ...everything, limit: 1, consistency: 'all' }));
    return { cluster, coordinator };
  }

  it.each([
    ['three members', [[1, 2, 3]], [100, 100]],
    ['equal members', groups, Array<number>(11).fill(45)],
    ['unequal members', unequal, [100, 100, 45, 45, 45, 45]],
  ])('asks each of %s for its share, and fills the page', async (_, replicaSets, expected) => {
    const { cluster, coordinator } = await filled(replicaSets);
    const spies = cluster.members.map(({ replica }) => jest.spyOn(replica, 'readRange'));
    const { entries } = await inTime(cluster, coordinator.range({ ...everything, limit: 100 }));
    expect(entries.map(({ key }) => textOf(key))).toEqual(keys.slice(0, 100));
    expect(
      spies.flatMap(({ mock }) => mock.calls.map(([{ limit, valuesMax }]) => valuesMax ?? limit)),
    ).toEqual(expected);
  });

  it('asks each owner for a whole page if the listing has no limit', async () => {
    const { cluster, coordinator } = await filled(groups);
    const spy = jest.spyOn(cluster.members[0]!.replica, 'readRange');
    await inTime(cluster, coordinator.range({ ...everything, limit: 0 }));
    expect(spy.mock.calls.map(([{ valuesMax }]) => valuesMax)).toEqual([undefined]);
  });

  it.each([false, true])('finds every live key among many tombstones, with reverse %s', async (reverse) => {
    const isDeleted = (index: number) => index % 7 !== 0 || (index > 300 && index < 900);
    const { cluster, coordinator } = await filled(unequal, isDeleted);
    const found: string[] = [];
    for (let rest: KeyBounds | undefined = { ...everything, reverse }; rest !== undefined;) {
      const page: RangeResult = await inTime(
        cluster,
        coordinator.range({ ...everything, ...rest, limit: 50 }),
      );
      found.push(...page.entries.map(({ key }) => textOf(key)));
      rest = page.rest;
    }
    const live = keys.filter((_, index) => !isDeleted(index));
    expect(found).toEqual(reverse ? live.toReversed() : live);
  });

  it('fills its page in one round although half of the keys are deleted', async () => {
    const { cluster, coordinator } = await filled(groups, (index) => index % 2 === 0);
    const spy = jest.spyOn(cluster.members[0]!.replica, 'readRange');
    const { entries } = await inTime(cluster, coordinator.range({ ...everything, limit: 100 }));
    expect([entries.length, spy.mock.calls.length]).toEqual([100, 1]);
  });

  it('ends the page of an owner after its share of values', async () => {
    const { cluster, coordinator } = await filled(groups);
    const spy = jest.spyOn(cluster.members[0]!.replica, 'readRange');
    await inTime(cluster, coordinator.range({ ...everything, limit: 100 }));
    expect(await spy.mock.results[0]!.value).toHaveProperty('records.length', 45);
  });
});
