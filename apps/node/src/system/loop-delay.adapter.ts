import { type ELDHistogram, monitorEventLoopDelay, performance } from 'node:perf_hooks';

import type { LoopDelay } from '../ports.js';

const sampleMs = 10;
const windowMs = 100;
const idleMs = 2_000;

/**
 * Measures the mean delay of the event loop since the previous reading. Sampling stops some seconds after the last reading,
 * because each sample wakes the process.
 */
export function systemLoopDelay(): LoopDelay {
  let histogram: ELDHistogram | undefined;
  let windowEndsMs = -Infinity;
  let latestMs = 0;
  let idleTimer: NodeJS.Timeout | undefined;
  const endWindow = (): void => {
    // Without a sample the loop has not turned.
    if (histogram === undefined || histogram.count === 0) return;
    latestMs = Math.max(0, histogram.mean / 1e6 - sampleMs);
    histogram.reset();
  };
  const stopIfCalm = (): void => {
    endWindow();
    // Sampling goes on until the loop is calm. Otherwise the next reader, hours later, would be told of this stall.
    if (latestMs > sampleMs) idleTimer?.refresh();
    else {
      histogram?.disable();
      histogram = undefined;
    }
  };
  return {
    currentMs: () => {
      const nowMs = performance.now();
      if (nowMs < windowEndsMs) return latestMs;
      endWindow();
      histogram ??= monitorEventLoopDelay({ resolution: sampleMs });
      histogram.enable();
      clearTimeout(idleTimer);
      idleTimer = setTimeout(stopIfCalm, idleMs).unref();
      windowEndsMs = nowMs + windowMs;
      return latestMs;
    },
  };
}
