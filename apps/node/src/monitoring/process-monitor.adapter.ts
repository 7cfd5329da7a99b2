import { monitorEventLoopDelay } from 'node:perf_hooks';

export interface ProcessMonitor {
  figures(): {
    readonly cpuSeconds: number;
    readonly residentBytes: number;
    /** The longest delay of the event loop in the last 30 to 60 seconds. */
    readonly loopDelayMsMax: number;
  };
  stop(): void;
}

/** A delay may be underreported by this much. Each sample wakes the process, and sampling every 10 ms took 1 % of a core. */
const sampleMs = 100;
const windowMs = 30_000;

/** Replaces prom-client's default metrics. They list every open file and handle, which blocks the event loop if there are thousands. */
export function monitorProcess(): ProcessMonitor {
  const histogram = monitorEventLoopDelay({ resolution: sampleMs });
  histogram.enable();
  // The histogram is reset by a timer and not by a scrape, so that two scrapers do not hide a stall from each other.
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
