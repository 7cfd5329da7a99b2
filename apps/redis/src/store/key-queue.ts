import { isKvError, KvError } from '@kv/client';

import type { Client, GatewayPorts } from '../ports.js';
import { Batch } from './batch.js';
import { failureReply, isPassing, overdue } from './failures.js';
import { isOverdue, type Job } from './job.js';

export interface KeyQueuePorts extends Pick<GatewayPorts, 'clock' | 'report'> {
  readonly client: Client;
  readonly onEmpty: (name: string) => void;
  readonly onSuccess: () => void;
  readonly onFailure: (error: KvError) => void;
}

/**
 * The jobs of one key, from all connections of one user. One batch of them is in flight at a time, and those that have come meanwhile
 * form the next. So the commands of a connection take effect in order, and commands on a hot key do not compete.
 */
export class KeyQueue {
  readonly #name: string;
  readonly #ports: KeyQueuePorts;
  #waiting: Job[] = [];
  #isRunning = false;
  /** After a batch was refused for good, as when memory is full, so many jobs run alone. That finds those which the refusal concerns. */
  #aloneCount = 0;

  constructor(name: string, ports: KeyQueuePorts) {
    this.#name = name;
    this.#ports = ports;
  }

  add(job: Job): void {
    this.#waiting.push(job);
    this.start();
  }

  /** Runs what can run, and answers the jobs that have no time left for it. */
  start(): void {
    if (!this.#isRunning) void this.#run();
  }

  /** Starts later, since a job that ends wakes the next one, and a long chain of overdue jobs would overflow the stack. */
  wake(): void {
    queueMicrotask(() => {
      // A queue that has become empty may have been replaced by another one for its key.
      if (this.#waiting.length > 0) this.start();
    });
  }

  failOverdue(monotonicMs: number): void {
    const isLate = ({ turn }: Job): boolean => isOverdue(turn, monotonicMs);
    if (this.#waiting.some(isLate)) for (const job of this.#take(isLate)) job.fail(overdue);
  }

  async #run(): Promise<void> {
    const { client, clock, onEmpty } = this.#ports;
    this.#isRunning = true;
    for (let jobs = this.#nextBatch(); jobs !== undefined; jobs = this.#nextBatch()) {
      let answers;
      try {
        answers = await new Batch(jobs, client, clock).carryOut();
      } catch (error) {
        this.#fail(jobs, error);
        continue;
      }
      if (answers.jobs.length > 0) this.#ports.onSuccess();
      if (answers.jobs.length < jobs.length) {
        const answered = new Set(answers.jobs);
        this.#putBack(jobs.filter((job) => !answered.has(job)));
      }
      for (const [index, job] of answers.jobs.entries()) job.succeed(answers.replies[index] ?? null);
    }
    this.#isRunning = false;
    if (this.#waiting.length === 0) onEmpty(this.#name);
    for (const { isHeld, turn } of this.#waiting) if (isHeld) turn.wakeWhenFirst(this);
  }

  /** All jobs but the held deletes, and those behind them on their connections. */
  #nextBatch(): readonly Job[] | undefined {
    if (this.#waiting.length === 0) return undefined;
    this.failOverdue(this.#ports.clock.monotonicMs());
    let room = this.#aloneCount > 0 ? 1 : Infinity;
    let heldPipelines: Set<object> | undefined;
    const jobs = this.#take(({ isHeld, turn }) => {
      if (isHeld && !turn.isFirst) (heldPipelines ??= new Set()).add(turn.pipeline);
      return heldPipelines?.has(turn.pipeline) !== true && room-- > 0;
    });
    if (this.#aloneCount > 0) this.#aloneCount -= 1;
    return jobs.length > 0 ? jobs : undefined;
  }

  #take(isTaken: (job: Job) => boolean): Job[] {
    const taken: Job[] = [];
    const left: Job[] = [];
    for (const job of this.#waiting) (isTaken(job) ? taken : left).push(job);
    this.#waiting = left;
    return taken;
  }

  #putBack(jobs: readonly Job[]): void {
    this.#waiting = jobs.concat(this.#waiting);
  }

  #fail(jobs: readonly Job[], cause: unknown): void {
    if (!isKvError(cause)) this.#ports.report(cause);
    const error = isKvError(cause) ? cause : defect;
    this.#ports.onFailure(error);
    if (jobs.length > 1 && error.outcome !== 'unknown' && !isPassing(error)) {
      this.#aloneCount = jobs.length;
      this.#putBack(jobs);
      return;
    }
    for (const job of jobs) job.fail(failureReply(error, { mayWrite: job.step.hint.kind !== 'reads' }));
  }
}

const defect = new KvError('internal', 'the gateway has failed; see its log', { outcome: 'unknown' });
