/**
 * Lets the nodes compute the sums of a wave's INCR, DECR, INCRBY and DECRBY, so that these commands neither read nor conflict. The
 * commands on one key become one increment of the wave's commit, and their replies follow from its sum.
 */
import { isKvError } from '@kv/client';

import { keyNameOf, type Plan, usesOf } from '../commands/step.js';
import { totalOf } from './batch.js';

export interface Increment {
  readonly type: 'increment';
  readonly key: Buffer;
  readonly by: bigint;
}

/** A key that a wave only adds to. */
interface Counter {
  readonly key: Buffer;
  readonly amounts: bigint[];
}

/** What one command adds to its counter. */
export interface Addition {
  readonly counter: Counter;
  readonly by: bigint;
}

/**
 * Returns an addition for each command that can become part of an increment, at that command's index. No other command may use its key,
 * and a script might use any.
 */
export function additionsOf(plans: readonly Plan[]): (Addition | undefined)[] {
  const counters = new Map<string, Counter>();
  const additions = plans.map(({ steps }) => {
    const step = steps[0]!;
    if (steps.length > 1 || !('key' in step) || step.hint.kind !== 'adds') return undefined;
    const counter = counters.getOrInsertComputed(keyNameOf(step), () => ({ key: step.key, amounts: [] }));
    counter.amounts.push(step.hint.by);
    return { counter, by: step.hint.by };
  });
  if (counters.size === 0) return [];
  const others = plans.flatMap(({ steps }, index) => (additions[index] === undefined ? steps : []));
  if (others.some((step) => 'isScript' in step)) return [];
  const shared = new Set(others.flatMap(usesOf).map((use) => counters.get(keyNameOf(use))));
  for (const counter of counters.values()) if (totalOf(counter.amounts) === undefined) shared.add(counter);
  return additions.map((addition) => (shared.has(addition?.counter) ? undefined : addition));
}

/** The increments of one commit. */
export class WaveIncrements {
  readonly #additions: readonly (Addition | undefined)[];
  readonly #totals = new Map<Counter, bigint>();

  constructor(additions: readonly (Addition | undefined)[]) {
    this.#additions = additions;
    for (const { counter, by } of additions.filter((addition) => addition !== undefined))
      this.#totals.set(counter, (this.#totals.get(counter) ?? 0n) + by);
  }

  get writes(): Increment[] {
    return Array.from(this.#totals, ([{ key }, by]) => ({ type: 'increment', key, by }));
  }

  /** Returns the reply to each addition, at its index. @param sums the results of `writes` */
  repliesOf(sums: readonly bigint[]): (bigint | undefined)[] {
    const counts = new Map(Array.from(this.#totals, ([counter, by], index) => [counter, sums[index]! - by]));
    return this.#additions.map((addition) => {
      if (addition === undefined) return undefined;
      const count = counts.get(addition.counter)! + addition.by;
      counts.set(addition.counter, count);
      return count;
    });
  }
}

/** Returns whether a commit has failed because a value is no integer, or a sum would overflow. */
export function isBadIncrement(error: unknown): boolean {
  return isKvError(error) && (error.reason === 'not-a-counter' || error.reason === 'counter-overflow');
}
