/** Judges the promises of groups, rates, pauses, cancels and results, on top of those that hold for every job. */
import type { Rate } from '@kv/queue';

import type { PlannedQueue } from '../plan/profile.js';
import { isSettled, JobLedger, type JobRecord, type RunRecord, thawMs } from './job-ledger.js';
import type { QueuesRun } from './queue-fleet.js';
import type { QueueProcess } from './queue-process.js';

interface JobPlan extends Pick<JobRecord, 'kind' | 'hasEffect'> {
  readonly group: string | undefined;
  readonly priority: number;
  readonly delayMs: number;
  /** The job dies in the first attempt that gets far enough, and `onDead` writes its effect. */
  readonly isDoomed: boolean;
}

export interface GroupedJob extends JobRecord, JobPlan {
  /** How the producer's call of `result` has ended. It has `failed` with an error of the store. */
  awaited?: { readonly result: unknown } | 'waiting' | 'rejected' | 'failed';
  cancelledAtMs?: number;
  readonly addedAtMs: number;
}

interface Expectations extends PlannedQueue {
  readonly hasRate: boolean;
  readonly hasGroupRate: boolean;
  /** The nodes' clocks differ by up to this. Workers learn the time from them, so the rate is no more exact. */
  readonly clockGapMs: number;
}

interface Span {
  /** The span concerns only this group, or else the whole queue. */
  readonly group: string | undefined;
  readonly fromMs: number;
  untilMs: number;
}

interface Limit extends Span {
  readonly process: QueueProcess;
  readonly job: GroupedJob;
}

export const rate = { max: 6, perMs: 1_000 };

/** While the nodes are healthy, every worker has heard of a pause, a limit or a cancel after this time. */
const noticeMs = 300;

export const resultOf = ({ number }: JobRecord): string => `result ${number}`;

export function concurrencyOf(group: string): number {
  return group === 'pair' ? 2 : 1;
}

export function groupRateOf(group: string | undefined): Rate | undefined {
  if (group === 'pair') return { max: 3, perMs: 1_500 };
  return group === 'ordered:a' ? { max: 1, perMs: 500 } : undefined;
}

export class GroupLedger {
  readonly jobs: GroupedJob[] = [];
  readonly #ledger: JobLedger;
  readonly #world: QueuesRun['world'];
  readonly #waits: QueuesRun['evidence']['groupWaits'];
  readonly #planned: Expectations;
  /** The handlers that have not yet reached their last step. */
  readonly #working = new Map<RunRecord, GroupedJob>();
  readonly #starts: { readonly group: string | undefined; readonly atMs: number }[] = [];
  readonly #pauses: Span[] = [];
  readonly #resumes: Span[] = [];
  readonly #limits: Limit[] = [];

  constructor(run: QueuesRun, planned: Expectations) {
    this.#ledger = new JobLedger(run, planned.hasSteadyClocks);
    this.#world = run.world;
    this.#waits = run.evidence.groupWaits;
    this.#planned = planned;
  }

  add(plan: JobPlan): GroupedJob {
    const job = Object.assign(this.#ledger.add(plan.kind, plan.hasEffect), plan, {
      addedAtMs: this.#world.nowMs,
    });
    this.jobs.push(job);
    this.#world.trace.line(this.#world.nowMs, 'queue', () => `job ${job.number} is ${JSON.stringify(plan)}`);
    return job;
  }

  begin(job: GroupedJob, process: QueueProcess, signal: AbortSignal): RunRecord {
    const { hasSteadyClocks, isCalm, hasRate, hasGroupRate, fillsQuota } = this.#planned;
    const run = this.#ledger.begin(job, process, signal);
    this.#working.set(run, job);
    this.#starts.push({ group: job.group, atMs: run.atMs });
    // A full store may refuse the keys by which workers share a rate.
    if (hasSteadyClocks && fillsQuota !== true) {
      if (hasRate) this.#judgeRate(job, this.#starts, rate);
      if (hasGroupRate) this.#judgeGroupRate(job);
    }
    if (this.#hasWaitedFor(this.#pauses, job)) this.#waits.groupPauseWaits += 1;
    if (this.#hasWaitedFor(this.#limits, job)) this.#waits.groupLimitWaits += 1;
    // A worker that has just thawed may act on what it knew before.
    if (process.hasStoppedSince(run.atMs - thawMs)) return run;
    if (hasSteadyClocks) this.#judgeGroup(job, run);
    if (isCalm === true) this.#judgeStop(job, run);
    return run;
  }

  /** Notes that a handler has reached its last step, after which its job may end at any moment. */
  endWork(job: GroupedJob, run: RunRecord): void {
    this.#working.delete(run);
    const { cancelledAtMs = Infinity } = job;
    const isLate = this.#world.nowMs > cancelledAtMs + noticeMs;
    if (this.#planned.isCalm === true && isLate && !run.process.hasStoppedSince(cancelledAtMs - thawMs))
      this.#ledger.object('job-stops', job, `has run for over ${noticeMs} ms after it was cancelled`);
  }

  cancelled(job: GroupedJob): void {
    job.cancel = 'done';
    job.cancelledAtMs = this.#world.nowMs;
  }

  /** Notes that the queue or the group is paused until the promise settles. */
  paused(group: string | undefined, pause: Promise<void>): Promise<void> {
    return this.#during(this.#pauses, group, pause);
  }

  resuming<Result>(group: string | undefined, call: Promise<Result>): Promise<Result> {
    return this.#during(this.#resumes, group, call);
  }

  /** Notes a `RateLimitError`, and returns its delay. */
  limit(job: GroupedJob, process: QueueProcess, group: string | undefined, delayMs: number): number {
    this.#limits.push({
      job,
      process,
      group,
      fromMs: this.#world.nowMs,
      untilMs: this.#world.nowMs + delayMs,
    });
    return delayMs;
  }

  /** Returns whether every job has run to its end. The end of a doomed job may need room, so only its run counts. */
  hasDrained(effects: ReadonlyMap<string, string>): boolean {
    return this.jobs.every(
      (job) => job.outcome !== 'ok' || (job.isDoomed && job.runs.length > 0) || isSettled(job, effects),
    );
  }

  /** Compares what `get` and `result` have said of a job with an id, after the queue has drained. */
  judgeEnd(job: GroupedJob, status: { readonly state: string; readonly result?: unknown } | undefined): void {
    if (job.cancel === 'unknown') return;
    const state = job.cancel === 'done' ? undefined : job.isDoomed ? 'dead' : 'done';
    const result = state === 'done' ? resultOf(job) : undefined;
    const object = (text: string): void => this.#ledger.object('job-results', job, text);
    if (status?.state !== state || status?.result !== result)
      object(`should be ${state ?? 'gone'}, but get says ${JSON.stringify(status)}`);
    const { awaited } = job;
    if (awaited === undefined || (awaited === 'failed' && this.#planned.isCalm !== true)) return;
    if (typeof awaited === 'object' ? state !== 'done' || awaited.result !== result : state === 'done')
      object(`should be ${state ?? 'gone'}, but result has given ${JSON.stringify(awaited)}`);
  }

  judge(stored: ReadonlyMap<string, string>): void {
    this.#ledger.judge(stored);
  }

  /** Returns the time in which the last `max` starts and the one before them have happened. */
  #judgeRate(job: GroupedJob, starts: readonly { readonly atMs: number }[], { max, perMs }: Rate): number {
    const spanMs = this.#world.nowMs - (starts.at(-1 - max)?.atMs ?? -Infinity);
    if (spanMs < perMs - this.#planned.clockGapMs)
      this.#ledger.object('job-rate', job, `is the last of ${max + 1} starts within ${spanMs} ms`);
    return spanMs;
  }

  #judgeGroupRate(job: GroupedJob): void {
    const groupRate = groupRateOf(job.group);
    if (groupRate === undefined) return;
    const spanMs = this.#judgeRate(
      job,
      this.#starts.filter(({ group }) => group === job.group),
      groupRate,
    );
    if (spanMs < 1.2 * groupRate.perMs) this.#waits.groupRateWaits += 1;
  }

  /** Returns whether the job was added before the end of a span of its group, and starts for the first time since then. */
  #hasWaitedFor(spans: readonly Span[], { group, addedAtMs, runs }: GroupedJob): boolean {
    const sinceMs = runs.at(-2)?.atMs ?? addedAtMs;
    const isBetween = (ms: number): boolean => sinceMs < ms && ms <= this.#world.nowMs;
    return group !== undefined && spans.some((span) => span.group === group && isBetween(span.untilMs));
  }

  #judgeGroup(job: GroupedJob, { atMs }: RunRecord): void {
    const { group, priority, number } = job;
    if (group === undefined || job.cancel === 'done') return;
    // A full store refuses slots, so the limit then holds for each priority.
    const sharesLimit = (other: GroupedJob): boolean =>
      other.group === group && (this.#planned.fillsQuota !== true || other.priority === priority);
    const running = [...this.#working].filter(
      ([{ signal, process }, other]) =>
        sharesLimit(other) && signal?.aborted === false && !process.hasStoppedSince(atMs - thawMs),
    );
    if (running.length > concurrencyOf(group))
      this.#ledger.object('job-groups', job, `is one of ${running.length} jobs that run in ${group}`);
    if (concurrencyOf(group) > 1 || job.outcome !== 'ok' || job.delayMs > 0) return;
    const later = this.jobs
      .slice(number + 1)
      .find((other) => other.group === group && other.priority === priority && other.runs.length > 0);
    if (later !== undefined)
      this.#ledger.object('job-order', job, `starts in ${group} after the later job ${later.number}`);
  }

  #judgeStop(job: GroupedJob, { atMs }: RunRecord): void {
    const covers = ({ group = job.group, fromMs, untilMs }: Span): boolean =>
      group === job.group && atMs > fromMs + noticeMs && atMs < untilMs;
    if (this.#pauses.some(covers))
      this.#ledger.object('job-stops', job, 'starts while the queue or its group is paused');
    // A resume ends a limit too, and a worker that dies or freezes may not have stored its limit.
    const holds = ({ group, fromMs, process }: Limit): boolean =>
      !process.hasStoppedSince(fromMs) &&
      !this.#resumes.some((resume) => resume.group === group && resume.untilMs > fromMs);
    // The refused job itself must wait from the first moment on.
    const stops = (limit: Limit): boolean => limit.job === job || covers(limit);
    if (this.#limits.some((limit) => stops(limit) && atMs < limit.untilMs - thawMs && holds(limit)))
      this.#ledger.object('job-stops', job, 'starts during the delay of a RateLimitError');
  }

  #during<Result>(spans: Span[], group: string | undefined, task: Promise<Result>): Promise<Result> {
    const span = { group, fromMs: this.#world.nowMs, untilMs: Infinity };
    spans.push(span);
    return task.finally(() => (span.untilMs = this.#world.nowMs));
  }
}
