/** Reads the first jobs of a queue or of its lanes, and passes over the backlogs behind them. */
import { textOf } from '@kv/arguments';

import { before, endOf, laneOf, stateOf, type StoredJob, timeOf } from './layout.js';
import type { Tables } from './tables.js';

export interface KeyedJob {
  readonly key: string;
  readonly job: StoredJob;
}

export interface FrontJob extends KeyedJob {
  /** Whether the front ends here, although further jobs may follow. */
  readonly isLast: boolean;
}

/** A front ends with a row of unclaimed jobs. That row has this many jobs for each worker, because the shares of workers interleave. */
const rowJobsPerWorker = 8;

/** A row of plain jobs also has at least this length, so it has thousands of small jobs. The rows of all lanes share that length. */
const rowLengthMin = 256 * 1024;

/** One read of the front has at most this many times the jobs of the read before it, in case larger jobs follow. */
const pageGrowthMax = 4;

/** One read costs about as much as downloading this many bytes. */
const readLength = 2_048;

const jobsPerPageMax = 256;
const keysPerPage = { short: 8, long: 512 };

/** Lanes with more keys than this are passed with one short read each. Every so many reads are long, in case small lanes follow. */
const longLaneKeys = 32;
const longPageEvery = 16;

/** Yields the first plain jobs before the bound, among which are those that workers have claimed. */
export async function* frontOf(
  { jobs, options }: Tables,
  lt: string,
  workers: number,
): AsyncGenerator<FrontJob> {
  const rowJobsMin = rowJobsPerWorker * Math.max(workers, 1);
  let row = { jobs: 0, length: 0 };
  let after = '';
  let limit = rowJobsMin;
  for (;;) {
    const page = { jobs: 0, length: 0 };
    for await (const [stored, job] of jobs.entries({ gt: after, lt, limit, ...options.read })) {
      const key = textOf(stored);
      const length = lengthOf(key, job);
      after = key;
      page.jobs += 1;
      page.length += length;
      row = wasClaimed(job) ? { jobs: 0, length: 0 } : { jobs: row.jobs + 1, length: row.length + length };
      const isLast = row.jobs >= rowJobsMin && row.length >= rowLengthMin;
      yield { key, job, isLast };
      if (isLast) return;
    }
    if (page.jobs < limit) return;
    const fitting = Math.ceil(((rowLengthMin - row.length) * page.jobs) / page.length);
    limit = Math.max(rowJobsMin - row.jobs, Math.min(fitting, pageGrowthMax * limit));
  }
}

/**
 * Yields the jobs of the lanes that workers have claimed, and that are still in their place. Those jobs tend to be the oldest, so it
 * begins with the oldest lanes. The other jobs that it reads use up the budget, and it gives up when that is below 0.
 */
export async function* claimedInLanes(
  tables: Tables,
  workers: number,
  budget: { left: number },
): AsyncGenerator<KeyedJob> {
  const rowJobsMin = rowJobsPerWorker * Math.max(workers, 1);
  for (const head of await oldestHeads(tables)) {
    let row = 0;
    for await (const { key, job } of jobsFrom(tables, head)) {
      row = wasClaimed(job) ? 0 : row + 1;
      if (row === 0) yield { key, job };
      else budget.left -= lengthOf(key, job) + (key === head ? readLength : 0);
      // A search that finds dead jobs goes on, so that all of them can be listed.
      if (stateOf(job).phase === 'dead') budget.left = Math.max(budget.left, rowLengthMin);
      if (budget.left < 0) return;
      if (row === rowJobsMin) break;
    }
  }
}

export function newBudget(): { left: number } {
  return { left: rowLengthMin };
}

/** Yields the jobs of a lane, or the plain jobs, from this key on. The reads begin small, because the caller may need only one job. */
export async function* jobsFrom(tables: Tables, head: string): AsyncGenerator<KeyedJob> {
  const range = { gt: before(head), lt: endOf(laneOf(head)), ...tables.options.read };
  for (let limit = 2; ; limit = Math.min(2 * limit, jobsPerPageMax)) {
    const page = await Array.fromAsync(tables.jobsFor(head).entries({ ...range, limit }));
    for (const [key, job] of page) yield { key: textOf(key), job };
    if (page.length < limit) return;
    range.gt = textOf(page.at(-1)![0]);
  }
}

/** Returns the key of the first job of each lane, the oldest first. */
export async function oldestHeads(tables: Tables): Promise<string[]> {
  return (await Array.fromAsync(headsOfLanes(tables))).flat().sort((a, b) => timeOf(a) - timeOf(b));
}

/** Yields the key of the first job of each lane, in one list for each read. */
export async function* headsOfLanes(tables: Tables): AsyncGenerator<string[]> {
  for await (const keys of keysOfLanes(tables, (last) => endOf(laneOf(last)))) yield headsAmong(keys);
}

/** Yields keys of the lanes, in one list for each read. `boundAfter` gets the last key of a read, and says where the next one begins. */
export async function* keysOfLanes(
  { laneJobs, options }: Tables,
  boundAfter: (last: string) => string,
): AsyncGenerator<string[]> {
  let [gt, limit] = ['', keysPerPage.long];
  for (let reads = 1; ; reads += 1) {
    const keys = await Array.fromAsync(laneJobs.keys({ gt, limit, ...options.read }), textOf);
    yield keys;
    if (keys.length < limit) return;
    gt = boundAfter(keys.at(-1)!);
    const hasLongLanes = headsAmong(keys).length <= Math.ceil(limit / longLaneKeys);
    const isShort = hasLongLanes && gt !== keys.at(-1) && reads % longPageEvery !== 0;
    limit = isShort ? keysPerPage.short : keysPerPage.long;
  }
}

/** Returns about how many bytes a download of the job takes. */
export function lengthOf(key: string, { state, data }: StoredJob): number {
  return key.length + state.length + (data?.length ?? 0);
}

function headsAmong(keys: readonly string[]): string[] {
  return keys.filter((key, index) => laneOf(key) !== laneOf(keys[index - 1] ?? ''));
}

function wasClaimed(job: StoredJob): boolean {
  return stateOf(job).untilMs > 0;
}
