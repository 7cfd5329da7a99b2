/** Stores how an attempt has ended. */
import { refused } from '@kv/arguments';
import { hasCode } from '@kv/errors';

import type { WorkerOptions } from '../options.js';
import { lateWriteMs } from '../stored/fronts.js';
import { GroupCommit } from '../stored/group-commit.js';
import { parsed } from '../stored/job-data.js';
import { laneOf, lostResult, type Refusals, timeOf } from '../stored/layout.js';
import { type Tables, unlessFull } from '../stored/tables.js';
import type { Ending, Retry } from './lease.js';
import { OwnTime } from './own-time.js';
import { isPassing, type Reporter } from './reporter.js';
import type { Run } from './run.js';
import type { Outcome } from './turn.js';

export interface Refusal {
  readonly phase: 'refused';
  readonly refusals: Refusals;
  readonly keepsPlace: boolean;
  /** The job waits by itself like this, unless it keeps its place. */
  readonly retry: Retry;
}

/** A `completed` job has stored its end itself. One that is `handed-back` keeps its place and its attempt. */
export type AttemptEnd = Ending | Refusal | 'completed' | 'handed-back';

/** Throwing this ends the transaction of `onDead` without its writes. */
const withoutWrites = new Error('the death of the job is not stored');

export interface EndingOptions extends Pick<WorkerOptions, 'onDead'> {
  readonly leaseMs: number;
}

/** Returns whether the job stays at its key, and so must be back there before the next job is chosen. */
export function keepsPlace(end: AttemptEnd, isOrdered: boolean): boolean {
  if (typeof end === 'string') return end === 'handed-back';
  return end.phase === 'refused' ? end.keepsPlace || isOrdered : end.phase === 'open' && isOrdered;
}

export class Endings {
  readonly #tables: Tables;
  readonly #reporter: Reporter;
  readonly #options: EndingOptions;
  readonly #commits: GroupCommit;

  constructor(tables: Tables, reporter: Reporter, options: EndingOptions) {
    this.#tables = tables;
    this.#reporter = reporter;
    this.#options = options;
    this.#commits = new GroupCommit(tables);
  }

  async store(run: Run, end: AttemptEnd, isOrdered: boolean): Promise<Outcome> {
    if (end === 'completed') return 'gone';
    if (end === 'handed-back') {
      await this.#reporter.insist(() => run.lease.handBack());
      return end;
    }
    if (end.phase === 'refused') return this.#storeRefusal(run, end, isOrdered);
    // The retry of an ordered job keeps its key, and so holds back its lane.
    if (isOrdered && end.phase === 'open') return this.#storeInPlace(run, end);
    try {
      const isGone = end.phase === 'dead' ? await this.#bury(run, end) : await this.#end(run, end);
      return isGone ? 'gone' : 'lost';
    } catch (error) {
      const isFull = hasCode(error, 'memory-full');
      if (!isFull && !(end.phase === 'dead' && isPassing(error))) throw error;
      this.#reporter.report(error);
      if (end.phase === 'done' && end.result !== undefined)
        return this.store(run, { phase: 'done', error: lostResult }, isOrdered);
      if (isFull || end.phase !== 'dead') return this.#storeInPlace(run, end);
      // The next try of `onDead` needs the job's error, so the job keeps it if there is room.
      return (
        (await this.#storeInPlace(run, end, end.error).catch(unlessFull)) ?? this.#storeInPlace(run, end)
      );
    }
  }

  /** Stores the end of an attempt whose handler has thrown a `RateLimitError`, together with the count of those errors. */
  async #storeRefusal(run: Run, refusal: Refusal, isOrdered: boolean): Promise<Outcome> {
    const { lease } = run;
    const before = lease.refusals;
    lease.refusals = refusal.refusals;
    try {
      return await this.store(run, refusal.keepsPlace ? 'handed-back' : refusal.retry, isOrdered);
    } catch (error) {
      unlessFull(error);
      // Without its count the job might keep its place for ever, and a full store must drain.
      lease.refusals = before;
      return this.#storeInPlace(run, refusal.retry);
    }
  }

  #end({ lease }: Run, ending: Ending): Promise<boolean> {
    return this.#reporter.insist(() => lease.end(ending, this.#commits));
  }

  async #storeInPlace({ lease }: Run, ending: Ending, error?: string): Promise<Outcome> {
    const { ports, time } = this.#tables;
    const write = () => this.#reporter.insist(() => lease.endInPlace(ending, error));
    const earlyMs = Math.min(timeOf(lease.key) - time.nowMs(), 0) + lateWriteMs;
    await write();
    // Among many lanes, readers find a dead job only by its late write.
    if (ending.phase === 'dead' && earlyMs > 0 && laneOf(lease.key) !== undefined) {
      await new Promise<void>((resolve) => ports.timers.after(Math.ceil(earlyMs), resolve));
      await write();
    }
    return 'stays';
  }

  /** Stores a job's death together with the writes of `onDead`. If the store has no room or time for them, a later claim tries again. */
  async #bury(run: Run, ending: Ending & { phase: 'dead' }): Promise<boolean> {
    const { onDead, leaseMs } = this.#options;
    if (onDead === undefined) return this.#end(run, ending);
    const { clock } = this.#tables.ports;
    const endMs = clock.monotonicMs() + leaseMs;
    let tries = 0;
    try {
      // The first transaction has the store's own timeout. A later one has a lease for `onDead`, and another for the store.
      return await this.#reporter.insist(
        () => this.#callOnDead(run, ending, (tries += 1) === 1 ? undefined : Math.ceil(2 * leaseMs)),
        () => tries === 1 || clock.monotonicMs() < endMs,
      );
    } catch (error) {
      if (isPassing(error) || hasCode(error, 'memory-full') || hasCode(error, 'closed')) throw error;
      this.#reporter.notify(error, run.job);
      return this.#end(run, ending);
    }
  }

  /** Runs the transaction of `onDead`. Returns `false` if the job is no longer held. */
  async #callOnDead(
    { lease, job }: Run,
    ending: Ending & { phase: 'dead' },
    timeoutMs?: number,
  ): Promise<boolean> {
    const { onDead, leaseMs } = this.#options;
    const { id, group, attempt } = job;
    if (!(await lease.isStillHeld())) return false;
    const ownTime = new OwnTime(this.#tables.ports, leaseMs);
    try {
      await this.#tables.transaction(async (tx) => {
        await lease.freeIdIn(tx, 'dead');
        const dying = { id, group, data: parsed(lease.job.data), attempt, error: ending.error };
        await ownTime.call(tx, () => onDead?.(dying, tx));
        // The job is read last. Otherwise each extension of its lease would make a slow `onDead` start over.
        if (ownTime.isExceeded || !(await lease.endIn(tx, ending))) throw withoutWrites;
      }, timeoutMs);
      return true;
    } catch (error) {
      if (ownTime.isExceeded)
        throw refused(
          `onDead has taken longer than leaseMs, which is ${leaseMs} ms; add a job for slow work`,
        );
      if (error !== withoutWrites) throw error;
      return false;
    } finally {
      ownTime.stop();
    }
  }
}
