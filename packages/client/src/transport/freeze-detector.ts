import { freezeCheckMs, frozenMsMin } from '../limits/connections.js';
import type { TimePorts } from '../ports.js';
import { elapsedMs, type Moment, momentOf } from './moment.js';

/** Notices that this process has not run for a while, as happens to a serverless function or on a laptop that sleeps. */
export class FreezeDetector {
  readonly #onThaw: () => void;
  readonly #ports: TimePorts;
  /** When the timer was last set. It is undefined while the detector is stopped. */
  #ranAt: Moment | undefined;
  #cancelTimer = (): void => undefined;

  /** @param onThaw Called at most once after each `start`. */
  constructor(onThaw: () => void, ports: TimePorts) {
    this.#onThaw = onThaw;
    this.#ports = ports;
  }

  start(): void {
    this.#cancelTimer();
    this.#ranAt = momentOf(this.#ports.clock);
    this.#cancelTimer = this.#ports.timers.after(freezeCheckMs, () => {
      this.detect();
      if (this.#ranAt !== undefined) this.start();
    });
  }

  /** Reads the clocks now. After a thaw, the application may run before any timer does. */
  detect(): void {
    if (this.#ranAt === undefined || elapsedMs(this.#ranAt, this.#ports.clock) < frozenMsMin) return;
    this.stop();
    this.#onThaw();
  }

  stop(): void {
    this.#cancelTimer();
    this.#ranAt = undefined;
  }
}
