/** Reads the first jobs of a queue or of its lanes, and passes over the backlogs behind them. */
import { textOf } from '@kv/arguments';

import { before, endOf, laneOf, stateOf, type StoredJob, timeOf } from './layout.js';
import type { Table, Tables } from './tables.js';

export interface FrontJob {
  readonly key: string;
  readonly job: StoredJob;
  /** Whether the front ends here, although further jobs may follow. */
  readonly isLast: boolean;
}

/** A front ends with a row of unclaimed jobs. That row has this many jobs for each worker, because the shares of workers interleave. */
const rowJobsPerWorker = 8;

/** The row also has at least this length, so it has thousands of small jobs. */
const rowLengthMin = 256 * 1024;

/** One read of the front has at most this many times the jobs of the read before it, in case larger jobs follow. */
const pageGrowthMax = 4;

const headKeysPerPage = 512;
const jobsPerPageMax = 256;

/** Yields the first jobs of the range, among which are those that workers have claimed. It goes on through short lanes. */
export async function* frontOf(
  { options }: Tables,
  table: Table<StoredJob>,
  range: { readonly gt: string; readonly lt?: string },
  workers: number,
): AsyncGenerator<FrontJob> {
  const rowJobsMin = rowJobsPerWorker * Math.max(workers, 1);
  let row = { jobs: 0, length: 0 };
  let after = range.gt;
  let limit = rowJobsMin;
  for (;;) {
    const page = { jobs: 0, length: 0 };
    for await (const [stored, job] of table.entries({ ...range, gt: after, limit, ...options.read })) {
      const key = textOf(stored);
      const length = key.length + job.state.length + (job.data?.length ?? 0);
      const endsRow = stateOf(job).untilMs > 0 || laneOf(key) !== laneOf(after);
      after = key;
      page.jobs += 1;
      page.length += length;
      row = endsRow ? { jobs: 0, length: 0 } : { jobs: row.jobs + 1, length: row.length + length };
      const isLast = row.jobs >= rowJobsMin && row.length >= rowLengthMin;
      yield { key, job, isLast };
      if (isLast) return;
    }
    if (page.jobs < limit) return;
    const fitting = Math.ceil(((rowLengthMin - row.length) * page.jobs) / page.length);
    limit = Math.max(rowJobsMin - row.jobs, Math.min(fitting, pageGrowthMax * limit));
  }
}

export async function* frontsOfLanes(tables: Tables, workers: number): AsyncGenerator<FrontJob> {
  for (let after: string | undefined = ''; after !== undefined;) {
    const fronts: AsyncGenerator<FrontJob> = frontOf(tables, tables.laneJobs, { gt: after }, workers);
    after = undefined;
    for await (const front of fronts) {
      if (front.isLast) after = endOf(laneOf(front.key));
      yield front;
    }
  }
}

/** Yields the key of the first job of each lane, in one list for each read. */
export async function* headsOfLanes({ laneJobs, options }: Tables): AsyncGenerator<string[]> {
  for (let after = ''; ;) {
    const keys = await Array.fromAsync(
      laneJobs.keys({ gt: after, limit: headKeysPerPage, ...options.read }),
      textOf,
    );
    yield keys.filter((key, index) => laneOf(key) !== laneOf(keys[index - 1] ?? ''));
    if (keys.length < headKeysPerPage) return;
    after = endOf(laneOf(keys.at(-1)!));
  }
}

/** Yields the jobs of a lane, or the plain jobs, from this key on. The reads begin small, because the caller may need only one job. */
export async function* jobsFrom(tables: Tables, head: string): AsyncGenerator<Omit<FrontJob, 'isLast'>> {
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
