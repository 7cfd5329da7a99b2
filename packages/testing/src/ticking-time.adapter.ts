import { performance } from 'node:perf_hooks';
import nodeTimers from 'node:timers';

/** A clock and timers that follow the real time while the event loop turns, and stand still while it is held up. */
export interface TickingTime {
  /** `nowMs` begins at the real date, and falls behind it by the time that the event loop was held up. */
  readonly clock: { nowMs(): number; monotonicMs(): number };
  /** A pending timer keeps the process alive. */
  readonly timers: {
    after(delayMs: number, callback: () => void): () => void;
    nextTurn(callback: () => void): void;
  };
  readonly sleep: (ms: number) => Promise<void>;
}

interface Timer {
  readonly dueMs: number;
  readonly callback: () => void;
}

// The real functions are saved, because a test may install fake timers later.
const { setImmediate, setTimeout } = nodeTimers;
const realMs = performance.now.bind(performance);

/** Windows wakes an idle process only every 16 ms, so a smaller tick would slow down every wait there. */
const tickMsMax = process.platform === 'win32' ? 16 : 2;

/**
 * Creates a time that advances by at most one tick in each turn of the event loop. A slow or paused machine then slows this time down
 * too, so no time-out fires because of it.
 */
export function createTickingTime(): TickingTime {
  const pending = new Set<Timer>();
  let realMsAtTick = realMs();
  let timeMsAtTick = realMsAtTick;
  const originMs = Date.now() - timeMsAtTick;
  let nextTick: NodeJS.Timeout | undefined;

  const currentMs = (): number => timeMsAtTick + Math.min(realMs() - realMsAtTick, tickMsMax);

  // The time ticks only while it is in use, so it needs no `close`.
  function monotonicMs(): number {
    nextTick ??= setTimeout(tick, 1);
    return currentMs();
  }

  function tick(): void {
    timeMsAtTick = currentMs();
    realMsAtTick = realMs();
    nextTick = pending.size > 0 ? nextTick?.refresh() : undefined;
    const due = [...pending].filter(({ dueMs }) => dueMs <= timeMsAtTick);
    // Sockets are read before an immediate runs, so a time-out cannot overtake an answer that has arrived.
    for (const timer of due.sort((a, b) => a.dueMs - b.dueMs)) setImmediate(fire, timer);
  }

  function fire(timer: Timer): void {
    if (pending.delete(timer)) timer.callback();
  }

  function after(delayMs: number, callback: () => void): () => void {
    const timer = { dueMs: monotonicMs() + delayMs, callback };
    pending.add(timer);
    return () => void pending.delete(timer);
  }

  return {
    clock: { monotonicMs, nowMs: () => Math.floor(originMs + monotonicMs()) },
    timers: { after, nextTurn: (callback) => void setImmediate(callback) },
    sleep: (ms) => new Promise((resolve) => after(ms, resolve)),
  };
}

/** One ticking time that a test can share with its fixtures. */
export const ticking = createTickingTime();
