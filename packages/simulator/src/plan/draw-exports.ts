import type { SeededRandom } from '@kv/testing';

import type { Plan, PlannedExport } from './plan.js';

/** After this time a member pauses for another export (rule *Pause*). */
export const exportsApartMs = 5_200;

/** An export waits up to this long for the next fault, and begins around it. */
const faultWithinMs = 2_500;

/** Draws about as many exports as the members allow, and now and then one that comes too early. */
export function drawExports(
  random: SeededRandom,
  { clients, operations, faults, safetyMs }: Pick<Plan, 'clients' | 'operations' | 'faults' | 'safetyMs'>,
): PlannedExport[] {
  const exports: PlannedExport[] = [];
  for (let atMs = 1_000; atMs < safetyMs; atMs += random.float() < 0.1 ? 0 : exportsApartMs) {
    const fault = faults.find((each) => each.atMs > atMs && each.atMs < atMs + faultWithinMs);
    if (fault !== undefined) atMs = fault.atMs + random.pick([-200, -30, 100, 1_000]) * random.float();
    exports.push({
      client: random.below(clients.length),
      atMs,
      prefix: random.float() < 0.7 ? '' : random.pick(operations).key.slice(0, 1 + random.below(7)),
      readMs: random.pick([0, 100, 1_000]) * random.float(),
    });
  }
  return exports;
}
