/** Estimates a node's share of the clients' operations from the calls that it has counted. One operation may take several calls. */
import { actions } from '@kv/access';
import type { Activity } from '@kv/console';
import type { OperationTotals, VitalsResponse } from '@kv/proto';

import { latencyBoundsMs } from './call-meter.js';
import { type Share, shareOf } from './user-meter.js';

const needs: Readonly<Record<string, string>> = actions;

export function activityOf(vitals: VitalsResponse): Activity {
  const { clock, operations, repairPasses, repairedRecords, getHits = 0, getMisses = 0 } = vitals;
  const total = (count: (calls: OperationTotals, share: Share) => number): number =>
    sum(operations.map((calls) => count(calls, shareOf(calls.name))));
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
