import type { CheckerName, Verdict } from '@kv/testing/checkers';

import type { Defect } from '../world/world.js';

/**
 * The name of any checker. Besides those of histories and evidence, five judge the run itself:
 * - `defect`: nothing throws, no invariant is broken, and nothing uses real time or randomness
 * - `available`: nothing fails while a majority is healthy
 * - `liveness`: the cluster recovers in time
 * - `watchdog`: the run ends
 * - `deterministic`: the same seed gives the same run
 */
export type RunCheckerName =
  CheckerName | EvidenceCheckerName | 'defect' | 'available' | 'liveness' | 'watchdog' | 'deterministic';

/**
 * What is judged while a run goes on:
 *
 * - `rounds`: a conflict costs one more round, never more
 * - `drift`: no timestamp from far ahead
 * - `purge-proof`: owners were equal when they promised a floor, and keep the promise
 * - `resurrection`: no replica that counts holds a value whose delete was purged
 * - `views`: one view for each epoch, one change at a time, no number twice, no member back in an older epoch
 * - `transfer`: after a change no majority of a key's owners lacks an acknowledged write
 * - `full`: at the memory limit reads, deletes and growing work, and no newcomer is given more than it can hold
 * - `eviction`: a key is evicted only if a majority of its owners names its prefix
 * - `serial-order`: one order of all operations on the keys of transactions explains what clients saw
 * - `accounts`: transfers never change the sum of the accounts
 * - `exports`: an export shows one moment if it claims so, and otherwise each key that existed throughout
 * - `whole-marks`: at a whole mark, the copy of a watch has every transaction whole
 * - `guarded-writes`: a transaction with `requireIn` commits only while its lock is held
 * - `lock-turns`: without faults, each waiter of a lock gets a turn, and a frozen one delays the next by less than a second
 * - `lock-labels`: a watch of a lock shows each holder with its own label and token
 * - `lock-keys`: a lock that nobody holds or waits for leaves no key
 * - `jobs-kept`: every job that was added is done in the end, and no other runs
 * - `job-effects`: the writes of `complete` take effect once for each job and each id
 * - `job-leases`: a job runs again only after an error or a lost lease
 * - `job-stalls`: a job that crashes its worker or is always refused neither stalls nor kills another job
 * - `job-order`: a lone worker, and a group with a concurrency of 1, start the jobs of one producer in their order
 * - `job-groups`: no more jobs of a group run at once than `groupConcurrency` allows
 * - `job-rate`: all workers together keep the rate
 * - `job-turns`: higher priorities go first, and the groups of one priority take turns
 * - `job-stops`: a pause, a `RateLimitError` and a cancel take effect within a second
 * - `job-results`: `get` and `result` tell how a job has ended
 * - `stamps`: no two updates write different records of a key under one stamp
 * - `overload`: a burst slows the cluster down, and breaks nothing
 * - `contention`: without faults, no operation takes more than a second while up to eight others race it on its key
 * - `way-out`: the advice of `kv doctor` leads back to full service, and loses only what `kv recover` announced
 * - `refusal`: members refuse a partition if too many of its copies were damaged or lost, and otherwise rebuild it by themselves
 */
export type EvidenceCheckerName =
  | 'rounds'
  | 'drift'
  | 'purge-proof'
  | 'resurrection'
  | 'views'
  | 'transfer'
  | 'full'
  | 'eviction'
  | 'serial-order'
  | 'accounts'
  | 'exports'
  | 'whole-marks'
  | 'guarded-writes'
  | 'lock-turns'
  | 'lock-labels'
  | 'lock-keys'
  | 'jobs-kept'
  | 'job-effects'
  | 'job-leases'
  | 'job-stalls'
  | 'job-order'
  | 'job-groups'
  | 'job-rate'
  | 'job-turns'
  | 'job-stops'
  | 'job-results'
  | 'stamps'
  | 'overload'
  | 'contention'
  | 'way-out'
  | 'refusal';

export interface RunViolation {
  readonly checker: RunCheckerName;
  readonly message: string;
  readonly key: string | undefined;
  readonly operations: readonly number[];
}

/** Creates a violation that concerns no key and no operation. */
export function violationOf(checker: RunCheckerName, message: string): RunViolation {
  return { checker, message, key: undefined, operations: [] };
}

export function violationsOf(
  defects: readonly Defect[],
  problems: readonly RunViolation[],
  verdicts: readonly Verdict[],
): RunViolation[] {
  return [
    ...defects.map(({ kind, message, atMs }): RunViolation => ({
      checker: 'defect',
      message: `${kind} at ${atMs.toFixed(1)} ms: ${message}`,
      key: undefined,
      operations: [],
    })),
    ...problems,
    ...distinct(verdicts.flatMap(({ violations }) => violations)),
  ];
}

/** Removes duplicates, which arise because the eras of a history overlap. */
function distinct(violations: readonly RunViolation[]): RunViolation[] {
  return [
    ...new Map(violations.map((violation) => [violation.checker + violation.message, violation])).values(),
  ];
}
