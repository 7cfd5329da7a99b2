import { profileNames } from '../plan/profiles.js';
import type { Summary } from './summary.js';

/** The least that a full run must cover to pass. `Summary` describes the fields. */
export const minimum = {
  seeds: 180,
  simulatedHours: 3,
  operations: 185_000,
  updates: 10_000,
  locks: 800,
  commits: 5_000,
  mergedCommits: 200,
  watchEvents: 18_000,
  watchMarks: 5_000,
  deletes: 17_000,
  evictions: 200,
  exportsWithMoment: 100,
  exportsWithoutMoment: 25,
  changes: 200,
  recoveries: 6,
  rebalances: 2,
  faults: 2_300,
  faultKinds: 20,
} as const;

/** A full run has four seeds of each profile, and the past failures. */
export const seedsOfFullRun = 4 * profileNames.length;

/** Describes where a run falls short of the minimum. Returns undefined if it does not. */
export function shortOfMinimum(
  summary: Pick<Summary, keyof typeof minimum>,
  { light = false } = {},
): string | undefined {
  // Rare events are spread unevenly, so a quarter of the seeds need to cover only a sixth.
  const divisor = light ? 6 : 1;
  const short = Object.entries(minimum)
    .map(([name, least]) => ({
      name,
      least: Math.ceil(least / divisor),
      seen: summary[name as keyof typeof minimum],
    }))
    .filter(({ least, seen }) => seen < least)
    .map(({ name, least, seen }) => `${name} ${seen} of ${least}`);
  return short.length === 0 ? undefined : short.join(', ');
}
