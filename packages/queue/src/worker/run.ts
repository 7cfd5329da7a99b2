import { refused } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { checkType } from '../options.js';
import { timeOf, uniqueOf } from '../stored/layout.js';
import type { AnyTransaction, Tables } from '../stored/tables.js';
import type { Lease } from './lease.js';

export type Handler<Data> = (data: Data, job: Job) => unknown;

export interface Job {
  /** The id that the job was given, or a generated one. It is the same in every attempt. */
  readonly id: string;
  /** The number of this attempt, from 1. */
  readonly attempt: number;
  /** When the job was first due, in Unix milliseconds. For a repeating job, this is the time of its schedule. */
  readonly dueAtMs: number;
  /** Aborts if the lease is lost, `timeoutMs` has passed, or `close` waits no longer. The attempt has then failed. */
  readonly signal: AbortSignal;
  /**
   * Runs a transaction that also ends the job, so that its writes take effect exactly once. It rejects, and writes nothing,
   * if this worker no longer holds the job. Like the function of any transaction, `write` may be called more than once.
   * `tx` has the encodings of the queue's store. If those are not text, write through `store.in(tx)` to get their types.
   */
  readonly complete: <Result>(write: (tx: AnyTransaction) => Result | PromiseLike<Result>) => Promise<Result>;
}

export interface RunOptions {
  readonly leaseMs: number;
  readonly timeoutMs: number;
  readonly report: (error: unknown) => void;
}

export interface RunResult {
  /** Whether `complete` has stored the job's end. */
  readonly isCompleted: boolean;
  readonly failure: { readonly error: unknown } | undefined;
}

/** One attempt at a job: it calls the handler, keeps the lease, and aborts the handler's signal. */
export class Run {
  readonly lease: Lease;
  readonly job: Job;
  /** Why the signal has aborted, if it has. */
  reason: KvError | undefined;
  readonly #tables: Tables;
  readonly #options: RunOptions;
  /** Most handlers never read their signal, and a controller is costly. */
  #controller: AbortController | undefined;
  #completion: Promise<unknown> | undefined;
  /** While the job's end is being stored, a missing job is no sign of a lost lease. */
  #stage: 'claiming' | 'running' | 'ending' | 'ended' = 'claiming';
  #isExtending = false;
  #deadlineMs = Infinity;
  #stopWaiting: (() => void) | undefined;

  constructor(tables: Tables, lease: Lease, options: RunOptions) {
    const signal = (): AbortSignal => this.#signal();
    this.#tables = tables;
    this.#options = options;
    this.lease = lease;
    this.job = {
      id: lease.job.id ?? uniqueOf(lease.key),
      attempt: lease.attempt,
      dueAtMs: lease.job.dueAtMs ?? timeOf(lease.key),
      complete: (write) => this.#complete(write),
      get signal() {
        return signal();
      },
    };
  }

  /** Calls the handler, and waits for it until `timeoutMs` has passed. */
  async call(handler: (job: Job) => unknown): Promise<RunResult> {
    let failure: RunResult['failure'];
    this.#stage = 'running';
    this.#deadlineMs = this.#tables.ports.clock.monotonicMs() + this.#options.timeoutMs;
    try {
      await new Promise<unknown>((resolve, reject) => {
        this.#stopWaiting = () => resolve(undefined);
        Promise.resolve(handler(this.job)).then(resolve, reject);
      });
    } catch (error) {
      failure = { error };
    }
    this.#deadlineMs = Infinity;
    try {
      if (this.#completion !== undefined)
        return await this.#completion.then(() => ({ isCompleted: true, failure }));
    } catch (error) {
      failure ??= { error };
    }
    this.#stage = 'ending';
    this.#stopWaiting = undefined;
    // A handler that returns after its signal has aborted may not have done its job.
    return { isCompleted: false, failure: this.reason === undefined ? failure : { error: this.reason } };
  }

  /** Is called at least ten times in a lease. It extends the lease, and aborts the run if the lease may end before the next call. */
  tend(nowMs: number): void {
    const { leaseMs, timeoutMs } = this.#options;
    if (nowMs >= this.#deadlineMs) {
      this.abort(new KvError('timeout', `the job has not ended within ${timeoutMs} ms`));
      this.#stopWaiting?.();
    }
    if (this.#stage === 'claiming' || this.#stage === 'ended' || this.reason !== undefined) return;
    const leftMs = this.lease.endsAtMs - nowMs;
    if (leftMs < leaseMs / 10) this.abort(leaseLost('it could not be extended in time'));
    else if (leftMs < (2 * leaseMs) / 3 && !this.#isExtending) void this.#extend();
  }

  abort(reason: KvError): void {
    this.reason ??= reason;
    this.#controller?.abort(this.reason);
  }

  async #extend(): Promise<void> {
    this.#isExtending = true;
    try {
      if (!(await this.lease.hold()) && this.#stage === 'running') this.abort(leaseLost());
    } catch (error) {
      this.#options.report(error);
    }
    this.#isExtending = false;
  }

  #complete<Result>(write: (tx: AnyTransaction) => Result | PromiseLike<Result>): Promise<Result> {
    if (this.#completion !== undefined || this.#stopWaiting === undefined)
      return Promise.reject(
        this.reason ?? refused('complete: call it only once, and before the handler ends'),
      );
    const completion = this.#commit(write);
    // A handler that does not await the completion learns of its failure as a failed attempt.
    completion.catch(() => undefined);
    this.#completion = completion;
    return completion;
  }

  async #commit<Result>(write: (tx: AnyTransaction) => Result | PromiseLike<Result>): Promise<Result> {
    checkType('complete', write, 'function');
    try {
      const result = await this.#tables.transaction(async (tx) => {
        this.#stage = 'running';
        await this.lease.freeIdIn(tx);
        const written = await write(tx);
        // The job is read last, so that an extension of its lease seldom makes the transaction start over.
        if (!(await this.lease.endIn(tx, { phase: 'done' }))) this.abort(leaseLost());
        if (this.reason !== undefined) throw this.reason;
        this.#stage = 'ending';
        return written;
      });
      this.#stage = 'ended';
      return result;
    } catch (error) {
      this.#stage = 'running';
      throw error;
    }
  }

  #signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.reason !== undefined) this.#controller.abort(this.reason);
    return this.#controller.signal;
  }
}

function leaseLost(cause = 'the job was cancelled, or another worker has it'): KvError {
  return new KvError('unavailable', `the job's lease is lost: ${cause}`, { reason: 'lease-lost' });
}
