/** `job.complete`: the transaction that stores a handler's writes together with the end of its job. */
import { checkNoOptions, refused } from '@kv/arguments';
import { isKvError, type KvError } from '@kv/errors';

import { checkType } from '../checks.js';
import type { AnyTransaction, Tables } from '../stored/tables.js';
import type { Ending, Lease } from './lease.js';
import { refusal, WatchedPromise } from './watched-promise.js';

export type Write<Result> = (tx: AnyTransaction) => Result | PromiseLike<Result>;

export interface Failure {
  readonly error: unknown;
}

export interface CompletionOptions {
  readonly leaseMs: number;
  readonly report: (error: unknown) => void;
  /** Repeats a write through an outage, for as long as `mayRepeat` allows. */
  readonly insist: <Result>(write: () => Promise<Result>, mayRepeat?: () => boolean) => Promise<Result>;
}

/** The attempt that a completion belongs to. */
interface Attempt {
  readonly lease: Lease;
  /** The attempt times out at this monotonic time. */
  readonly deadlineMs: number;
  /** Why the attempt has been aborted, if it has. */
  readonly reason: KvError | undefined;
  /** Brings `reason` up to date, and returns it. */
  check(): KvError | undefined;
  loseLease(): void;
  /** Returns the ending of a job that has succeeded with this value. */
  successWith(value: unknown): Ending;
}

/** Even the last transaction of a call gets this much time. */
const timeoutMsMin = 250;

export class Completion {
  isStored = false;
  readonly #tables: Tables;
  readonly #attempt: Attempt;
  readonly #options: CompletionOptions;
  #lastCall: WatchedPromise<unknown> | undefined;
  #isPending = false;
  #isClosed = false;
  #isCommitting = false;
  /** The error of a commit that may have taken effect, or still may. */
  #unknownCommit: KvError | undefined;
  /** What the function of the last call has thrown by its own decision. */
  #thrown: Failure | undefined;

  constructor(tables: Tables, attempt: Attempt, options: CompletionOptions) {
    this.#tables = tables;
    this.#attempt = attempt;
    this.#options = options;
  }

  /** While this is true, a missing job is no sign of a lost lease. */
  get mayBeStored(): boolean {
    return this.isStored || this.#isCommitting || this.#unknownCommit !== undefined;
  }

  call<Result>(write: Write<Result>, rest: readonly unknown[]): Promise<Result> {
    if (this.#isClosed || this.#isPending || this.isStored) return this.#refuse();
    const call = WatchedPromise.of(this.#store(write, rest));
    this.#lastCall = call;
    return call;
  }

  /** Takes no more calls, and waits for the last one. Returns its failure, if that fails the attempt. */
  async close(): Promise<Failure | undefined> {
    this.#isClosed = true;
    const isCaught = !this.#isPending && this.#lastCall?.hasHandler === true;
    try {
      await this.#lastCall;
      return undefined;
    } catch (error) {
      return isCaught && this.#thrown !== undefined && this.#thrown.error === error ? undefined : { error };
    }
  }

  #refuse(): Promise<never> {
    const { reason } = this.#attempt;
    if (reason !== undefined) return WatchedPromise.of<never>(Promise.reject(reason));
    // The writes of a call that nobody awaits must not vanish without a word.
    const error = refused('complete: call it before the handler ends, and again only after it has failed');
    return refusal(error, this.#tables.ports.timers, this.#options.report);
  }

  async #store<Result>(write: Write<Result>, rest: readonly unknown[]): Promise<Result> {
    const { clock } = this.#tables.ports;
    const endMs = Math.min(clock.monotonicMs() + this.#options.leaseMs, this.#attempt.deadlineMs);
    const leftMs = (): number => Math.ceil(endMs - clock.monotonicMs());
    let tries = 0;
    this.#thrown = undefined;
    checkType('complete', write, 'function');
    checkNoOptions(rest);
    this.#isPending = true;
    try {
      // The first transaction has the store's own timeout. A later one gets all the time that is left, so it keeps its turn on a busy key.
      const result = await this.#options.insist(
        () => this.#transact(write, (tries += 1) === 1 ? undefined : Math.max(leftMs(), timeoutMsMin)),
        () => leftMs() > 0 && this.#attempt.check() === undefined,
      );
      this.isStored = true;
      return result;
    } catch (error) {
      throw this.#unknownCommit ?? error;
    } finally {
      this.#isPending = false;
    }
  }

  async #transact<Result>(write: Write<Result>, timeoutMs: number | undefined): Promise<Result> {
    const { lease } = this.#attempt;
    if (this.#unknownCommit !== undefined) {
      // An extension changes the job's version, so the earlier commit can no longer take effect.
      if (!(await lease.hold())) this.#attempt.loseLease();
      else this.#unknownCommit = undefined;
    }
    try {
      return await this.#tables.transaction(async (tx) => {
        this.#isCommitting = false;
        // An error that follows reads counts only if their keys are unchanged, which may never be so on a busy key.
        this.#throwIfAborted();
        await lease.freeIdIn(tx, 'done');
        const result = await this.#callFunction(write, tx);
        // The job is read last, so that an extension of its lease seldom makes the transaction start over.
        if (!(await lease.endIn(tx, this.#attempt.successWith(result)))) this.#attempt.loseLease();
        this.#throwIfAborted();
        this.#isCommitting = true;
        return result;
      }, timeoutMs);
    } catch (error) {
      if (this.#isCommitting && isKvError(error) && error.outcome === 'unknown') this.#unknownCommit = error;
      this.#isCommitting = false;
      throw error;
    }
  }

  async #callFunction<Result>(write: Write<Result>, tx: AnyTransaction): Promise<Result> {
    try {
      return await write(tx);
    } catch (error) {
      // A failed read of the store passes through the function too.
      if (!isKvError(error) || error.code === 'invalid-argument') this.#thrown = { error };
      throw error;
    }
  }

  #throwIfAborted(): void {
    const reason = this.#attempt.check();
    if (reason !== undefined) throw reason;
  }
}
