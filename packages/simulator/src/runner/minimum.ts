import type { Summary } from './summary.js';

/** What continuous integration must at least have seen, or its run counts for nothing. */
export const minimum = {
  seeds: 320,
  /** Virtual hours of clusters. */
  simulatedHours: 5,
  /** Checked ones. */
  operations: 330_000,
  /** That were answered. */
  updates: 10_000,
  /** That were granted. */
  locks: 800,
  /** What watches told: `put` and `gone`, and `synced`. */
  watchEvents: 18_000,
  watchMarks: 5_000,
  /** Of runs that purge. */
  deletes: 30_000,
  /** Of members or factor. */
  changes: 300,
  /** By `kv recover`. */
  recoveries: 15,
  /** From scattered partitions to groups. */
  rebalances: 2,
  faults: 4_000,
  faultKinds: 20,
} as const;

/** Seeds of a full run: enough for the minimum of everything else, whatever their plans draw. */
export const seedsOfFullRun = 324;

/** What a full run lacks, in words; undefined = nothing. */
export function shortOfMinimum(summary: Pick<Summary, keyof typeof minimum>): string | undefined {
  const short = Object.entries(minimum)
    .map(([name, least]) => ({ name, least, seen: summary[name as keyof typeof minimum] }))
    .filter(({ least, seen }) => seen < least)
    .map(({ name, least, seen }) => `${name} ${seen} of ${least}`);
  return short.length === 0 ? undefined : short.join(', ');
}
