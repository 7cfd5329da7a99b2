/** From the calls that a node has counted to its share of the operations that clients have made. One operation may take several calls. */
import { actions } from '@kv/access';
import type { Activity } from '@kv/console';
import type { OperationTotals, VitalsResponse } from '@kv/proto';

import { latencyBoundsMs } from './call-meter.js';

/** For how many operations a call counts if it succeeds, and if it fails. */
type Share = Readonly<Record<'succeeded' | 'failed', number>>;

const whole: Share = { succeeded: 1, failed: 1 };
/** The client sends the same request to two owners. If that fails it asks a coordinator, where the operation counts. */
const oneOfTwo: Share = { succeeded: 0.5, failed: 0 };

const shares: Readonly<Record<string, Share>> = {
  replicaRead: oneOfTwo,
  replicaWrite: oneOfTwo,
  // The write that follows a ticket counts. None follows a ticket that failed.
  ticket: { succeeded: 0, failed: 1 },
};

const needs: Readonly<Record<string, string>> = actions;

export function activityOf({ clock, operations, repairPasses, repairedRecords }: VitalsResponse): Activity {
  const total = (count: (calls: OperationTotals, share: Share) => number): number =>
    sum(operations.map((calls) => count(calls, shares[calls.name] ?? whole)));
  const needing = (...rights: string[]): number =>
    total(({ name, latencies, errors }, { succeeded, failed }) =>
      rights.includes(needs[name] ?? '') ? (sum(latencies) - errors) * succeeded + errors * failed : 0,
    );
  return {
    clock,
    reads: needing('read'),
    writes: needing('write', 'read-write'),
    errors: total(({ errors }, { failed }) => errors * failed),
    // Every call shows here: a slow ticket, or one slow owner of two, makes its operation slow.
    latencies: [...latencyBoundsMs, Infinity].map((_, bucket) =>
      total(({ latencies }) => latencies[bucket] ?? 0),
    ),
    repairPasses,
    repairedRecords,
  };
}

function sum(counts: readonly number[]): number {
  return counts.reduce((a, b) => a + b, 0);
}
