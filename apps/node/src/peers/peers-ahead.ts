/**
 * Tracks the peers whose time is more than the drift bound ahead of this member's (rule 17). This member may be the one whose clock is wrong.
 * The timers of its probes are then slow too, so it has to notice that from the messages that it gets anyway.
 */
import { type ClockFence, maxDriftMsDefault, memberOf, physicalMs, type Timestamp } from '@kv/hlc';
import type { PingRequest, ReplyHeader } from '@kv/proto/internal';

import type { Clock } from '../ports.js';

export interface PeersAheadPorts {
  readonly clock: Clock;
  /** The clock by which probes are timed. */
  readonly instantClock: Clock;
  readonly clockFence: Pick<ClockFence, 'nowMs' | 'verdict' | 'isConfirmedSince'>;
  /** Returns the probes that are worth waiting for. */
  probeAll(): Promise<unknown>[];
}

interface PeerAhead {
  /** How far the peer's wall clock was ahead in its latest message. */
  gapMs: number;
  /** This much of the gap is the peer's own error, because other clocks have confirmed this member's since. */
  readonly explainedMs: number;
  /** The message that last caused probes. */
  readonly probed: { readonly gapMs: number; readonly peerWallMs: number; readonly monotonicMs: number };
}

export class PeersAhead {
  readonly #ports: PeersAheadPorts;
  readonly #maxDriftMs: number;
  readonly #peers = new Map<number, PeerAhead>();
  #noticedAtMs = -Infinity;
  #comparison: Promise<boolean> | undefined;

  constructor(ports: PeersAheadPorts, maxDriftMs = maxDriftMsDefault) {
    this.#ports = ports;
    this.#maxDriftMs = maxDriftMs;
  }

  get size(): number {
    return this.#peers.size;
  }

  /** Returns whether the peer is ahead, and the cause may be this member's clock. */
  has(member: number): boolean {
    const peer = this.#peers.get(member);
    return peer !== undefined && peer.gapMs - this.#explainedMs(peer) > this.#maxDriftMs;
  }

  /** Returns whether the probes in flight confirm this member's clock. Without such probes it returns false. */
  isOwnClockConfirmed(): Promise<boolean> {
    return this.#comparison ?? Promise.resolve(false);
  }

  /** Returns the field of a probe that tells a peer that it is ahead. */
  noticeFor(member: number): { readonly isCalledAhead?: true } {
    return this.#peers.has(member) ? { isCalledAhead: true } : {};
  }

  /** Takes in a probe whose header has been checked. A peer that seems behind may only be late, so it has to say that this member is ahead. */
  hearProbe({ header, isCalledAhead }: PingRequest): void {
    this.hear(header!);
    if (isCalledAhead !== true) return;
    const nowMs = this.#ports.clock.monotonicMs();
    if (nowMs - this.#noticedAtMs <= this.#maxDriftMs) return;
    this.#noticedAtMs = nowMs;
    this.#compareClocks();
  }

  /** Takes in the times of a header that has been checked. */
  hear({ from, wallTimeMs, hlcTime }: Pick<ReplyHeader, 'from' | 'wallTimeMs' | 'hlcTime'>): void {
    const { clock, instantClock, clockFence } = this.#ports;
    const member = memberOf(from);
    const gapMs = wallTimeMs - clock.nowMs();
    // A wall clock counts even while its member distrusts it, because it may be the right one.
    const peerMs = Math.max(wallTimeMs, physicalMs(hlcTime as Timestamp));
    // This member may have a lead, or distrust its own wall clock, so the peer must be ahead of both its times.
    if (Math.min(gapMs, peerMs - clockFence.nowMs()) <= this.#maxDriftMs) {
      this.forget(member);
      return;
    }
    const known = this.#peers.get(member);
    // The peer's clock paces the probes, because this member's may stand still.
    if (known !== undefined && Math.abs(wallTimeMs - known.probed.peerWallMs) <= this.#maxDriftMs) {
      known.gapMs = gapMs;
      return;
    }
    const probed = { gapMs, peerWallMs: wallTimeMs, monotonicMs: instantClock.monotonicMs() };
    this.#peers.set(member, {
      gapMs,
      explainedMs: known === undefined ? 0 : this.#explainedMs(known),
      probed,
    });
    this.#compareClocks();
  }

  forget(member: number): void {
    this.#peers.delete(member);
  }

  #explainedMs({ probed, explainedMs }: PeerAhead): number {
    return this.#ports.clockFence.isConfirmedSince(probed.monotonicMs) ? probed.gapMs : explainedMs;
  }

  #compareClocks(): void {
    if (this.#ports.clockFence.verdict() !== 'ok') return;
    const comparison = this.#probeUntilConfirmed().finally(() => {
      if (this.#comparison === comparison) this.#comparison = undefined;
    });
    this.#comparison = comparison;
  }

  #probeUntilConfirmed(): Promise<boolean> {
    const { instantClock, clockFence } = this.#ports;
    const beganMs = instantClock.monotonicMs();
    const offsetMs = clockFence.nowMs() - beganMs;
    return new Promise((resolve) => {
      const probes = this.#ports.probeAll().map(async (probe) => {
        await probe;
        // A clock that was set forward meanwhile is right now, but was slow.
        const stepMs = clockFence.nowMs() - instantClock.monotonicMs() - offsetMs;
        if (clockFence.isConfirmedSince(beganMs)) resolve(stepMs <= this.#maxDriftMs);
      });
      void Promise.allSettled(probes).then(() => resolve(false));
    });
  }
}
