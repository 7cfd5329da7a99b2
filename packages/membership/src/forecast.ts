import type { Heartbeats } from './heartbeat.js';
import { failuresTolerated, receivedBy, shareOf } from './layout.js';
import { type Spread, spreadOf } from './spread.js';
import type { View } from './view.js';

/** A preview of what a change would move, for the operator. */
export interface Forecast {
  readonly moves: Move[];
  /** The number of further members that may fail during the change without an operation failing. */
  readonly failuresTolerated: number;
  readonly spreadBefore: Spread;
  readonly spreadAfter: Spread;
}

export interface Move {
  readonly id: string;
  readonly partitionsBefore: number;
  readonly partitionsAfter: number;
  readonly partitionsReceived: number;
  /** This is estimated from the mean size of a partition. */
  readonly bytesReceived: number;
}

export function forecast(before: View, after: View, heartbeats: Heartbeats): Forecast {
  const { layout, next = layout } = after;
  const holders = [...heartbeats].filter(([member]) => shareOf(layout, member) > 0);
  const bytesEach =
    sum(holders.map(([, { bytes }]) => bytes)) /
    Math.max(1, sum(holders.map(([member]) => shareOf(layout, member))));
  const everybody = new Map([...before.members, ...after.members].map(({ number, id }) => [number, id]));
  const moves = [...everybody].map(([member, id]): Move => {
    const received = receivedBy(layout, next, member);
    return {
      id,
      partitionsBefore: shareOf(before.layout, member),
      partitionsAfter: shareOf(next, member),
      partitionsReceived: received,
      bytesReceived: Math.round(received * bytesEach),
    };
  });
  // A newcomer counts as up, because the change waits for it.
  const isUp = (member: number): boolean => heartbeats.has(member) || !layout.members.includes(member);
  return {
    moves,
    failuresTolerated: Math.max(0, Math.min(failuresTolerated(layout, isUp), failuresTolerated(next, isUp))),
    spreadBefore: spreadOf(before.layout),
    spreadAfter: spreadOf(next),
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
