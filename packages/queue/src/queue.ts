import { beforeWrite, checkNames, type Transaction } from '@kv/arguments';
import { hasCode } from '@kv/errors';
import type { Version } from '@kv/hlc';

import { type DeadJob, DeadJobs } from './dead-jobs.js';
import {
  addNames,
  type AddOptions,
  checkAddOptions,
  checkId,
  checkName,
  checkNumber,
  checkType,
  checkWorkerOptions,
  type NewJob,
  newJobNames,
  queueNames,
  type QueueOptions,
  type WorkerOptions,
} from './options.js';
import { type CheckedJob, Producer } from './producer.js';
import { JobData } from './stored/job-data.js';
import { stampOf, stateOf, timeOf } from './stored/layout.js';
import { checkedSchedule, type Schedule } from './stored/schedule.js';
import { type AnyTransaction, type QueueStore, Tables, textOf } from './stored/tables.js';
import { systemPorts } from './system.adapter.js';
import type { Handler } from './worker/run.js';
import { Worker } from './worker/worker.js';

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

const countNames = new Set(['limit']);

/**
 * A queue of jobs in a cluster or an embedded store. Each job runs at least once. Create one object for each name, and share it.
 *
 * @example
 * const mails = new Queue<{ to: string }>(client, 'mail');
 * await mails.add({ to: 'ada@example.com' });
 * await using worker = mails.work((mail) => send(mail));
 */
export class Queue<Output = unknown, Input = Output> {
  readonly #tables: Tables;
  readonly #data: JobData<Output, Input>;
  readonly #producer: Producer;
  readonly #deadJobs: DeadJobs;

  /** @param name The keys of the queue begin with `queue:NAME:`, so the name has no colon. */
  constructor(store: QueueStore, name: string, options: QueueOptions<Output, Input> = {}) {
    const { schema, ...ports } = checkNames(options, queueNames);
    checkName(name);
    this.#tables = new Tables(store, name, { ...systemPorts, ...ports });
    this.#data = new JobData(schema);
    this.#producer = new Producer(this.#tables);
    this.#deadJobs = new DeadJobs(this.#tables, this.#producer);
  }

  /** Adds a job. Returns `false` if its id is taken. */
  async add(data: Input, options: AddOptions = {}): Promise<boolean> {
    return this.#producer.add(this.#checked(data, options, addNames));
  }

  /**
   * Adds jobs in their order, and returns the result of each `add`. It is not atomic: if it rejects, `error.results` has the
   * result or the error of each job. A job with wrong data or options is refused before any is added.
   */
  async addMany(jobs: Iterable<NewJob<Input>>): Promise<boolean[]> {
    return this.#producer.addMany([...jobs].map((job) => this.#checked(job.data, job, newJobNames)));
  }

  /**
   * Returns an `add` that is part of a running transaction. Await it, as you would a read.
   *
   * @example
   * await client.transaction(async (tx) => {
   *   tx.put('order:7', 'paid');
   *   await mails.in(tx).add({ to: 'ada@example.com' });
   * });
   */
  in(tx: Transaction<string, never, unknown, Version>): Pick<Queue<Output, Input>, 'add'> {
    return {
      add: async (data, options?: AddOptions) =>
        this.#producer.addIn(tx as AnyTransaction, this.#checked(data, options ?? {}, addNames)),
    };
  }

  /** Creates or changes a repeating job. Every process may call this at its start, and the job still fires once. */
  async repeat(id: string, schedule: Schedule, data: Input): Promise<void> {
    checkId(id);
    await this.#producer.repeat(id, { ...checkedSchedule(schedule), data: this.#data.encode(data) });
  }

  /** Removes the unfinished or repeating job with this id, and returns whether there was one. A running job loses its lease. */
  async cancel(id: string): Promise<boolean> {
    checkId(id);
    const { ids, jobs } = this.#tables;
    return this.#tables.transaction(async (tx) => {
      const key = (await ids.in(tx).get(id))?.key;
      if (key === undefined) return false;
      ids.in(tx).delete(id);
      jobs.in(tx).delete(key);
      return true;
    });
  }

  /** Starts a worker, which calls the handler for each job. A job is done once its handler has resolved. */
  work(handler: Handler<Output>, options: WorkerOptions = {}): Worker {
    checkType('handler', handler, 'function');
    checkWorkerOptions(options);
    const load = (text: string | undefined) => handler.bind(undefined, this.#data.decode(text));
    return new Worker(this.#tables, load, options);
  }

  /** Counts the jobs. That lists them, so each count stops at `limit`, which is 10,000 by default. */
  async counts(options: { readonly limit?: number | undefined } = {}): Promise<JobCounts> {
    const { limit = 10_000 } = checkNames(options, countNames);
    checkNumber('limit', limit, { min: 1, max: Number.MAX_SAFE_INTEGER, isWhole: true });
    const { jobs, deadJobs, workers, time } = this.#tables;
    const { read } = this.#tables.options;
    // Asking for the time is a write, so a user who may only read counts by the local clock.
    await time.sync()?.catch((error: unknown) => {
      if (!hasCode(error, 'permission-denied')) throw error;
    });
    const nowMs = time.nowMs();
    const later = stampOf(nowMs + 1);
    const due = { waiting: 0, running: 0, dead: 0, oldestWaitingMs: 0 };
    for await (const [key, job] of jobs.entries({ lt: later, ...read })) {
      const { phase, untilMs, holder } = stateOf(job);
      if (phase === 'dead') due.dead += 1;
      else if (holder !== '' && untilMs > nowMs) due.running += 1;
      else due.waiting += 1;
      if (due.waiting === 1) due.oldestWaitingMs ||= Math.floor(nowMs - timeOf(textOf(key)));
      if (due.waiting === limit || due.dead === limit) break;
    }
    const count = async (keys: AsyncIterable<unknown>) => (await Array.fromAsync(keys, () => 0)).length;
    return {
      ...due,
      delayed: await count(jobs.keys({ gte: later, limit, ...read })),
      dead: Math.min(due.dead + (await count(deadJobs.keys({ limit, ...read }))), limit),
      workers: await count(workers.keys({ limit, ...read })),
    };
  }

  /** Yields the dead jobs, the oldest first. They stay until they are retried or removed. */
  dead(): AsyncGenerator<DeadJob, void, undefined> {
    return this.#deadJobs.list();
  }

  /** Gives a dead job all its attempts again. Returns `false` if there is no such dead job, or if its id is taken. */
  retryDead(key: string): Promise<boolean> {
    return this.#deadJobs.retry(key);
  }

  /** Removes a dead job, and returns whether there was one. */
  removeDead(key: string): Promise<boolean> {
    return this.#deadJobs.remove(key);
  }

  #checked(data: Input, options: AddOptions, names: ReadonlySet<string>): CheckedJob {
    const { id, keepIdMs, delayMs, atMs } = beforeWrite(() => checkNames(options, names));
    checkAddOptions(options);
    return { data: this.#data.encode(data), id, keepIdMs, delayMs, atMs };
  }
}
