import { isKvError, KvError } from '@kv/client';

import type { GatewayPorts } from '../ports.js';
import type { Backlog } from './backlog.js';
import type { Answers } from './draft.js';
import { failureReply, isPassing, overdue } from './failures.js';
import { isOverdue, type Job } from './job.js';

export interface KeyQueuePorts extends Pick<GatewayPorts, 'clock' | 'report'> {
  /** A job that is missing from the result has had no effect. @throws KvError */
  readonly carryOut: (jobs: readonly Job[]) => Promise<Answers>;
  readonly backlog: Backlog;
  readonly onEnd: (queue: KeyQueue) => void;
  readonly onSuccess: () => void;
  readonly onFailure: (error: KvError) => void;
}

/**
 * Queues the jobs on one key, or on one set of keys, from all connections of one user. One batch is in flight at a time, and the jobs that
 * arrive meanwhile form the next. So the commands of a connection take effect in order, and commands on a hot key do not compete.
 */
export class KeyQueue {
  readonly names: readonly string[];
  readonly #ports: KeyQueuePorts;
  #waiting: Job[] = [];
  #state: 'idle' | 'running' | 'ended' = 'idle';
  #predecessorCount = 0;
  #successors: KeyQueue[] | undefined;
  /**
   * The number of jobs that must still run one at a time. After a batch fails with a permanent error, such as full memory, its jobs are
   * retried singly to find those that cause the error.
   */
  #aloneCount = 0;

  constructor(names: readonly string[], ports: KeyQueuePorts) {
    this.names = names;
    this.#ports = ports;
  }

  get hasSuccessors(): boolean {
    return this.#successors !== undefined;
  }

  add(job: Job): void {
    this.#waiting.push(job);
    this.start();
  }

  /** Makes another queue wait until this one has ended. */
  precede(successor: KeyQueue): void {
    (this.#successors ??= []).push(successor);
    successor.#predecessorCount += 1;
  }

  /** Runs the jobs that are ready, and fails those that are overdue. */
  start(): void {
    if (this.#state === 'idle' && this.#predecessorCount === 0) void this.#run();
  }

  /** Starts the queue in a microtask. Each job that ends wakes the next, so direct calls could overflow the stack on many overdue jobs. */
  wake(): void {
    queueMicrotask(() => this.start());
  }

  failOverdue(monotonicMs: number): void {
    const isLate = ({ turn }: Job): boolean => isOverdue(turn, monotonicMs);
    if (this.#waiting.some(isLate)) for (const job of this.#take(isLate)) job.fail(overdue);
  }

  async #run(): Promise<void> {
    this.#state = 'running';
    for (let jobs = this.#nextBatch(); jobs !== undefined; jobs = this.#nextBatch()) {
      let answers;
      const leaveBacklog = this.#ports.backlog.add(jobs[0]!);
      try {
        answers = await this.#ports.carryOut(jobs);
      } catch (error) {
        this.#fail(jobs, error);
        continue;
      } finally {
        leaveBacklog();
      }
      if (answers.jobs.length > 0) this.#ports.onSuccess();
      if (answers.jobs.length < jobs.length) {
        const answered = new Set(answers.jobs);
        this.#putBack(jobs.filter((job) => !answered.has(job)));
      }
      for (const [index, job] of answers.jobs.entries()) job.succeed(answers.replies[index] ?? null);
    }
    this.#state = 'idle';
    if (this.#waiting.length === 0) this.#end();
    for (const { isHeld, turn } of this.#waiting) if (isHeld) turn.wakeWhenFirst(this);
  }

  #end(): void {
    this.#state = 'ended';
    this.#ports.onEnd(this);
    for (const successor of this.#successors ?? []) if (--successor.#predecessorCount === 0) successor.wake();
  }

  /** Takes the jobs for the next batch. Held deletes stay in the queue, and so do the later jobs of their connections. */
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
