import { performance } from 'node:perf_hooks';

import type { Clock, Timers } from '@kv/node';

export interface MovableTime {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Moves the clock forward, and resolves once the timers that became due have fired. */
  advance(ms: number): Promise<void>;
}

interface Timer {
  readonly dueMs: number;
  readonly fire: () => void;
  cancel: () => void;
}

const { timeOrigin } = performance;
const realMs = performance.now.bind(performance);

/**
 * Creates a time that follows another one, and can be moved ahead of it. Its date begins at the real one and then follows the monotonic
 * clock. It never reads `Date`, because nodes would take a faked date for a broken clock, and refuse writes.
 */
export function movableTime({ clock, timers }: Pick<MovableTime, 'clock' | 'timers'>): MovableTime {
  const originMs = timeOrigin + realMs() - clock.monotonicMs();
  const pending = new Set<Timer>();
  let aheadMs = 0;
  const monotonicMs = (): number => clock.monotonicMs() + aheadMs;

  function after(delayMs: number, callback: () => void): () => void {
    const fire = (): void => {
      pending.delete(timer);
      callback();
    };
    const timer: Timer = { dueMs: monotonicMs() + delayMs, fire, cancel: timers.after(delayMs, fire) };
    pending.add(timer);
    return () => {
      pending.delete(timer);
      timer.cancel();
    };
  }

  return {
    clock: { monotonicMs, nowMs: () => Math.floor(originMs + monotonicMs()) },
    timers: { after, nextTurn: (callback) => timers.nextTurn(callback) },
    advance(ms) {
      aheadMs += ms;
      for (const timer of [...pending].sort((a, b) => a.dueMs - b.dueMs)) {
        timer.cancel();
        timer.cancel = timers.after(Math.max(0, timer.dueMs - monotonicMs()), timer.fire);
      }
      return new Promise((resolve) => timers.after(0, resolve));
    },
  };
}
