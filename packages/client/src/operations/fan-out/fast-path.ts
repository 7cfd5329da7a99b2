/**
 * Decides which writes at LINEARIZABLE skip the round for their ticket (protocol rule *Fast path*). Such a write proposes a version that a
 * node has reserved in advance, and the owners check that version while they store it. Times are by the monotonic clock.
 */
import { physicalMs, type Timestamp, timestampOf } from '@kv/hlc';
import type { Version } from '@kv/proto';

import { timestampWindowMs, ttlMsMax } from '../../limits.js';
import { twoOwnersOperationsMax, twoOwnersTimeoutMs } from '../../limits/routing.js';
import type { TimestampBounds } from '../../nodes/estimates/timestamp-bounds.js';
import type { Contact } from '../../nodes/health/member.js';
import type { Routed, Router } from '../../nodes/routing/router.js';
import { CircuitBreaker } from './circuit-breaker.js';

interface FastPathPorts {
  readonly router: Router;
  readonly timestamps: TimestampBounds;
}

/** What a write with a time to live has to add to its proposed version. */
export interface ProposedLifetime {
  /** Nodes count the time to live from the version, so it has to be longer by this age. */
  readonly ageMs: number;
  /** A node whose time is beyond this declines the put, because the age may be wrong. */
  readonly arrivesBy: Timestamp;
}

export class FastPath {
  readonly #ports: FastPathPorts;
  readonly #breaker = new CircuitBreaker();

  constructor(ports: FastPathPorts) {
    this.#ports = ports;
  }

  /** Whether the cluster takes proposed versions, so that a write should bring one back for the next. */
  get isOffered(): boolean {
    return this.#ports.router.hasFastPath;
  }

  /** Returns the version for a write that is about to leave, or `undefined` if it has to ask for a ticket. */
  versionFor({ key, slot }: Routed, nowMs: number): Version | undefined {
    if (!this.isOffered || slot < 0) return undefined;
    return this.#breaker.allows(nowMs) ? this.#ports.timestamps.takeReserved(key, nowMs) : undefined;
  }

  /**
   * Returns whether the only write in flight could take the fast path now, but has no version. A check brings just one, and a write of a
   * burst that went ahead with it would make the others wait for its sync.
   */
  lacksOnlyVersion(nowMs: number): boolean {
    const { router, timestamps } = this.#ports;
    if (router.writesUnderWay !== 1 || !this.isOffered) return false;
    return !this.#breaker.isOpen(nowMs) && !timestamps.hasReserved(nowMs);
  }

  /** Returns `undefined` if the age is not known, or would take the time to live over its limit. */
  lifetimeFrom(
    { timestamp }: Version,
    ttlMs: number,
    { member }: Contact,
    nowMs: number,
  ): ProposedLifetime | undefined {
    // An age that is too small would make the value expire early.
    const nodeMs = member.clock.latestMsAt(nowMs);
    const ageMs = Math.max(0, nodeMs - physicalMs(timestamp as Timestamp));
    if (ttlMs + ageMs > ttlMsMax) return undefined;
    return { ageMs, arrivesBy: timestampOf(nodeMs + timestampWindowMs) };
  }

  /**
   * Returns how long the coordinator of a lone write may take. Two owners would have shown a frozen node within about that time.
   * Returns `undefined` if many operations are in flight, since load then explains a delay better.
   */
  limitMs({ member }: Contact, latencyMs: number): number | undefined {
    const { router } = this.#ports;
    if (router.underWay > twoOwnersOperationsMax || !router.hasAlternatives) return undefined;
    return twoOwnersTimeoutMs + 2 * latencyMs + member.roundTrip.allowanceMs;
  }

  /** Records that a proposal has cost a round in vain. */
  failed(nowMs: number): void {
    this.#breaker.failed(nowMs);
  }

  /** Records that a coordinator has missed `limitMs`. It may be cut off from its peers, which two owners do not need. */
  wasLate(nowMs: number): void {
    this.#breaker.open(nowMs);
  }
}
