import { type DelayTimers, sleep } from '@kv/arguments';
import { memberOf, type Version } from '@kv/hlc';

import { ballotLeaseMs } from '../limits.js';
import type { Clock } from '../ports.js';

export interface LeaseDrainPorts {
  readonly clock: Clock;
  readonly timers: DelayTimers;
}

/**
 * An owner that is asked to stop promises nothing more to other members, and stays until their leases are over (rule *Ballots*).
 *
 * Otherwise a record would be stored by its coordinator alone if the third owner had promised a rival's ballot meanwhile. The rival would
 * build on that record, and its updates would end `unknown` in a rolling restart.
 */
export class LeaseDrain {
  readonly #self: number;
  readonly #ports: LeaseDrainPorts;
  #leasedUntilMs = -Infinity;
  #isDraining = false;

  /** @param self this member's number. Its own ballots are never refused, because its batches can reach its replica until they end. */
  constructor(self: number, ports: LeaseDrainPorts) {
    this.#self = self;
    this.#ports = ports;
  }

  refuses(ballot: Version): boolean {
    return this.#isDraining && memberOf(ballot.node) !== this.#self;
  }

  promised(ballot: Version): void {
    if (memberOf(ballot.node) !== this.#self)
      this.#leasedUntilMs = this.#ports.clock.monotonicMs() + ballotLeaseMs;
  }

  /** @returns for how many milliseconds it has waited, which is 0 if there were no updates lately */
  async drain(atMostMs: number): Promise<number> {
    this.#isDraining = true;
    const waitMs = Math.min(atMostMs, this.#leasedUntilMs - this.#ports.clock.monotonicMs());
    if (waitMs <= 0) return 0;
    await sleep(this.#ports.timers, waitMs);
    return waitMs;
  }
}
