import type { DelayTimers } from '@kv/arguments';

import { loadGraceFactor, loadGraceMsMax } from '../limits.js';
import type { Clock } from '../ports.js';

interface SoftTimeoutsPorts {
  readonly clock: Clock;
  readonly timers: DelayTimers;
  readonly load?: { readonly delayMs: number; readonly isSlow?: boolean } | undefined;
}

/** Something that waits for answers. `onSoftTimeout` is called only if it is not over by then. */
export interface Waiting {
  readonly isOver: boolean;
  onSoftTimeout(): void;
}

/**
 * Tells each operation when a fixed time has passed since it began. Nearly all end long before that, so a timer for each
 * would cost more than the rest of its bookkeeping. Operations become due in the order in which they began, so one queue
 * and one timer serve them all.
 */
export class SoftTimeouts {
  readonly #afterMs: number;
  readonly #clock: Clock;
  readonly #timers: DelayTimers;
  readonly #load: SoftTimeoutsPorts['load'];
  #waiting: Waiting[] = [];
  #dueAtMs: number[] = [];
  #first = 0;
  #cancelTimer: (() => void) | undefined;
  #isClosed = false;

  constructor(afterMs: number, { clock, timers, load }: SoftTimeoutsPorts) {
    this.#load = load;
    this.#afterMs = afterMs;
    this.#clock = clock;
    this.#timers = timers;
  }

  /** @param travelMs is added to the fixed time, for an operation that waits for far members */
  add(waiting: Waiting, nowMs: number, travelMs = 0): void {
    this.#dropEnded();
    this.#waiting.push(travelMs === 0 ? waiting : this.#delayed(waiting, travelMs));
    this.#dueAtMs.push(nowMs + this.#afterMs);
    if (this.#cancelTimer === undefined) this.#timeFirst(nowMs);
  }

  /** Cancels the timer. No operation is notified afterwards. */
  close(): void {
    this.#isClosed = true;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** The further time differs between operations, so it takes a timer of its own. That costs little beside a long round trip. */
  #delayed(waiting: Waiting, delayMs: number): Waiting {
    const notify = (): void => {
      if (!this.#isClosed && !waiting.isOver) waiting.onSoftTimeout();
    };
    return {
      get isOver() {
        return waiting.isOver;
      },
      onSoftTimeout: () => void this.#timers.after(delayMs, notify),
    };
  }

  #timeFirst(nowMs: number): void {
    if (this.#isClosed) return;
    const waitMs = Math.max(0, this.#dueAtMs[this.#first]! - nowMs);
    this.#cancelTimer = this.#timers.after(waitMs, () => this.#onTime());
  }

  #onTime(): void {
    // The loop of a slow node idles between long turns, so its mean delay understates how late answers are (rule *Slow nodes*).
    const delayMs = this.#load?.isSlow === true ? Infinity : (this.#load?.delayMs ?? 0);
    const graceMs = Math.min(loadGraceMsMax, loadGraceFactor * delayMs);
    const nowMs = this.#clock.monotonicMs() - graceMs;
    while (this.#first < this.#waiting.length && this.#dueAtMs[this.#first]! <= nowMs) {
      const waiting = this.#waiting[this.#first]!;
      this.#first += 1;
      if (!waiting.isOver) waiting.onSoftTimeout();
    }
    this.#dropEnded();
    this.#cancelTimer = undefined;
    if (this.#first < this.#waiting.length) this.#timeFirst(nowMs);
  }

  /**
   * Drops the ended operations from the front of the queue, so that each stays in memory only as long as those before it.
   */
  #dropEnded(): void {
    while (this.#first < this.#waiting.length && this.#waiting[this.#first]!.isOver) this.#first += 1;
    if (this.#first === this.#waiting.length) {
      if (this.#first === 0) return;
      this.#waiting = [];
      this.#dueAtMs = [];
      this.#first = 0;
    } else if (this.#first >= compactedAt && this.#first * 2 >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#first);
      this.#dueAtMs = this.#dueAtMs.slice(this.#first);
      this.#first = 0;
    }
  }
}

/** Compacting the queue does not pay for fewer ended operations than this. */
const compactedAt = 1_024;
