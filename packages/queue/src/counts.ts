/**
 * Counts the jobs of a queue. Only a job's value tells whether it runs, and that value holds the data too. Workers take jobs roughly
 * in their order, so only the front of a backlog is read whole, and the jobs behind it are counted by their keys.
 */
import { claimedInLanes, frontOf, keysOfLanes, newBudget } from './stored/fronts.js';
import { readHeartbeats, workerStatsOf } from './stored/heartbeats.js';
import { endOf, inLane, laneOf, stampOf, type StoredJob, timeOf } from './stored/layout.js';
import { countOf, type Tables } from './stored/tables.js';
import { jobStateOf } from './status.js';

export interface JobCounts {
  /** The jobs that are due, and that no worker holds. */
  readonly waiting: number;
  readonly running: number;
  /** The jobs that wait for a delay, a date, a retry or their schedule. */
  readonly delayed: number;
  readonly dead: number;
  readonly workers: number;
  /** How long the oldest waiting job has been due. It is 0 if none waits. */
  readonly oldestWaitingMs: number;
}

export async function countJobs(tables: Tables, limit: number): Promise<JobCounts> {
  const { read } = tables.options;
  const nowMs = await tables.timeForReader();
  const heartbeats = await readHeartbeats(tables);
  const workers = heartbeats.size;
  const counts = { waiting: 0, running: 0, delayed: 0, dead: 0, oldestWaitingMs: 0 };

  function countOne(key: string, job?: StoredJob): void {
    const state = job ? jobStateOf(key, job, nowMs) : timeOf(key) > nowMs ? 'delayed' : 'waiting';
    // A job that is done in place waits for a worker to store its end.
    const name = state === 'done' ? 'waiting' : state;
    counts[name] = Math.min(counts[name] + 1, limit);
    if (name === 'waiting')
      counts.oldestWaitingMs = Math.max(counts.oldestWaitingMs, Math.floor(nowMs - timeOf(key)));
  }

  async function countKeys(
    name: 'dead' | 'delayed' | 'waiting',
    table: Pick<Tables['jobs'], 'keys'>,
    range: object,
  ) {
    if (counts[name] < limit)
      counts[name] += await countOf(table.keys({ ...range, limit: limit - counts[name], ...read }));
  }

  const later = stampOf(nowMs + 1);
  for await (const front of frontOf(tables, later, workers)) {
    countOne(front.key, front.job);
    if (front.isLast) await countKeys('waiting', tables.jobs, { gt: front.key, lt: later });
    if (counts.waiting === limit || counts.dead === limit) break;
  }
  await countKeys('delayed', tables.jobs, { gte: later });

  const claimed = new Set<string>();
  const budget = newBudget();
  for await (const { key, job } of claimedInLanes(tables, workers, budget)) {
    claimed.add(key);
    countOne(key, job);
  }
  // The heartbeats tell how many of the jobs that were not read are running.
  const reported = heartbeats.entries().reduce((sum, beat) => sum + workerStatsOf(...beat).running, 0);
  let unseen = budget.left < 0 ? reported - counts.running : 0;

  function boundAfter(key: string): string {
    if (timeOf(key) > nowMs) return counts.delayed < limit ? key : endOf(laneOf(key));
    return counts.waiting < limit ? key : inLane(laneOf(key), later);
  }

  for await (const page of keysOfLanes(tables, boundAfter)) {
    for (const { key } of page.filter((each) => !claimed.has(each.key))) {
      if (timeOf(key) <= nowMs && (unseen -= 1) >= 0) counts.running = Math.min(counts.running + 1, limit);
      else countOne(key);
    }
  }
  await countKeys('dead', tables.deadJobs, {});
  return { ...counts, workers: Math.min(workers, limit) };
}
