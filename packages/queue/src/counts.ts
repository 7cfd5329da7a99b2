/**
 * Counts the jobs of a queue. Only a job's value tells whether it runs, and that value holds the data too. Workers take jobs roughly
 * in their order, so only the front of a backlog is read whole, and the jobs behind it are counted by their keys.
 */
import { hasCode } from '@kv/errors';

import { stampOf, stateOf, timeOf } from './stored/layout.js';
import { type Tables, textOf } from './stored/tables.js';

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

/** The front ends with a row of unclaimed jobs. That row has this many jobs for each worker, because the shares of workers interleave. */
const rowJobsPerWorker = 8;

/** The row also has at least this length, so it has thousands of small jobs. */
const rowLengthMin = 256 * 1024;

/** One read of the front has at most this many times the jobs of the read before it, in case larger jobs follow. */
const pageGrowthMax = 4;

export async function countJobs(tables: Tables, limit: number): Promise<JobCounts> {
  const { jobs, deadJobs, time } = tables;
  const { read } = tables.options;
  // Asking for the time is a write, so a user who may only read counts by the local clock.
  await time.sync()?.catch((error: unknown) => {
    if (!hasCode(error, 'permission-denied')) throw error;
  });
  const workers = await count(tables.workers.keys({ limit, ...read }));
  const nowMs = time.nowMs();
  const later = stampOf(nowMs + 1);
  const due = { waiting: 0, running: 0, dead: 0, oldestWaitingMs: 0 };
  let last = '';
  for await (const { key, phase, untilMs, holder } of frontOf(tables, later, workers)) {
    last = key;
    if (phase === 'dead') due.dead += 1;
    else if (holder !== '' && untilMs > nowMs) due.running += 1;
    else due.waiting += 1;
    if (due.waiting === 1) due.oldestWaitingMs ||= Math.floor(nowMs - timeOf(key));
    if (due.waiting === limit || due.dead === limit) break;
  }
  if (due.waiting > 0 && due.dead < limit)
    due.waiting += await count(jobs.keys({ gt: last, lt: later, limit: limit - due.waiting, ...read }));
  return {
    ...due,
    delayed: await count(jobs.keys({ gte: later, limit, ...read })),
    dead: Math.min(due.dead + (await count(deadJobs.keys({ limit, ...read }))), limit),
    workers,
  };
}

/** Yields the keys and states of the first jobs before `end`, among which are those that workers have claimed. */
async function* frontOf({ jobs, options }: Tables, end: string, workers: number) {
  const rowJobsMin = rowJobsPerWorker * Math.max(workers, 1);
  let row = { jobs: 0, length: 0 };
  let after = '';
  let limit = rowJobsMin;
  while (row.jobs < rowJobsMin || row.length < rowLengthMin) {
    const page = { jobs: 0, length: 0 };
    for await (const [key, job] of jobs.entries({ gt: after, lt: end, limit, ...options.read })) {
      after = textOf(key);
      const state = stateOf(job);
      const length = after.length + job.state.length + (job.data?.length ?? 0);
      page.jobs += 1;
      page.length += length;
      row = state.untilMs > 0 ? { jobs: 0, length: 0 } : { jobs: row.jobs + 1, length: row.length + length };
      yield { key: after, ...state };
    }
    if (page.jobs < limit) return;
    const fitting = Math.ceil(((rowLengthMin - row.length) * page.jobs) / page.length);
    limit = Math.max(rowJobsMin - row.jobs, Math.min(fitting, pageGrowthMax * limit));
  }
}

async function count(keys: AsyncIterable<unknown>): Promise<number> {
  return (await Array.fromAsync(keys, () => 0)).length;
}
