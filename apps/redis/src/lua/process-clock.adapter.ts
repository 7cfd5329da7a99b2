import type { ProcessClock } from './time-limit.js';

export const processClock: ProcessClock = {
  nowMs: () => performance.now(),
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
};
