import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { founded } from '../test/views.js';
import { homeOrders } from './homes.js';
import { nextLayout, ownerLists } from './layout.js';
import { firstView } from './successors.js';
import type { View } from './view.js';

function viewOf(weights: readonly number[], { isGrouped = true, replicationFactor = 3 } = {}): View {
  const founders = weights.map((_, index) => ({ id: `n${index}`, address: `n${index}` }));
  const first = firstView(founders, { partitions: 256, replicationFactor, isGrouped });
  const members = first.members.map((member, index) => ({ ...member, weight: weights[index]! }));
  return { ...first, members, layout: nextLayout(first.layout, members, replicationFactor, { isGrouped }) };
}

function drawnViews({ isGrouped }: { readonly isGrouped: boolean }): View[] {
  const random = createSeededRandom(1);
  return Array.from({ length: 60 }, () => {
    const weights = Array.from({ length: 1 + random.below(8) }, () => random.pick([0.5, 1, 1, 2, 3]));
    return viewOf(weights, { isGrouped, replicationFactor: random.pick([1, 3, 3, 3, 5]) });
  });
}

/** Returns of how many partitions each member is the home. */
function countsOf(view: View): number[] {
  const orders = homeOrders(view);
  return view.members.map(({ number }) => orders.filter(([home]) => home === number).length);
}

function setsOf(view: View) {
  const orders = homeOrders(view);
  return [...new Set(orders)].map((order) => ({
    order,
    size: orders.filter((each) => each === order).length,
  }));
}

const nameOf = (owners: readonly number[]) => owners.toSorted().join();
const highestLoad = ({ members }: View, counts: readonly number[]) =>
  Math.max(...members.map(({ weight }, index) => counts[index]! / weight));

describe('rule *Ballots*: homes', () => {
  const grouped = drawnViews({ isGrouped: true });
  const views = [...grouped, ...drawnViews({ isGrouped: false })];

  it('give each replica set one order of exactly its owners', () => {
    for (const view of views) {
      const names = ownerLists(view.layout).map(nameOf);
      expect(homeOrders(view).map(nameOf)).toEqual(names);
      expect(setsOf(view)).toHaveLength(new Set(names).size);
    }
  });

  it('leave no set that another owner could take with a lower load for its weight', () => {
    for (const view of views) {
      const counts = countsOf(view);
      const loadOf = (member: number, more: number) =>
        (counts[member - 1]! + more) / view.members[member - 1]!.weight;
      for (const { order, size } of setsOf(view))
        for (const other of order) expect(loadOf(other, size)).toBeGreaterThanOrEqual(loadOf(order[0]!, 0));
    }
  });

  it('burden the busiest member at most a quarter more than the best of all choices', () => {
    for (const view of grouped) {
      const best = ([set, ...rest]: ReturnType<typeof setsOf>, counts: number[]): number =>
        set === undefined
          ? highestLoad(view, counts)
          : Math.min(
              ...set.order.map((home) => best(rest, counts.with(home - 1, counts[home - 1]! + set.size))),
            );
      const none = view.members.map(() => 0);
      expect(highestLoad(view, countsOf(view))).toBeLessThanOrEqual(1.25 * best(setsOf(view), none));
    }
  });

  it('give no member of an even, grouped cluster two sets', () => {
    for (let nodes = 3; nodes <= 20; nodes += 1) {
      const sets = setsOf(viewOf(Array.from({ length: nodes }, () => 1)));
      expect(new Set(sets.map(({ order }) => order[0])).size).toBe(sets.length);
    }
  });

  it('choose the heaviest of three members', () => {
    expect(countsOf(viewOf([1, 2, 1]))).toEqual([0, 256, 0]);
  });

  it('stay as they are in a joint view, where the added owners come last', () => {
    const { members, layout: next } = founded('abcde');
    const stable = founded('abcd');
    const orders = homeOrders({ ...stable, members, next });
    expect(orders.map((order) => order.slice(0, 3))).toEqual(homeOrders(stable));
    for (const [partition, owners] of ownerLists(next).entries())
      expect(orders[partition]).toEqual(expect.arrayContaining([...owners]));
  });

  it('pass over the owners that a recovery has given up', () => {
    const view = founded('abc');
    const layout = { ...view.layout, owners: [0, 0, 0, 0, 2, 0] };
    expect(homeOrders({ ...view, layout })).toEqual([[], [2]]);
  });

  it('never change, because the members of all releases must agree on them', () => {
    const orders = setsOf(founded('abcde')).map(({ order }) => order.join(''));
    expect(orders.join(' ')).toBe('412 512 451 123 245 342 341 534 135 235');
  });
});
