import { monitorEventLoopDelay } from 'node:perf_hooks';

export interface ProcessWatch {
  figures(): {
    readonly cpuSeconds: number;
    readonly residentBytes: number;
    /** Longest delay of the event loop in the last 30 to 60 seconds. */
    readonly loopDelayMsMax: number;
  };
  stop(): void;
}

/** A delay may be told too short by as much. Each sample wakes the process: every 10 ms that took a hundredth of a core. */
const sampleMs = 100;
const windowMs = 30_000;

/** Not prom-client's default metrics: they list every open file and handle, which holds the event loop where there are thousands. */
export function watchProcess(): ProcessWatch {
  const histogram = monitorEventLoopDelay({ resolution: sampleMs });
  histogram.enable();
  // By time and not by scrape, so that two scrapers do not hide a stall from each other.
  let beforeNs = 0;
  const timer = setInterval(() => {
    beforeNs = histogram.max;
    histogram.reset();
  }, windowMs).unref();
  return {
    figures: () => {
      const { user, system } = process.cpuUsage();
      return {
        cpuSeconds: (user + system) / 1e6,
        residentBytes: process.memoryUsage.rss(),
        loopDelayMsMax: Math.max(0, Math.max(beforeNs, histogram.max) / 1e6 - sampleMs),
      };
    },
    stop: () => {
      clearInterval(timer);
      histogram.disable();
    },
  };
}
