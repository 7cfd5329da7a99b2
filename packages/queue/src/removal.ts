/** Removes unfinished jobs, and tells the workers. */
import { textOf } from '@kv/arguments';

import type { DeadJobs } from './dead-jobs.js';
import { batchJobsMax } from './limits.js';
import { cancelPrefix, placementOf, prefixOfGroup } from './stored/lanes.js';
import { endOf, jobKeyOf, stateOf } from './stored/layout.js';
import { markIn } from './stored/marks.js';
import { type AnyTransaction, type Tables, unlessFull } from './stored/tables.js';

/** A worker that misses the signal for this long learns of the removal when it extends its lease. */
const signalMs = 10_000;

/** Removes the job with this key, and returns whether there was one. */
type Remove = (key: string) => Promise<boolean>;

export function cancelJob(tables: Tables, id: string): Promise<boolean> {
  return removing(tables, async (remove, tx) => {
    const ids = tables.ids.in(tx);
    const key = jobKeyOf(await ids.get(id));
    if (key === undefined) return false;
    ids.delete(id);
    await remove(key);
    return true;
  });
}

/** A job that ends meanwhile becomes a dead job or a kept result, so those are removed last. */
export async function removeGroup(tables: Tables, deadJobs: DeadJobs, group: string): Promise<number> {
  const { laneJobs, ids, options } = tables;
  const prefix = prefixOfGroup(group);
  let count = 0;
  for (let after = prefix; ;) {
    const range = { gt: after, lt: endOf(prefix.slice(0, -1)), limit: batchJobsMax, ...options.read };
    const keys = await Array.fromAsync(laneJobs.keys(range), textOf);
    if (keys.length === 0) break;
    after = keys.at(-1)!;
    const removed = await removing(tables, (remove) => Promise.all(keys.map(remove)));
    count += removed.filter(Boolean).length;
  }
  for await (const [key, { lane }] of tables.deadJobs.entries(options.read))
    if (placementOf(lane).group === group && (await deadJobs.remove(textOf(key)))) count += 1;
  const keptIds = [];
  for await (const [id, { kept }] of ids.entries(options.read)) {
    if (kept?.group === group) keptIds.push(textOf(id));
    if (keptIds.length === batchJobsMax) await removeResults(tables, keptIds.splice(0), group);
  }
  await removeResults(tables, keptIds, group);
  return count;
}

async function removeResults(tables: Tables, keptIds: readonly string[], group: string): Promise<void> {
  await tables.transaction((tx) => {
    const ids = tables.ids.in(tx);
    return Promise.all(
      keptIds.map(async (id) => {
        if ((await ids.get(id))?.kept?.group === group) ids.delete(id);
      }),
    );
  });
}

/** Runs a transaction that removes jobs. The signals to the workers only save time, so a full store does without them. */
async function removing<Result>(
  tables: Tables,
  act: (remove: Remove, tx: AnyTransaction) => Promise<Result>,
): Promise<Result> {
  const run = (signals: boolean) =>
    tables.transaction((tx) => act((key) => removeIn(tables, tx, key, signals), tx));
  return (await run(true).catch(unlessFull)) ?? run(false);
}

async function removeIn(tables: Tables, tx: AnyTransaction, key: string, signals: boolean): Promise<boolean> {
  const [jobs, ids] = [tables.jobsFor(key).in(tx), tables.ids.in(tx)];
  const job = await jobs.get(key);
  if (job === undefined) return false;
  jobs.delete(key);
  if (job.id !== undefined && jobKeyOf(await ids.get(job.id)) === key) ids.delete(job.id);
  if (!signals) return true;
  // The job may have held back an ordered lane, or may have been the last one of its lane.
  markIn(tables, tx, key, 0);
  if (stateOf(job).holder !== '') tables.live.in(tx).put(cancelPrefix + key, true, { ttlMs: signalMs });
  return true;
}
