/** The state and the result of one job. */
import { throwIfAborted } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { JobResultError } from './errors.js';
import { type JobData, parsed } from './stored/job-data.js';
import { jobKeyOf, lostError, stateOf, type StoredId, type StoredJob, timeOf } from './stored/layout.js';
import type { Tables } from './stored/tables.js';

export interface JobStatus<Result = unknown> {
  /** A `delayed` job waits for a delay, a date, a retry or its schedule. */
  readonly state: 'waiting' | 'delayed' | 'running' | 'done' | 'dead';
  /** The number of attempts that have begun. */
  readonly attempt: number;
  /** What the running attempt has last given to `job.progress`. */
  readonly progress: unknown;
  readonly result: Result | undefined;
  /** The last error of a dead job, or why the result of a job that is done could not be kept. */
  readonly error: string | undefined;
}

export async function statusOf<Result>(
  tables: Tables,
  id: string,
  results: JobData<Result, Result>,
): Promise<JobStatus<Result> | undefined> {
  const nowMs = await tables.timeForReader();
  const { storedId, key, job } = await lookUp(tables, id);
  if (key !== undefined) return job && { ...(await statusOfJob(tables, key, job, nowMs)), result: undefined };
  if (storedId === undefined) return undefined;
  const { attempt = 1, kept: { deadKey, result, error } = {} } = storedId;
  return {
    state: deadKey === undefined ? 'done' : 'dead',
    attempt,
    progress: undefined,
    result: result === undefined ? undefined : results.decode(result),
    error,
  };
}

export async function statusOfJob(
  tables: Tables,
  key: string,
  job: StoredJob,
  nowMs: number,
): Promise<Omit<JobStatus, 'result'>> {
  const { attempt, holder } = stateOf(job);
  const state = jobStateOf(key, job, nowMs);
  const progress =
    state === 'running' ? await tables.progress.getEntry(holder, tables.options.read) : undefined;
  return {
    state,
    attempt,
    progress: parsed(progress?.value),
    error: state === 'dead' ? (job.error ?? lostError) : undefined,
  };
}

export function jobStateOf(key: string, job: StoredJob, nowMs: number): JobStatus['state'] {
  const { phase, untilMs, holder } = stateOf(job);
  if (phase !== 'open') return phase;
  if (holder !== '') return untilMs > nowMs ? 'running' : 'waiting';
  return Math.max(untilMs, timeOf(key)) > nowMs ? 'delayed' : 'waiting';
}

/** Waits for the job's end, and returns its result as JSON text. */
export async function resultOf(
  tables: Tables,
  id: string,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  if (signal !== undefined) throwIfAborted(signal);
  const { storedId, key, job } = await lookUp(tables, id);
  if (key === undefined) return keptResultOf(storedId);
  if (job === undefined) return keptResultOf(undefined);
  if (job.keepResultMs === undefined) throw notKept();
  let isUnfinished = false;
  for await (const event of tables.ids.watch({ key: id, signal })) {
    if (event.type === 'put' || event.type === 'gone')
      isUnfinished = event.type === 'put' && jobKeyOf(event.value) !== undefined;
    if (isUnfinished || event.type === 'stale') continue;
    // A watch may begin with an older state of the id, so only a read decides.
    const current = (await tables.ids.getEntry(id, tables.options.read))?.value;
    if (jobKeyOf(current) === undefined) return keptResultOf(current);
  }
  throw new KvError('closed', 'the store was closed');
}

/** Reads an id and its job at one instant, because the job may move. */
function lookUp(tables: Tables, id: string) {
  return tables.transaction(async (tx) => {
    const storedId = await tables.ids.in(tx).get(id);
    const key = jobKeyOf(storedId);
    return { storedId, key, job: key === undefined ? undefined : await tables.jobsFor(key).in(tx).get(key) };
  });
}

function keptResultOf(storedId: StoredId | undefined): string | undefined {
  if (storedId === undefined)
    throw new JobResultError(
      'missing',
      'there is no job with this id: it was cancelled, or has ended, and its result is no longer kept',
    );
  if (storedId.kept === undefined) throw notKept();
  const { deadKey, result, error } = storedId.kept;
  if (deadKey !== undefined) throw new JobResultError('dead', `the job is dead: ${error}`);
  if (error !== undefined)
    throw new JobResultError('not-kept', `the job is done, but its result was not kept: ${error}`);
  return result;
}

function notKept(): JobResultError {
  return new JobResultError('not-kept', 'the job was added without keepResultMs');
}
