/** Estimates a node's share of the clients' operations from the calls that it has counted. One operation may take several calls. */
import { actions } from '@kv/access';
import type { Activity } from '@kv/console';
import type { OperationTotals, VitalsResponse } from '@kv/proto';

import { latencyBoundsMs } from './call-meter.js';

/** The number of operations that a call counts as if it succeeds, and if it fails. */
type Share = Readonly<Record<'succeeded' | 'failed', number>>;

const whole: Share = { succeeded: 1, failed: 1 };
/** The client sends the same request to two owners. If that fails it asks a coordinator, where the operation counts. */
const oneOfTwo: Share = { succeeded: 0.5, failed: 0 };

const shares: Readonly<Record<string, Share>> = {
  replicaRead: oneOfTwo,
  replicaWrite: oneOfTwo,
  // The operation is counted with the write that follows the ticket. No write follows a ticket that failed.
  ticket: { succeeded: 0, failed: 1 },
  // A fence only asks what became of a write.
  fence: { succeeded: 0, failed: 0 },
};

const needs: Readonly<Record<string, string>> = actions;

export function activityOf(vitals: VitalsResponse): Activity {
  const { clock, operations, repairPasses, repairedRecords, getHits = 0, getMisses = 0 } = vitals;
  const total = (count: (calls: OperationTotals, share: Share) => number): number =>
    sum(operations.map((calls) => count(calls, shares[calls.name] ?? whole)));
  const needing = (...rights: string[]): number =>
    total(({ name, latencies, errors }, { succeeded, failed }) =>
      rights.includes(needs[name] ?? '') ? (sum(latencies) - errors) * succeeded + errors * failed : 0,
    );
  return {
    clock,
    reads: needing('read'),
    writes: needing('write', 'read-write', 'by-key'),
    errors: total(({ errors }, { failed }) => errors * failed),
    getHits,
    getMisses,
    refusals: total(({ refusals = 0 }) => refusals),
    recentlyRefused: operations.filter((calls) => calls.wasRefusedRecently).map(({ name }) => name),
    // Every call counts here, because a slow ticket, or one slow owner of two, makes its operation slow.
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
