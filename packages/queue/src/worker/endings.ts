/** Stores how an attempt has ended. */
import { hasCode } from '@kv/errors';

import type { WorkerOptions } from '../options.js';
import { GroupCommit } from '../stored/group-commit.js';
import { parsed } from '../stored/job-data.js';
import { lostResult } from '../stored/layout.js';
import { type AnyTransaction, type Tables, unlessFull } from '../stored/tables.js';
import type { Ending } from './lease.js';
import { isPassing, type Reporter } from './reporter.js';
import type { Run } from './run.js';
import type { Outcome } from './turn.js';

/** A `completed` job has stored its end itself. One that is `handed-back` keeps its place and its attempt. */
export type AttemptEnd = Ending | 'completed' | 'handed-back';

export interface EndingOptions extends Pick<WorkerOptions, 'onDead'> {
  readonly leaseMs: number;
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

  #end({ lease }: Run, ending: Ending): Promise<boolean> {
    return this.#reporter.insist(() => lease.end(ending, this.#commits));
  }

  async #storeInPlace({ lease }: Run, ending: Ending, error?: string): Promise<Outcome> {
    await this.#reporter.insist(() => lease.endInPlace(ending, error));
    return 'stays';
  }

  /** Stores a job's death together with the writes of `onDead`. If the store has no room or time for them, a later claim tries again. */
  async #bury(run: Run, ending: Ending & { phase: 'dead' }): Promise<boolean> {
    const { onDead, leaseMs } = this.#options;
    if (onDead === undefined) return this.#end(run, ending);
    const { lease, job } = run;
    const { clock } = this.#tables.ports;
    const endMs = clock.monotonicMs() + leaseMs;
    const write = async (tx: AnyTransaction): Promise<boolean> => {
      if (!(await lease.endIn(tx, ending))) return false;
      const { id, group, attempt } = job;
      await onDead({ id, group, data: parsed(lease.job.data), attempt, error: ending.error }, tx);
      return true;
    };
    let tries = 0;
    try {
      // The first transaction has the store's own timeout. A later one gets a whole lease, or a slow `onDead` would never succeed.
      return await this.#reporter.insist(
        () => this.#tables.transaction(write, (tries += 1) === 1 ? undefined : Math.ceil(leaseMs)),
        () => clock.monotonicMs() < endMs,
      );
    } catch (error) {
      if (isPassing(error) || hasCode(error, 'memory-full') || hasCode(error, 'closed')) throw error;
      this.#reporter.notify(error, job);
      return this.#end(run, ending);
    }
  }
}
