/** A transaction costs far more than a further key in it, so the steps of many jobs share one. */
import { isKvError } from '@kv/errors';

import { batchJobsMax, jobBytesMax } from '../limits.js';
import type { Ports } from '../ports.js';
import type { AnyTransaction, Tables } from './tables.js';

/** A part of a transaction that concerns one job. */
export interface Step {
  /** The length of the job's data. */
  readonly length: number;
  /** Returns `false` if the step does not apply, and has written nothing. That is final. */
  readonly write: (tx: AnyTransaction) => Promise<boolean>;
}

type Waiting = Step & Pick<PromiseWithResolvers<boolean>, 'resolve' | 'reject'>;

export class GroupCommit {
  readonly #tables: Pick<Tables, 'transaction'>;
  readonly #timers: Ports['timers'];
  readonly #waiting: Waiting[] = [];

  constructor(tables: Pick<Tables, 'transaction' | 'ports'>) {
    this.#tables = tables;
    this.#timers = tables.ports.timers;
  }

  /** Commits the step together with the others of this turn of the event loop. */
  run({ length, write }: Step): Promise<boolean> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.push({ length, write, resolve, reject }) > 1) return;
      this.#timers.nextTurn(() => {
        for (const batch of batchesOf(this.#waiting.splice(0))) void this.#settle(batch);
      });
    });
  }

  /** Runs the steps in one transaction. After a conflict it leaves out those that did not apply, because their keys may be busy. */
  async commit(steps: readonly Step[]): Promise<boolean[]> {
    const results = steps.map(() => true);
    await this.#tables.transaction((tx) =>
      Promise.all(steps.map(async ({ write }, index) => (results[index] &&= await write(tx)))),
    );
    return results;
  }

  async #settle(batch: readonly Waiting[]): Promise<void> {
    try {
      const results = await this.commit(batch);
      for (const [index, { resolve }] of batch.entries()) resolve(results[index]!);
    } catch (error) {
      // A step that the store refuses must not fail the others.
      const isRefused = isKvError(error) && ['memory-full', 'invalid-argument'].includes(error.code);
      const triesAlone = isRefused && error.outcome === 'not-applied' && batch.length > 1;
      for (const step of batch) {
        if (triesAlone) void this.#settle([step]);
        else step.reject(error);
      }
    }
  }
}

/** Splits steps into batches that each fit into a transaction. */
export function* batchesOf<Item extends Step>(steps: readonly Item[]): Generator<Item[]> {
  let batch: Item[] = [];
  let length = 0;
  for (const step of steps) {
    batch.push(step);
    length += step.length;
    if (batch.length < batchJobsMax && length < jobBytesMax) continue;
    yield batch;
    [batch, length] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
