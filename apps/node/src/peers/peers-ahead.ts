/**
 * Tracks the peers whose time is more than the drift bound ahead of this member's (rule *Clocks*).
 * This member may be the one whose clock is wrong.
 * The timers of its probes are then slow too, so it has to notice that from the messages that it gets anyway.
 *
 * A message shows the least that the gap can be, because it may be late. The answer to a probe also shows the most that it can be, because
 * the peer read its clock after the probe had left. So only such an answer takes back what other clocks have confirmed.
 */
import {
  type ClockFence,
  maxDriftMsDefault,
  memberOf,
  type PeerObservation,
  peerSampleFreshMs,
  physicalMs,
  type Timestamp,
} from '@kv/hlc';
import { memberNumbered, type View } from '@kv/membership';
import type { PingRequest, ReplyHeader } from '@kv/proto/internal';
import type { ClockGap } from '@kv/replication';

import type { Clock } from '../ports.js';

export interface PeersAheadPorts {
  readonly clock: Clock;
  /** The clock by which probes are timed. */
  readonly instantClock: Clock;
  readonly clockFence: Pick<ClockFence, 'nowMs' | 'verdict' | 'isConfirmedSince'>;
  readonly views: { readonly view: View; readonly self: number };
  /** Returns the probes that are worth waiting for. */
  probeAll(): Promise<unknown>[];
}

/** How far a peer's wall clock was ahead at one time of this member's monotonic clock. */
interface Reading {
  gapMs: number;
  readonly monotonicMs: number;
}

interface PeerAhead {
  /** How far the peer's wall clock was ahead in its latest message. */
  gapMs: number;
  /** The message that last caused probes. */
  readonly probed: Reading & { readonly peerWallMs: number };
}

export class PeersAhead {
  readonly #ports: PeersAheadPorts;
  readonly #maxDriftMs: number;
  readonly #peers = new Map<number, PeerAhead>();
  /** This much of each peer's gap is its own error, because other clocks have confirmed this member's. */
  readonly #explained = new Map<number, Reading>();
  /** The peers whose latest answer to a probe was more than the drift bound behind. */
  readonly #behindMs = new Map<number, number>();
  #noticedAtMs = -Infinity;
  #comparison: Promise<boolean> | undefined;

  constructor(ports: PeersAheadPorts, maxDriftMs = maxDriftMsDefault) {
    this.#ports = ports;
    this.#maxDriftMs = maxDriftMs;
  }

  get size(): number {
    return this.#peers.size;
  }

  /**
   * Returns undefined unless this member's clock may be more than twice the drift bound behind the peer's right one. A confirmed clock may
   * have been one drift bound behind already, so the gap may grow by only one more.
   */
  disputeWith(member: number): ClockGap | undefined {
    const gapMs = this.#peers.get(member)?.gapMs ?? 0;
    if (gapMs <= 2 * this.#maxDriftMs) return undefined;
    if (gapMs - this.#explainedMs(member) <= this.#maxDriftMs) return undefined;
    return { aheadId: this.#idOf(member), behindId: this.#idOf(this.#ports.views.self), gapMs };
  }

  /** Such a peer refuses this member's versions, and the error of the write names the cause. */
  gapToSlowestPeer(): ClockGap | undefined {
    const [slowest] = [...this.#behindMs].sort(([, one], [, other]) => other - one);
    if (slowest === undefined) return undefined;
    const [member, gapMs] = slowest;
    return { aheadId: this.#idOf(this.#ports.views.self), behindId: this.#idOf(member), gapMs };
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
      this.#peers.delete(member);
      return;
    }
    const known = this.#peers.get(member);
    // The peer's clock paces the probes, because this member's may stand still.
    if (known !== undefined && Math.abs(wallTimeMs - known.probed.peerWallMs) <= this.#maxDriftMs) {
      known.gapMs = gapMs;
      return;
    }
    const probed = { gapMs, peerWallMs: wallTimeMs, monotonicMs: instantClock.monotonicMs() };
    this.#peers.set(member, { gapMs, probed });
    this.#compareClocks();
  }

  /** Takes in the answer to a probe, after the clock fence has counted it. */
  hearAnswer(answer: PeerObservation): void {
    const roundTripMs = answer.receivedAtMonotonicMs - answer.sentAtMonotonicMs;
    const gapMsMax = answer.peerWallMs - this.#ports.instantClock.nowMs() + roundTripMs;
    if (gapMsMax < -this.#maxDriftMs) this.#behindMs.set(answer.member, -gapMsMax);
    else this.#behindMs.delete(answer.member);
    this.#lowerGaps(answer, gapMsMax);
    for (const [member, { probed }] of this.#peers) {
      const { gapMs, monotonicMs } = probed;
      if (gapMs > this.#explainedMs(member) && this.#ports.clockFence.isConfirmedSince(monotonicMs))
        this.#explained.set(member, { gapMs, monotonicMs });
    }
  }

  /** Forgets the gap of a peer that is gone or silent. What was confirmed stays. */
  forget(member: number): void {
    this.#peers.delete(member);
    this.#behindMs.delete(member);
  }

  #idOf(member: number): string {
    return memberNumbered(this.#ports.views.view, member)?.id ?? `member ${member}`;
  }

  /** Once the peer's clock is corrected, its old error must not excuse a slow clock of this member. */
  #lowerGaps({ member, sentAtMonotonicMs }: PeerObservation, gapMsMax: number): void {
    const peer = this.#peers.get(member);
    if (peer !== undefined && peer.probed.monotonicMs <= sentAtMonotonicMs) {
      peer.gapMs = Math.min(peer.gapMs, gapMsMax);
      peer.probed.gapMs = Math.min(peer.probed.gapMs, gapMsMax);
    }
    const explained = this.#explained.get(member);
    if (explained !== undefined && explained.monotonicMs <= sentAtMonotonicMs) {
      const gapMs = Math.min(this.#explainedMs(member), gapMsMax);
      this.#explained.set(member, { gapMs, monotonicMs: sentAtMonotonicMs });
    }
  }

  /** A peer that has not answered for as long as a clock's reading counts may have been corrected unseen. */
  #explainedMs(member: number): number {
    const explained = this.#explained.get(member);
    if (explained === undefined) return 0;
    const ageMs = this.#ports.instantClock.monotonicMs() - explained.monotonicMs;
    return ageMs <= peerSampleFreshMs ? explained.gapMs : 0;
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
