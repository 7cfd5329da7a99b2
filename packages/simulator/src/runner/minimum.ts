import { type ProfileName, profileNames } from '../plan/profiles.js';
import type { SeedReport } from './run-seed.js';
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
  fastWrites: 10_000,
  declinedProposals: 2_000,
  repeatedProposals: 150,
  watchEvents: 18_000,
  watchMarks: 5_000,
  deletes: 17_000,
  groupRateWaits: 60,
  groupLimitWaits: 60,
  groupPauseWaits: 100,
  evictions: 200,
  exportsWithMoment: 100,
  exportsWithoutMoment: 25,
  changes: 200,
  recoveries: 6,
  rebalances: 2,
  faults: 2_300,
  faultKinds: 20,
} as const;

/**
 * A client that knows one node, or holds no fresh version, asks for tickets. So these profiles must show that their faults and calls have
 * met the rule *Fast path*.
 */
export const profilesWithFastWrites: readonly ProfileName[] = [
  'crashes',
  'clocks',
  'disks',
  'purging',
  'members',
  'updates-crashes',
  'transactions-calm',
  'atomic-reads-members',
  'cache',
  'fast-path',
  'fast-path-members',
  'fast-path-races',
];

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

/** Names the profiles in which no write took the fast path, although one must. Returns undefined if there is none. */
export function shortOfFastWrites(
  reports: readonly Pick<SeedReport, 'profile' | 'fastWrites'>[],
): string | undefined {
  const short = profilesWithFastWrites.filter(
    (name) => !reports.some(({ profile, fastWrites }) => profile === name && fastWrites > 0),
  );
  return short.length === 0 ? undefined : `no fast write in ${short.join(', ')}`;
}
