/** The port through which code waits. Tests and the simulator replace it, and so control the time. */

/** The part of `Timers` for code that waits only for delays. */
export interface DelayTimers {
  /** Calls back once after the delay. Returns a function that cancels the timer. */
  after(delayMs: number, callback: () => void): () => void;
}

export interface Timers extends DelayTimers {
  /** Calls back in a later turn of the event loop, after pending I/O, as `setImmediate` does. */
  nextTurn(callback: () => void): void;
}

/** Resolves after the delay. It cannot be cancelled. */
export function sleep(timers: DelayTimers, delayMs: number): Promise<void> {
  return new Promise((resolve) => timers.after(delayMs, resolve));
}

/** Resolves in a later turn of the event loop, after pending I/O. */
export function nextTurn(timers: Pick<Timers, 'nextTurn'>): Promise<void> {
  return new Promise((resolve) => timers.nextTurn(resolve));
}
