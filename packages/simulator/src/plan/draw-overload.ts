import type { SeededRandom } from '@kv/testing';

import type { LoadKind, Plan } from './plan.js';

/** These are the numbers of operations in flight that keep three nodes busy, on a local network and with a round trip of 100 ms. */
const saturating: Readonly<Record<LoadKind, { readonly local: number; readonly wide: number }>> = {
  put: { local: 128, wide: 600 },
  get: { local: 128, wide: 600 },
  increment: { local: 48, wide: 200 },
  transaction: { local: 16, wide: 100 },
  'large-commit': { local: 3, wide: 8 },
  mix: { local: 32, wide: 140 },
};

/** Draws a run that has a burst in place of planned operations and faults. Consecutive seeds take the kinds of load in turn. */
export function drawOverload(
  random: SeededRandom,
  { seed, profile, cluster }: Pick<Plan, 'seed' | 'profile' | 'cluster'>,
  nodesDown: number,
): Plan {
  const kinds = Object.keys(saturating) as LoadKind[];
  const kind = kinds[seed % kinds.length]!;
  const isWide = random.float() < 0.25;
  return {
    ...{ seed, profile, clients: [], operations: [], watchers: [], faults: [], safetyMs: 0 },
    cluster: { ...cluster, delayMs: isWide ? 50 : cluster.delayMs },
    overload: {
      kind,
      nodesDown,
      clients: random.pick([1, 1, 20, 100]),
      calmInFlight: saturating[kind][isWide ? 'wide' : 'local'],
      factor: random.pick([10, 100]),
      isClosedLoop: random.float() < 0.5,
    },
  };
}
