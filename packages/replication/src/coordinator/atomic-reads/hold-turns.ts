/**
 * Decides when this member may begin holds, so that writers keep two thirds of the time (rule *Rests*). Every member sees all holds, and
 * keeps the same account: the rest that is owed grows while any key is held, and shrinks while none is.
 *
 * A hold waits for as long as is owed when it is asked for, and shares its turn with all that are asked for meanwhile. It does not wait
 * until nothing is owed, because other members could then always come first. The more members hold keys, the more is owed and the longer
 * each waits, so the account stays bounded.
 */
import type { DelayTimers } from '@kv/arguments';

import type { Clock } from '../../ports.js';
import { countedHoldMsMax, ownHoldsMax, restCreditMs, restPerHeldMs } from './limits.js';

export interface HoldTurnsPorts {
  readonly clock: Clock;
  readonly timers: DelayTimers;
}

export class HoldTurns {
  readonly #ports: HoldTurnsPorts;
  /** Each function begins a hold. They are in the order in which the holds were asked for. */
  readonly #waiting = new Set<() => void>();
  #ownHolds = 0;
  #owedMs = -restCreditMs;
  #countedAtMs = -Infinity;
  #isHolding = false;
  #next: { readonly halfAtMs: number; readonly cancelTimer: () => void } | undefined;

  constructor(ports: HoldTurnsPorts) {
    this.#ports = ports;
  }

  /** Calls `begin` now or later. The hold must `leave` once, whether or not it has begun. */
  enter(begin: () => void): void {
    this.#waiting.add(begin);
    this.#plan();
  }

  leave(begin: () => void): void {
    if (!this.#waiting.delete(begin)) this.#ownHolds -= 1;
    if (this.#waiting.size > 0) this.#plan();
    else this.#cancelTurn();
  }

  /** A member that has waited for half of its time joins the holds of another, so that they share one rest. */
  noteHolding(isHolding: boolean): void {
    this.#count();
    this.#isHolding = isHolding;
    if (isHolding && this.#countedAtMs >= (this.#next?.halfAtMs ?? Infinity)) this.#giveTurn();
  }

  #plan(): void {
    if (this.#next !== undefined || this.#waiting.size === 0 || this.#ownHolds >= ownHoldsMax) return;
    this.#count();
    if (this.#owedMs <= 0) {
      this.#giveTurn();
      return;
    }
    const cancelTimer = this.#ports.timers.after(this.#owedMs, () => this.#giveTurn());
    this.#next = { halfAtMs: this.#countedAtMs + this.#owedMs / 2, cancelTimer };
  }

  #giveTurn(): void {
    this.#cancelTurn();
    for (const begin of this.#waiting) {
      if (this.#ownHolds >= ownHoldsMax) return;
      this.#waiting.delete(begin);
      this.#ownHolds += 1;
      begin();
    }
  }

  #cancelTurn(): void {
    this.#next?.cancelTimer();
    this.#next = undefined;
  }

  #count(): void {
    const nowMs = this.#ports.clock.monotonicMs();
    const passedMs = nowMs - this.#countedAtMs;
    this.#countedAtMs = nowMs;
    if (this.#isHolding) this.#owedMs += restPerHeldMs * Math.min(passedMs, countedHoldMsMax);
    else this.#owedMs = Math.max(-restCreditMs, this.#owedMs - passedMs);
  }
}
