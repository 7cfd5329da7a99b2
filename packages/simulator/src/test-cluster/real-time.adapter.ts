import type { NetworkTime } from '../network/network-time.js';
import { Trace } from '../world/trace.js';

// The real functions are saved, because a test may replace the globals while packets are in flight.
const { setTimeout, setImmediate, clearTimeout, clearImmediate, performance } = globalThis;
const nowMs = performance.now.bind(performance);

/** Runs the simulated network on real time: the event loop delivers its packets. */
export function realTime(): NetworkTime {
  const after: NetworkTime['after'] = (delayMs, { process }, callback) => {
    const act = (): void => {
      if (process?.isAlive !== false) callback();
    };
    if (delayMs < 1) {
      const immediate = setImmediate(act);
      return () => clearImmediate(immediate);
    }
    const timer = setTimeout(act, delayMs);
    return () => clearTimeout(timer);
  };
  return {
    get nowMs() {
      return nowMs();
    },
    trace: new Trace({ readable: false }),
    after,
    post: after,
  };
}
