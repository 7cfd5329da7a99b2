/** Limits the time that the function of a transaction takes by itself. Its waits for the reads of `tx` do not count. */
import { hasReadsInFlight } from '@kv/arguments';

import type { Ports } from '../ports.js';
import type { AnyTransaction } from '../stored/tables.js';
import { Sleeper } from './sleeper.js';

/** The function is looked at this often within its limit. */
const samples = 50;

export class OwnTime {
  /** Whether a call has used up the limit. */
  isExceeded = false;
  readonly #clock: Ports['clock'];
  readonly #limitMs: number;
  readonly #pauses: Sleeper;

  constructor(ports: Ports, limitMs: number) {
    this.#clock = ports.clock;
    this.#limitMs = limitMs;
    this.#pauses = new Sleeper(ports);
  }

  /** Calls the function, and resolves once it has ended or `isExceeded` is true. */
  async call(tx: AnyTransaction, act: () => unknown): Promise<void> {
    if (this.isExceeded) return;
    let [usedMs, sampledAtMs] = [0, this.#clock.monotonicMs()];
    const ended = Promise.try(act).then(() => true);
    let hasEnded;
    do {
      hasEnded = (await Promise.race([ended, this.#pauses.sleep(this.#limitMs / samples)])) === true;
      const atMs = this.#clock.monotonicMs();
      if (!hasReadsInFlight(tx)) usedMs += atMs - sampledAtMs;
      sampledAtMs = atMs;
      this.isExceeded ||= usedMs >= this.#limitMs;
    } while (!hasEnded && !this.isExceeded && !this.#pauses.isStopped());
  }

  stop(): void {
    this.#pauses.stop();
  }
}
