import type { Output } from '@kv/cli-core';
import { KvError } from '@kv/errors';
import type { DirectoryInspection, RecoveryForecast } from '@kv/storage';

/**
 * The state of a data directory:
 *
 * - `intact`: It opens, and has every acknowledged write.
 * - `damaged`: Some data is not as it was written, and may have been acknowledged.
 * - `refused`: A store would not open it.
 */
export type Verdict = 'intact' | 'damaged' | 'refused';

export function verdictOf({ refusal, recovery }: DirectoryInspection): Verdict {
  if (refusal !== undefined || recovery === undefined) return 'refused';
  return recovery.damage.length + recovery.suspectPartitions.length === 0 ? 'intact' : 'damaged';
}

/** @throws KvError `corrupt` with the reason why the directory would not be opened */
export function forecastOf({ directory, refusal, recovery }: DirectoryInspection): RecoveryForecast {
  if (recovery !== undefined && refusal === undefined) return recovery;
  throw new KvError('corrupt', refusal ?? `${directory} would not be opened`);
}

/** Warns if a process holds the directory's lock. The lock also names a process that died without releasing it. */
export async function warnOfOwner({ lockedBy }: DirectoryInspection, err: Output): Promise<void> {
  if (lockedBy === undefined) return;
  await err.line(
    `process ${lockedBy} has locked the directory, or died without releasing it: if it still runs, its latest writes may be missing or unfinished here`,
  );
}
