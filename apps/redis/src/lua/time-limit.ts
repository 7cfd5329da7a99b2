import { Abort } from './abort.js';
import { scriptMsMax } from './limits.js';

export interface ProcessClock {
  /** Returns the monotonic time. */
  nowMs(): number;
  /** Returns the CPU time of the whole process. */
  cpuMs(): number;
}

/** CPU time is measured only after a script has run this long, because reading it is a system call and most scripts finish sooner. */
const unmeasuredMs = 2;

/**
 * Aborts a run when both its elapsed time and its CPU time exceed the limit. Elapsed time alone would abort a short script on a busy
 * machine, and CPU time alone would charge the script for other threads, such as the one that compiles WebAssembly.
 */
export class TimeLimit {
  /** Until `start`, there is no limit. */
  private startMs = Infinity;
  private startCpuMs: number | undefined;

  constructor(private readonly clock: ProcessClock) {}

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
    } else if (nowMs - this.startMs > scriptMsMax && this.clock.cpuMs() - this.startCpuMs > scriptMsMax) {
      throw new Abort(`it ran for more than ${scriptMsMax} ms`);
    }
  }
}
