import { Abort } from './abort.js';
import { scriptTimeMaxMs } from './limits.js';

export interface Clock {
  /** Monotonic. */
  nowMs(): number;
  /** CPU time of the whole process. */
  cpuMs(): number;
}

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
};

/** Reading the CPU time is a system call, which most scripts are too short to need. */
const unmeasuredMs = 2;

/**
 * The time of one run is over when both clocks say so. Elapsed time alone would abort a short script on a busy machine, and CPU time alone
 * would charge the script for other threads, such as the one that compiles WebAssembly.
 */
export class TimeLimit {
  /** Until `start`, there is no limit. */
  private startMs = Infinity;
  private startCpuMs: number | undefined;

  constructor(private readonly clock: Clock) {}

  start(): void {
    this.startMs = this.clock.nowMs();
    this.startCpuMs = undefined;
  }

  check(): void {
    const nowMs = this.clock.nowMs();
    if (this.startCpuMs === undefined) {
      if (nowMs - this.startMs < unmeasuredMs) return;
      this.startMs = nowMs;
      this.startCpuMs = this.clock.cpuMs();
    } else if (
      nowMs - this.startMs > scriptTimeMaxMs &&
      this.clock.cpuMs() - this.startCpuMs > scriptTimeMaxMs
    ) {
      throw new Abort(`it ran for more than ${scriptTimeMaxMs} ms`);
    }
  }
}
