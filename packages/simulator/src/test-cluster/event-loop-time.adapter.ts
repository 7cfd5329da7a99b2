import nodeTimers from 'node:timers';

import type { Clock, Timers } from '@kv/node';

import type { NetworkTime } from '../network/network-time.js';
import { Trace } from '../world/trace.js';

// The real functions are saved, because a test may replace the globals while packets are in flight.
const { setImmediate, clearImmediate } = nodeTimers;

/** Runs the simulated network on a test cluster's time: the event loop delivers its packets. */
export function eventLoopTime(clock: Clock, timers: Timers): NetworkTime {
  const after: NetworkTime['after'] = (delayMs, { process }, callback) => {
    const act = (): void => {
      if (process?.isAlive !== false) callback();
    };
    if (delayMs < 1) {
      const immediate = setImmediate(act);
      return () => clearImmediate(immediate);
    }
    return timers.after(delayMs, act);
  };
  return {
    get nowMs() {
      return clock.monotonicMs();
    },
    trace: new Trace({ readable: false }),
    after,
    post: after,
  };
}
