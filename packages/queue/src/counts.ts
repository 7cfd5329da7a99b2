/**
 * Counts the jobs of a queue. Only a job's value tells whether it runs, and that value holds the data too. Workers take jobs roughly
 * in their order, so only the front of a backlog is read whole, and the jobs behind it are counted by their keys.
 */
import { type FrontJob, frontOf, frontsOfLanes } from './stored/fronts.js';
import { endOf, inLane, laneOf, stampOf, timeOf } from './stored/layout.js';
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
  const workers = await countOf(tables.workers.keys({ limit, ...read }));
  const counts = { waiting: 0, running: 0, delayed: 0, dead: 0, oldestWaitingMs: 0 };

  function countOne({ key, job }: FrontJob): void {
    const state = jobStateOf(key, job, nowMs);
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
  for await (const front of frontOf(tables, tables.jobs, { gt: '', lt: later }, workers)) {
    countOne(front);
    if (front.isLast) await countKeys('waiting', tables.jobs, { gt: front.key, lt: later });
    if (counts.waiting === limit || counts.dead === limit) break;
  }
  await countKeys('delayed', tables.jobs, { gte: later });
  for await (const front of frontsOfLanes(tables, workers)) {
    countOne(front);
    if (!front.isLast) continue;
    const lane = laneOf(front.key);
    const border = inLane(lane, later);
    if (front.key < border) await countKeys('waiting', tables.laneJobs, { gt: front.key, lt: border });
    await countKeys('delayed', tables.laneJobs, {
      gt: front.key < border ? border : front.key,
      lt: endOf(lane),
    });
  }
  await countKeys('dead', tables.deadJobs, {});
  return { ...counts, workers };
}
