import type { SeededRandom } from '@kv/testing';

import { calls } from '../overload/calls.js';
import type { LoadKind, Plan } from './plan.js';
import type { Profile } from './profile.js';

const commonKinds: readonly LoadKind[] = ['put', 'get', 'increment', 'transaction', 'large-commit', 'mix'];
/**
 * Commits on the same keys abort each other at the start of a burst, so no rate is promised for a short one. A test runs a long one.
 * Each `transaction` makes a small commit.
 */
const allKinds = (Object.keys(calls) as LoadKind[]).filter(
  (kind) => kind !== 'contended-commit' && kind !== 'commit',
);
const updateKinds: readonly LoadKind[] = ['increment', 'conditional-put', 'commit'];
const cpuCostFactors = [1.5, 2, 3];
const plainWriteKinds: readonly LoadKind[] = ['put', 'delete', 'mix'];
const mix = { saturating: [32, 140] } as const;
const mebibyte = 1024 * 1024;
/** The values of the calm phase have this size together at most, so that those of a burst stay below the client's `bytesMax`. */
const calmBytesMax = mebibyte;

/** Draws a run that has a burst in place of planned operations and faults. Consecutive seeds take the kinds of load in turn. */
export function drawOverload(
  random: SeededRandom,
  { seed, profile, cluster }: Pick<Plan, 'seed' | 'profile' | 'cluster'>,
  { nodesDown, hasAnyCall = false, hasSlowNodes = false, writeLevel }: NonNullable<Profile['overload']>,
): Plan {
  const kindsAtDefault = hasAnyCall ? allKinds : hasSlowNodes ? updateKinds : commonKinds;
  const kinds = writeLevel === undefined ? kindsAtDefault : plainWriteKinds;
  const kind = kinds[seed % kinds.length]!;
  const call = kind === 'mix' ? mix : calls[kind];
  const isWide = random.float() < 0.25;
  const burst = {
    clients: random.pick([1, 1, 20, 100]),
    factor: random.pick([10, 100]),
    isClosedLoop: random.float() < 0.5,
  };
  const valueBytes = hasAnyCall && 'takesAnySize' in call ? random.pick([1, 20_000, 200_000, mebibyte]) : 1;
  const cpuCostFactor = hasSlowNodes ? random.pick(cpuCostFactors) : 1;
  const saturating = Math.ceil(call.saturating[isWide ? 1 : 0] / cpuCostFactor);
  const calmInFlight = Math.min(saturating, Math.floor(calmBytesMax / valueBytes));
  const zones = Array.from({ length: cluster.nodes }, (_, index) => `zone${index + 1}`);
  const zone = random.float() < 0.6 ? undefined : random.pick(zones);
  return {
    seed,
    profile,
    clients: [],
    operations: [],
    watchers: [],
    faults: [],
    safetyMs: 0,
    // Checkpoints cost no virtual time, but those of large values would take most of a run's real time.
    cluster: {
      ...cluster,
      zones: zone === undefined ? undefined : zones,
      delayMs: isWide ? 50 : cluster.delayMs,
      snapshotIntervalMs: valueBytes > 1 ? 0 : cluster.snapshotIntervalMs,
    },
    overload: { kind, writeLevel, nodesDown, cpuCostFactor, valueBytes, calmInFlight, zone, ...burst },
  };
}
