/** Reads the first jobs of a queue or of its lanes, and passes over the backlogs behind them. */
import { textOf } from '@kv/arguments';
import { physicalMs } from '@kv/hlc';

import { before, endOf, inLane, laneOf, stateOf, type StoredJob, timeOf } from './layout.js';
import type { Tables, VersionedKey } from './tables.js';

export interface KeyedJob {
  readonly key: string;
  readonly job: StoredJob;
}

export interface FrontJob extends KeyedJob {
  /** Whether the front ends here, although further jobs may follow. */
  readonly isLast: boolean;
}

/** The first jobs of a lane. */
export interface LaneFront {
  readonly jobs: readonly VersionedKey[];
  /** Whether further jobs may follow. */
  readonly mayGoOn: boolean;
}

/** A front ends with a row of unclaimed jobs. That row has this many jobs for each worker, because the shares of workers interleave. */
const rowJobsPerWorker = 8;

/** A row of plain jobs also has at least this length, so it has thousands of small jobs. The rows of all lanes share that length. */
const rowLengthMin = 256 * 1024;

/** One read of the front has at most this many times the jobs of the read before it, in case larger jobs follow. */
const pageGrowthMax = 4;

/** A write this long after a job was due is _late_. Adding a job seldom takes so long, so most late writes are those of workers. */
export const lateWriteMs = 1_000;

const lanesAtOnce = 64;

const jobsPerPageMax = 256;
const keysPerPage = { short: 8, long: 512 };

/** Lanes with more keys than this are passed with one short read each. Every so many reads are long, in case small lanes follow. */
const longLaneKeys = 128;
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
 * Yields the jobs of the lanes that workers have claimed, and that are still in their place. It downloads the first jobs of the oldest
 * lanes until the budget is used up. From then on, it downloads only those whose versions show a late write.
 */
export async function* claimedInLanes(
  tables: Tables,
  workers: number,
  budget = newBudget(),
): AsyncGenerator<KeyedJob> {
  async function ifClaimed({ key, version }: VersionedKey): Promise<KeyedJob | undefined> {
    const lateMs = physicalMs(version.timestamp) - timeOf(key);
    if (lateMs < lateWriteMs) {
      // A job that was stored long before it is due has not been claimed.
      if (lateMs < -lateWriteMs || budget.left < 0) return undefined;
      const metadata = await tables.metadataOf(key);
      if (metadata === undefined || budget.left < 0) return undefined;
      budget.left -= key.length + metadata.valueBytes;
    }
    const job = (await tables.laneJobs.getEntry(key, tables.options.read))?.value;
    return job && wasClaimed(job) ? { key, job } : undefined;
  }

  async function claimedIn({ jobs, mayGoOn }: LaneFront): Promise<KeyedJob[]> {
    const claimed = [];
    for (let row = 0; ;) {
      for (const job of await Promise.all(jobs.map(ifClaimed))) {
        row = job === undefined ? row + 1 : 0;
        if (job !== undefined) claimed.push(job);
      }
      const shares = claimed.length > 0 || budget.left >= 0 ? Math.max(workers, 1) : 1;
      if (!mayGoOn || row >= rowJobsPerWorker * shares) return claimed;
      const limit = Math.min(Math.max(rowJobsPerWorker, row, claimed.length), jobsPerPageMax);
      const { key } = jobs.at(-1)!;
      jobs = await tables.listLanes(inLane(laneOf(key), ''), key, limit);
      mayGoOn = jobs.length === limit;
    }
  }

  const fronts = await oldestFronts(tables);
  while (fronts.length > 0) yield* (await Promise.all(fronts.splice(0, lanesAtOnce).map(claimedIn))).flat();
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

/** Returns the fronts of all lanes, the oldest first. */
export async function oldestFronts(tables: Tables): Promise<LaneFront[]> {
  const fronts = (await Array.fromAsync(frontsOfLanes(tables))).flat();
  return fronts.sort((a, b) => timeOf(a.jobs[0]!.key) - timeOf(b.jobs[0]!.key));
}

/** Yields the front of each lane, in one list for each read. */
export async function* frontsOfLanes(tables: Tables): AsyncGenerator<LaneFront[]> {
  for await (const page of keysOfLanes(tables, (last) => endOf(laneOf(last)))) {
    yield Array.from(Map.groupBy(page, ({ key }) => laneOf(key)).values(), (jobs) => ({
      jobs: jobs.slice(0, rowJobsPerWorker),
      mayGoOn: jobs.length > rowJobsPerWorker || jobs.at(-1) === page.at(-1),
    }));
  }
}

/** Yields keys of the lanes, in one list for each read. `boundAfter` gets the last key of a read, and says where the next one begins. */
export async function* keysOfLanes(
  tables: Tables,
  boundAfter: (last: string) => string,
): AsyncGenerator<VersionedKey[]> {
  let gt: string | undefined;
  let limit = keysPerPage.long;
  for (let reads = 1; ; reads += 1) {
    const page = await tables.listLanes('', gt, limit);
    yield page;
    const keys = page.map(({ key }) => key);
    if (keys.length < limit) return;
    gt = boundAfter(keys.at(-1)!);
    const hasLongLanes = new Set(keys.map(laneOf)).size <= Math.ceil(limit / longLaneKeys);
    const isShort = hasLongLanes && gt !== keys.at(-1) && reads % longPageEvery !== 0;
    limit = isShort ? keysPerPage.short : keysPerPage.long;
  }
}

/** Returns about how many bytes a download of the job takes. */
export function lengthOf(key: string, { state, data }: StoredJob): number {
  return key.length + state.length + (data?.length ?? 0);
}

function wasClaimed(job: StoredJob): boolean {
  return stateOf(job).untilMs > 0;
}
