import { backgroundRestMsMax, backgroundRestRatio, catchUpSlicesMax } from '../limits.js';
import type { Clock, Timers } from '../ports.js';
import type { CheckpointPace } from './checkpoint-pace.js';

/**
 * Schedules background work. After each turn it rests several times as long as the turn took, leaving CPU and
 * disk to the traffic. Code that runs for the first time takes ten times as long and is then compiled by
 * other threads, which without rests would stall all requests. Work that is behind its pace does not rest, and
 * takes several slices in a turn.
 */
export class BackgroundTurns implements Pick<Timers, 'nextTurn'> {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #pace: CheckpointPace | undefined;
  #slicesInTurn = 1;
  #beganMs: number;
  #restMs = 0;
  #isHurried = false;
  #cutRestShort: (() => void) | undefined;

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }, pace?: CheckpointPace) {
    this.#clock = clock;
    this.#timers = timers;
    this.#pace = pace;
    this.#beganMs = clock.monotonicMs();
  }

  /** Ends the rests, because a caller waits for the work. The timer of a rest would not keep the process alive for that caller. */
  hurry(): void {
    this.#isHurried = true;
    this.#cutRestShort?.();
    this.#cutRestShort = undefined;
  }

  nextTurn(callback: () => void): void {
    this.#restMs += (this.#clock.monotonicMs() - this.#beganMs) * backgroundRestRatio;
    const begin = (): void => {
      this.#cutRestShort = undefined;
      this.#beganMs = this.#clock.monotonicMs();
      callback();
    };
    if (this.#pace?.isBehind === true) {
      this.#restMs = 0;
      this.#slicesInTurn += 1;
      if (this.#slicesInTurn <= catchUpSlicesMax) {
        begin();
        return;
      }
    }
    this.#slicesInTurn = 1;
    // Timers are no finer than a millisecond.
    if (this.#isHurried || this.#restMs < 1) {
      this.#timers.nextTurn(begin);
      return;
    }
    const cancel = this.#timers.after(Math.min(this.#restMs, backgroundRestMsMax), begin);
    this.#cutRestShort = () => {
      cancel();
      this.#timers.nextTurn(begin);
    };
    this.#restMs = 0;
  }
}
