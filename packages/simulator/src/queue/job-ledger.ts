/** Notes what became of each job of a run, and judges it. */
import type { Outcome } from '@kv/client';

import type { EvidenceCollector } from '../history/evidence.js';
import type { RunCheckerName } from '../runner/run-violation.js';
import type { World } from '../world/world.js';
import type { QueueProcess } from './queue-process.js';

export interface JobRecord {
  readonly number: number;
  /** A job of the kind `order` is added in the transaction that stores its order. One with an `id` is added twice. */
  readonly kind: 'plain' | 'id' | 'order' | 'bulk';
  /** Whether the handler increments the job's effect with `complete`. */
  readonly hasEffect: boolean;
  readonly runs: RunRecord[];
  outcome: Outcome | 'ok';
  /** A cancel that has not removed the job stays `planned`. */
  cancel?: 'planned' | 'unknown' | 'done';
}

export interface RunRecord {
  readonly process: QueueProcess;
  /** A handler that never reads its signal goes on after its lease has run out. */
  readonly signal: AbortSignal | undefined;
  readonly atMs: number;
  state: 'running' | 'failed' | 'done';
}

/** A worker that thaws needs a moment to notice that its lease is lost. */
export const thawMs = 500;

export const effectKeyOf = (number: number): string => `shop:effect:${number}`;
export const orderKeyOf = (number: number): string => `shop:order:${number}`;

/** Returns whether a job is done, or may have been cancelled. */
export function isSettled(
  { number, hasEffect, runs, cancel }: JobRecord,
  stored: ReadonlyMap<string, string>,
): boolean {
  if (cancel === 'done' || cancel === 'unknown') return true;
  return hasEffect ? stored.has(effectKeyOf(number)) : runs.some(({ state }) => state === 'done');
}

export class JobLedger {
  readonly jobs: JobRecord[] = [];
  readonly #evidence: EvidenceCollector;
  readonly #world: World;
  readonly #hasSteadyClocks: boolean;

  constructor(
    { evidence, world }: { readonly evidence: EvidenceCollector; readonly world: World },
    hasSteadyClocks: boolean,
  ) {
    this.#evidence = evidence;
    this.#world = world;
    this.#hasSteadyClocks = hasSteadyClocks;
  }

  add(kind: JobRecord['kind'], hasEffect: boolean): JobRecord {
    const job: JobRecord = { number: this.jobs.length, kind, hasEffect, runs: [], outcome: 'unknown' };
    this.jobs.push(job);
    return job;
  }

  begin(job: JobRecord, process: QueueProcess, signal: AbortSignal | undefined): RunRecord {
    const atMs = this.#world.nowMs;
    this.#world.trace.line(atMs, 'queue', () => `job ${job.number} runs`);
    const holdsOn = (run: RunRecord): boolean =>
      run.state !== 'failed' &&
      run.signal?.aborted === false &&
      !run.process.hasStoppedSince(run.state === 'running' ? atMs - thawMs : run.atMs);
    if (this.#hasSteadyClocks && job.runs.some(holdsOn))
      this.object(
        'job-leases',
        job,
        'runs again, although an earlier run has neither failed nor lost its lease',
      );
    const run: RunRecord = { process, signal, atMs, state: 'running' };
    job.runs.push(run);
    return run;
  }

  /** @param stored has the effects and the orders, after the queue has drained. */
  judge(stored: ReadonlyMap<string, string>): void {
    for (const job of this.jobs) {
      const { number, kind, outcome, runs } = job;
      const effects = Number(stored.get(effectKeyOf(number)) ?? 0);
      const mayExist = kind === 'order' ? stored.has(orderKeyOf(number)) : outcome !== 'not-applied';
      const exists = mayExist && (kind === 'order' || outcome === 'ok' || runs.length > 0);
      if (!mayExist && runs.length > 0) this.object('jobs-kept', job, 'has run, although it was not added');
      if (exists && !isSettled(job, stored)) this.object('jobs-kept', job, 'is lost');
      if (effects > 1) this.object('job-effects', job, `has taken effect ${effects} times`);
      if (effects > 0 && job.cancel === 'done')
        this.object('job-effects', job, 'has taken effect, although it was cancelled');
    }
  }

  /** @param jobs are the jobs that one producer has added to the queue with a single worker, in their order. */
  judgeOrder(jobs: readonly JobRecord[]): void {
    const started = jobs.filter(({ outcome, runs }) => outcome === 'ok' && runs.length > 0);
    const early = started.find(
      (job, index) => index > 0 && job.runs[0]!.atMs < started[index - 1]!.runs[0]!.atMs,
    );
    if (this.#hasSteadyClocks && early !== undefined)
      this.object('job-order', early, 'has started before the job that its producer had added before it');
  }

  object(checker: RunCheckerName, { number, kind, outcome }: JobRecord, text: string): void {
    this.#evidence.object(checker, undefined, `job ${number} (${kind}, added ${outcome}) ${text}`);
  }
}
