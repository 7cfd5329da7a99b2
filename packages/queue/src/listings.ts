/** Lists the jobs and the schedules of a queue. */
import { checkNames, namesOf, refused, textOf } from '@kv/arguments';

import type { DeadJobs } from './dead-jobs.js';
import { checkGroup } from './options.js';
import { type JobStatus, statusOfJob } from './status.js';
import { parsed } from './stored/job-data.js';
import { type Placement, placementOf, prefixOfGroup } from './stored/lanes.js';
import { jobKeyOf, laneOf, stateOf, timeOf, uniqueOf } from './stored/layout.js';
import type { Schedule } from './stored/schedule.js';
import type { Tables } from './stored/tables.js';

const listedStates = ['waiting', 'delayed', 'running', 'dead'] as const;

export interface JobFilter {
  readonly group?: string | undefined;
  readonly state?: (typeof listedStates)[number] | undefined;
}

export interface ListedJob extends Placement, Pick<JobStatus, 'attempt' | 'error' | 'progress'> {
  /** Pass the key of a dead job to `retryDead` or `removeDead`. */
  readonly key: string;
  readonly id: string;
  readonly state: (typeof listedStates)[number];
  /** The data as it is stored, which may not fit the schema. */
  readonly data: unknown;
  /** When the job is or was due, in Unix milliseconds. For a dead job, this is the time of its death. */
  readonly dueAtMs: number;
}

export interface RepeatingJob extends Placement, Required<Schedule> {
  readonly id: string;
  /** The data as it is stored, which may not fit the schema. */
  readonly data: unknown;
  /** When the next or the current run is due, in Unix milliseconds. */
  readonly nextAtMs: number;
}

const filterNames = namesOf<JobFilter>({ group: true, state: true });

export async function* listJobs(
  tables: Tables,
  deadJobs: DeadJobs,
  filter: JobFilter,
): AsyncGenerator<ListedJob, void, undefined> {
  const { group, state } = checkNames(filter, filterNames);
  if (group !== undefined) checkGroup(group);
  if (state !== undefined && !listedStates.includes(state))
    throw refused(`state: one of ${listedStates.join(', ')} is needed`);
  if (state !== 'dead') {
    for await (const job of unfinishedJobs(tables, group))
      if (state === undefined || job.state === state) yield job;
    if (state !== undefined) return;
  }
  for await (const { diedAtMs, ...job } of deadJobs.list())
    if (group === undefined || job.group === group)
      yield { ...job, state: 'dead', dueAtMs: diedAtMs, progress: undefined };
}

async function* unfinishedJobs(tables: Tables, group: string | undefined): AsyncGenerator<ListedJob> {
  const { jobs, laneJobs, options, time } = tables;
  await tables.timeForReader();
  const range = group === undefined ? options.read : { prefix: prefixOfGroup(group), ...options.read };
  for (const table of group === undefined ? [jobs, laneJobs] : [laneJobs]) {
    for await (const [stored, job] of table.entries(range)) {
      const key = textOf(stored);
      const { state, ...status } = await statusOfJob(tables, key, job, time.nowMs());
      if (state === 'done' || state === 'dead') continue;
      const id = job.id ?? uniqueOf(key);
      yield {
        key,
        id,
        ...placementOf(laneOf(key)),
        state,
        ...status,
        data: parsed(job.data),
        // The retry of an ordered job keeps its key.
        dueAtMs: Math.max(timeOf(key), state === 'delayed' ? stateOf(job).untilMs : 0),
      };
    }
  }
}

export async function* listSchedules({
  ids,
  options,
}: Tables): AsyncGenerator<RepeatingJob, void, undefined> {
  for await (const [id, storedId] of ids.entries(options.read)) {
    if (storedId.repeat === undefined) continue;
    const { cron, timeZone, lane, data } = storedId.repeat;
    yield {
      id: textOf(id),
      cron,
      timeZone,
      ...placementOf(lane),
      data: parsed(data),
      nextAtMs: timeOf(jobKeyOf(storedId)!),
    };
  }
}
