import type { SeededRandom } from '@kv/testing';

import type { Plan, PlannedImport } from '../plan/plan.js';

/** An import surveys the locks for this long before it reads its first line. */
export const surveyMs = 60;

/** Together, the imports of a crowd offer simulated nodes more than they can take. */
const crowd = { imports: 16, lines: 700, concurrency: 1_024 };

/**
 * Draws a short import for each start and each end of a fault, where puts are likely to be late. If the
 * nodes' work takes time, a crowd of long ones overloads them once.
 */
export function drawImports(
  random: SeededRandom,
  { cluster, clients, faults, safetyMs }: Pick<Plan, 'cluster' | 'clients' | 'faults' | 'safetyMs'>,
): PlannedImport[] {
  const drawAt = (atMs: number): PlannedImport => ({
    client: random.below(clients.length),
    atMs: Math.max(0, atMs),
    lines: 40 + random.below(160),
    linesPerKey: 1 + random.below(4),
    concurrency: random.pick([16, 1_024, 1_024]),
    timeoutMs: random.pick([100, 500, 5_000]),
    readMs: random.pick([0, 5, 50]),
    seed: random.uint32(),
  });
  const edgesMs = faults.flatMap(({ atMs, durationMs }) => [atMs, Math.min(safetyMs, atMs + durationMs)]);
  const imports = edgesMs.map((edgeMs) =>
    drawAt(edgeMs - surveyMs - random.pick([10, 100]) * random.float()),
  );
  if (cluster.hasCpus !== true) return imports;
  const crowdAtMs = (safetyMs / 2) * random.float();
  const { lines, concurrency } = crowd;
  for (let count = 0; count < crowd.imports; count += 1)
    imports.push({ ...drawAt(crowdAtMs), lines, linesPerKey: 2, concurrency, timeoutMs: 5_000, readMs: 0 });
  return imports;
}
