/**
 * Tracks the peers whose time is more than the drift bound ahead of this member's (rule 17). This member may be the one whose clock is wrong.
 * The timers of its probes are then slow too, so it has to notice that from the messages that it gets anyway.
 */
import { type ClockFence, maxDriftMsDefault, memberOf, physicalMs, type Timestamp } from '@kv/hlc';
import type { ReplyHeader } from '@kv/proto/internal';

import type { Clock } from '../ports.js';

export interface PeersAheadPorts {
  readonly clock: Clock;
  readonly clockFence: Pick<ClockFence, 'nowMs' | 'verdict'>;
  probeAll(): void;
}

export class PeersAhead {
  readonly #ports: PeersAheadPorts;
  readonly #maxDriftMs: number;
  /** Maps each peer that is ahead to what its wall clock read when it last caused probes. */
  readonly #probedAtMs = new Map<number, number>();

  constructor(ports: PeersAheadPorts, maxDriftMs = maxDriftMsDefault) {
    this.#ports = ports;
    this.#maxDriftMs = maxDriftMs;
  }

  get size(): number {
    return this.#probedAtMs.size;
  }

  has(member: number): boolean {
    return this.#probedAtMs.has(member);
  }

  /** Takes in the times of a header that has been checked. */
  hear({ from, wallTimeMs, hlcTime }: Pick<ReplyHeader, 'from' | 'wallTimeMs' | 'hlcTime'>): void {
    const { clock, clockFence } = this.#ports;
    const member = memberOf(from);
    // A peer that distrusts its clock is ahead only by its wall clock, and a corrected one only by its logical clock.
    const isAhead =
      wallTimeMs - clock.nowMs() > this.#maxDriftMs &&
      physicalMs(hlcTime as Timestamp) - clockFence.nowMs() > this.#maxDriftMs;
    if (!isAhead) this.forget(member);
    // The peer's clock paces the probes, because this member's may stand still.
    else if (wallTimeMs - (this.#probedAtMs.get(member) ?? 0) > this.#maxDriftMs) {
      this.#probedAtMs.set(member, wallTimeMs);
      if (clockFence.verdict() === 'ok') this.#ports.probeAll();
    }
  }

  forget(member: number): void {
    this.#probedAtMs.delete(member);
  }
}
