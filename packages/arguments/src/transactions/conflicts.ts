/** Tells whether a call of `update` or `transaction` has run out of time because other writers kept winning. */
import { type ErrorCode, type ErrorReason, factsOf, isKvError, KvError } from '@kv/errors';

import type { TimeBudget } from '../updates/time-budget.js';
import type { TimePorts } from '../updates/waits.js';

/** A read or a write that the deadline cuts off fails with one of these codes. */
const codesOfLateness: readonly ErrorCode[] = ['timeout', 'unavailable', 'overloaded'];

/** An error in this last share of a call's time counts as the work of its deadline. */
const deadlineShare = 0.1;

export class Conflicts {
  count = 0;
  readonly #clock: TimePorts['clock'];
  #latestAtMs = -Infinity;

  constructor(clock: TimePorts['clock']) {
    this.#clock = clock;
  }

  note(): void {
    this.count += 1;
    this.#latestAtMs = this.#clock.monotonicMs();
  }

  /** Returns whether conflicts went on into the second half of the call's time. An earlier one does not explain a time-out. */
  haveUsedUp({ endsAtMs, timeoutMs }: TimeBudget): boolean {
    return endsAtMs() - this.#latestAtMs < timeoutMs / 2;
  }

  /**
   * Gives the error of a step the message of `lateness` if conflicts have left that step too little time. Its own message follows,
   * because it may tell of an outage, unless its reason is overload. The code and the outcome stay.
   *
   * @param reason is given to a timeout that has no reason other than overload
   */
  explain(error: unknown, budget: TimeBudget, lateness: () => string, reason?: ErrorReason): unknown {
    if (!isKvError(error) || error === budget.signal?.reason || !codesOfLateness.includes(error.code))
      return error;
    const leftMs = budget.endsAtMs() - this.#clock.monotonicMs();
    if (leftMs > budget.timeoutMs * deadlineShare || !this.haveUsedUp(budget)) return error;
    const { code, outcome } = error;
    const doubt = outcome === 'unknown' ? '; whether it takes effect is unknown' : '';
    // An error without an outcome states none, so the doubt is not told twice.
    const own = new KvError(code, error.message).message;
    // This reason means that the client has seen load, so `lateness` names it. The code `overloaded` does not mean that.
    const blamesLoad = error.reason === 'cluster-overloaded';
    const ending = blamesLoad ? '' : `; the last attempt ended with: ${own}`;
    const facts = { ...factsOf(error), place: undefined, cause: error };
    if (code === 'timeout' && (blamesLoad || error.reason === undefined)) facts.reason = reason;
    return new KvError(code, lateness() + doubt + ending, facts);
  }
}
