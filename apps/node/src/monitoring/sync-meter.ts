import type { Clock } from '../ports.js';
import { countDuration, type Durations, latencyBoundsMs } from './call-meter.js';

/** Times the syncs of the log and of the disk's probe. */
export class SyncMeter implements Durations {
  readonly latencies = new Float64Array(latencyBoundsMs.length + 1);
  sumMs = 0;
  /** Resolves when the sync that began last has ended. A disk that fails or is full has answered too, and the engine reports that itself. */
  latest: Promise<void> = Promise.resolve();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  time(sync: Promise<void>): void {
    const beganAtMs = this.#clock.monotonicMs();
    const count = (): void => countDuration(this, this.#clock.monotonicMs() - beganAtMs);
    this.latest = sync.then(count, count);
  }
}
