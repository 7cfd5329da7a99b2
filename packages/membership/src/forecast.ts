import { failuresTolerated, ownerLists, partitionsOf } from './layout.js';
import type { Heartbeats } from './planner.js';
import type { View } from './view.js';

/** What a change would move, for the operator who thinks of it. */
export interface Forecast {
  readonly moves: Move[];
  /** Members that may fail meanwhile, beside those that are down, without an operation failing. */
  readonly failuresTolerated: number;
  /** Of a recovery: partitions of which no copy is left, … */
  readonly partitionsLost: number;
  /** … and those whose copies may all have missed an acknowledged write. */
  readonly partitionsInDoubt: number;
}

export interface Move {
  readonly id: string;
  readonly partitionsBefore: number;
  readonly partitionsAfter: number;
  readonly partitionsReceived: number;
  /** Estimated from the mean size of a partition. */
  readonly bytesReceived: number;
}

export function forecast(before: View, after: View, heartbeats: Heartbeats): Forecast {
  const { layout, next = layout } = after;
  const [owned, kept, planned] = [ownerLists(before.layout), ownerLists(layout), ownerLists(next)];
  const share = (lists: typeof owned, member: number): number =>
    lists.filter((list) => list.includes(member)).length;
  const holders = [...heartbeats].filter(([member]) => share(kept, member) > 0);
  const bytesEach =
    sum(holders.map(([, { bytes }]) => bytes)) /
    Math.max(1, sum(holders.map(([member]) => share(kept, member))));
  const everybody = new Map([...before.members, ...after.members].map(({ number, id }) => [number, id]));
  const moves = [...everybody].map(([member, id]): Move => {
    const received = planned.filter(
      (list, partition) => list.includes(member) && !kept[partition]!.includes(member),
    ).length;
    return {
      id,
      partitionsBefore: share(owned, member),
      partitionsAfter: share(planned, member),
      partitionsReceived: received,
      bytesReceived: Math.round(received * bytesEach),
    };
  });
  // A newcomer is waited for.
  const isUp = (member: number): boolean => heartbeats.has(member) || !layout.members.includes(member);
  const partitionsLost = kept.filter(({ length }) => length === 0).length;
  const certain = kept.filter(
    (list, partition) =>
      2 * list.filter((member) => owned[partition]!.includes(member)).length >= layout.copies,
  );
  return {
    moves,
    failuresTolerated: Math.max(0, Math.min(failuresTolerated(layout, isUp), failuresTolerated(next, isUp))),
    partitionsLost,
    partitionsInDoubt: partitionsOf(layout) - certain.length - partitionsLost,
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
