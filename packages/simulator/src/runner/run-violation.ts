import type { CheckerName, Verdict } from '@kv/testing/checkers';

import type { Defect } from '../world/world.js';

/**
 * What judges beside the checkers of histories: nothing throws or leaks in, nothing fails while a majority is well,
 * everything becomes well again in time, the run ends, and the same seed gives the same run.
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
 */
export type EvidenceCheckerName = 'rounds' | 'drift' | 'purge-proof' | 'resurrection' | 'views' | 'transfer';

export interface RunViolation {
  readonly checker: RunCheckerName;
  readonly message: string;
  readonly key: string | undefined;
  readonly operations: readonly number[];
}

/** A violation that concerns no key and no operation. */
export function violationOf(checker: RunCheckerName, message: string): RunViolation {
  return { checker, message, key: undefined, operations: [] };
}

export function violationsOf(
  defects: readonly Defect[],
  problems: readonly RunViolation[],
  verdict: Verdict,
): RunViolation[] {
  return [
    ...defects.map(({ kind, message, atMs }): RunViolation => ({
      checker: 'defect',
      message: `${kind} at ${atMs.toFixed(1)} ms: ${message}`,
      key: undefined,
      operations: [],
    })),
    ...problems,
    ...verdict.violations,
  ];
}
