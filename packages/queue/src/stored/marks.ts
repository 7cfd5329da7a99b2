/**
 * Workers do not search the lanes, of which there may be many. They watch the marks, each of which asks them to read one lane.
 *
 * 1. A job commits together with a mark. Each mark has a key of its own, so producers never conflict.
 * 2. A mark is deleted only after a new one is stored, or after a read that began later has shown that no job is left.
 *
 * So every job has a mark that is due when the job is free. An old mark never stands in for a new one, because it may be being deleted.
 */
import { markPrefix } from './lanes.js';
import { earlier, keyOf, laneOf, type Mark, type StoredJob, timeOf, withoutLane } from './layout.js';
import type { AnyTransaction, Tables } from './tables.js';

/** The jobs of one lane in one transaction share a mark. */
const marksOfTransactions = new WeakMap<AnyTransaction, Map<string, Mark & { readonly key: string }>>();

/** Writes a job in a transaction, with a mark if the job is in a lane. */
export function putJob(tables: Tables, tx: AnyTransaction, key: string, job: StoredJob): void {
  tables.jobsFor(key).in(tx).put(key, job);
  markIn(tables, tx, key);
}

/** Asks the workers to read the lane of this job when the job is due, or at `atMs`. It does nothing for a plain job. */
export function markIn(tables: Tables, tx: AnyTransaction, jobKey: string, atMs = timeOf(jobKey)): void {
  const lane = laneOf(jobKey);
  if (lane === undefined) return;
  const live = tables.live.in(tx);
  const marks = marksOfTransactions.getOrInsertComputed(tx, () => new Map());
  const old = marks.get(tables.prefix + lane);
  const key = old !== undefined && timeOf(old.key) <= atMs ? old.key : newMarkKey(tables, lane, atMs);
  if (old !== undefined && old.key !== key) live.delete(old.key);
  const from = withoutLane(jobKey);
  const mark = { from: earlier(from, old?.from ?? from), jobs: (old?.jobs ?? 0) + 1 };
  live.put(key, mark);
  marks.set(tables.prefix + lane, { ...mark, key });
}

export async function putMark(tables: Tables, lane: string, atMs: number, mark: Mark): Promise<void> {
  await tables.live.put(newMarkKey(tables, lane, atMs), mark, tables.options.write);
}

function newMarkKey(tables: Tables, lane: string, atMs: number): string {
  return markPrefix + keyOf(atMs, tables.unique(), lane);
}
