import { clockReading, type Clock, type WallClock } from './clock.js';
import { ClockDriftError } from './errors.js';
import { type ClockSight, Lead, type LeadOptions, noLead } from './lead.js';
import { slewPartsPerMillionMax, stableOffsetMs, voteEveryMs } from './limits.js';
import { checkedMaxDriftMs } from './options.js';
import { PeerClocks, type PeerObservation, type Poll } from './peer-clocks.js';

/**
 * Decides whether this machine's wall clock may be trusted to timestamp writes.
 *
 * The drift bound of the hybrid logical clock measures everything against the local wall clock. If that one is wrong it
 * lets the wrong timestamps in, its own first of all, and an acknowledged write then loses to an older one, or wins for
 * hours. So the fence tracks the *offset* (wall clock minus monotonic clock), which stands still on a sound machine:
 *
 * - `jumped`: the offset moved by more than half of `maxDriftMs`. Somebody set the clock, or the machine slept, during
 *   which the monotonic clock of most systems stands still. The fence cannot tell these apart, so it waits for evidence:
 *   the offset coming back; or a majority, made of itself and peers heard *since* the jump, agreeing with the new time; or,
 *   if no peer was ever heard, ten steady seconds. A machine that slept is therefore back as soon as it spoke with its peers.
 * - `disagrees`: half of all members or more read a time more than `maxDriftMs` away from ours; or, where leads are in
 *   force, no majority has agreed with ours yet. Silent peers count
 *   too: with one of two peers down, the other alone must not be able to fence us, for we fence it as well.
 *
 * The offset we compare with follows the real one slowly (NTP slews, crystals differ), slower than any jump.
 * A core: it reads the clock and decides. The owner calls `sample()` every second or so (at
 * least every minute) and asks peers for their time.
 *
 * It is a wall clock itself, the one to give to `createHybridLogicalClock`. On the bare clock one reading taken during a
 * jump forward would be merged, and after the jump was undone every timestamp would lie that far ahead, for hours.
 */
export interface ClockFence extends WallClock {
  /**
   * Returns the trusted time in Unix milliseconds, including the lead. While `jumped`, it continues from the
   * time before the jump.
   */
  nowMs(): number;
  /**
   * Returns how far this member's time is ahead of its wall clock. That is 0 unless the clocks of most
   * members were set back.
   */
  leadMs(): number;
  /** Returns the latest time on which a majority has agreed, in Unix milliseconds. It stands still while no majority answers. */
  agreedMs(): number;
  /** Returns how far the wall clock has jumped ahead of the trusted time. It is 0 unless the verdict is `jumped`. */
  jumpedAheadMs(): number;
  /** Returns whether this clock's reading may be shared with other members. */
  isTold(): boolean;
  /**
   * Reads the clocks, as `verdict()` also does. A jump that is undone between two samples goes
   * unseen and does no harm.
   */
  sample(): void;
  /**
   * Records what a peer's wall clock read.
   *
   * @throws TypeError, InvalidArgumentError if the observation makes no sense.
   */
  observePeer(observation: PeerObservation): void;
  /** Forgets a member that has left the cluster, so that its clock no longer counts. */
  forgetPeer(member: number): void;
  /**
   * Samples the clocks and judges them. Unless the verdict is `ok`, the caller must refuse to timestamp a
   * write, as not applied.
   */
  verdict(): ClockVerdict;
  /** Returns true if the verdict is `disagrees` only because too few peers have confirmed this clock, which may well be right. */
  lacksVotes(): boolean;
  /**
   * Returns true if the verdict is `ok` and no peer's clock disagrees. Otherwise the verdict may soon change,
   * and all peers should be asked often.
   */
  isUndisputed(): boolean;
  /** Returns whether at least half of the clocks agree with this one, by the peers that were asked at this monotonic time or later. */
  isConfirmedSince(monotonicMs: number): boolean;
}

export type ClockVerdict = 'ok' | 'jumped' | 'disagrees';

export interface ClockFenceOptions {
  /** How far clocks may be apart, milliseconds. Default 500; 10 to 3,600,000. */
  readonly maxDriftMs?: number | undefined;
  /**
   * Lets the cluster continue when wrong clocks are corrected. Without it, the cluster waits
   * until they have caught up.
   */
  readonly lead?: LeadOptions | undefined;
}

export interface ClockFencePorts {
  readonly clock: Clock;
}

/** @throws TypeError, InvalidArgumentError for options out of range. */
export function createClockFence(options: ClockFenceOptions, ports: ClockFencePorts): ClockFence {
  return new OffsetClockFence(options, ports.clock);
}

interface Jump {
  /** The offset after the jump. It slowly follows the real offset. */
  offsetMs: number;
  readonly sinceMonotonicMs: number;
}

const { abs, max, min } = Math;

class OffsetClockFence implements ClockFence {
  readonly #clock: Clock;
  readonly #jumpMsMax: number;
  readonly #peers: PeerClocks;
  readonly #lead: Lead;
  #trustedOffsetMs: number;
  /** Is set from the moment the offset leaves the bound until it returns or the new offset is trusted. */
  #jump: Jump | undefined;
  #disagrees = false;
  #hasDissent = false;
  #voteDueMs = 0;

  // The latest sample. The monotonic clock is read before and after the wall clock: if the process was held up between
  // them, the offset is only known to lie in this interval, and a pause is not mistaken for a jump.
  #monotonicMs: number;
  #offsetMsMin = 0;
  #offsetMsMax = 0;

  constructor(options: ClockFenceOptions, clock: Clock) {
    const maxDriftMs = checkedMaxDriftMs(options.maxDriftMs);
    const lead = options.lead ?? noLead;
    this.#clock = clock;
    this.#jumpMsMax = maxDriftMs / 2;
    this.#peers = new PeerClocks(maxDriftMs, lead);
    this.#lead = new Lead(lead, this.#peers, maxDriftMs);
    this.#monotonicMs = clockReading(clock.monotonicMs(), 'monotonicMs');
    this.#readClocks();
    this.#trustedOffsetMs = (this.#offsetMsMin + this.#offsetMsMax) / 2;
  }

  sample(): void {
    const elapsedMs = this.#readClocks();
    const trusted = this.#trustedOffsetMs;
    const offset = this.#offsetNear(trusted);
    if (abs(offset - trusted) <= this.#jumpMsMax) {
      this.#jump = undefined;
      this.#trustedOffsetMs = followed(trusted, offset, elapsedMs);
    } else {
      this.#sampleJumped(elapsedMs);
    }
    if (this.#monotonicMs >= this.#voteDueMs) this.#vote();
  }

  nowMs(): number {
    const wall = this.#clock.nowMs();
    const offset = wall - this.#clock.monotonicMs();
    if (this.#jump === undefined && abs(offset - this.#trustedOffsetMs) <= this.#jumpMsMax)
      return wall + this.#lead.ms;
    this.sample();
    const trustedMs =
      this.#jump === undefined ? this.#clock.nowMs() : this.#monotonicMs + this.#trustedOffsetMs;
    return trustedMs + this.#lead.ms;
  }

  leadMs(): number {
    return this.#lead.ms;
  }

  agreedMs(): number {
    return this.#lead.agreedMs;
  }

  jumpedAheadMs(): number {
    const trustedMs = this.nowMs() - this.#lead.ms;
    return this.#jump === undefined ? 0 : max(0, this.#clock.nowMs() - trustedMs);
  }

  isTold(): boolean {
    return this.#lead.tellsOwnTime(this.#disagrees);
  }

  observePeer(observation: PeerObservation): void {
    this.sample(); // a jump while the answer was in flight invalidates the observation
    this.#peers.observe(observation, this.#monotonicMs);
    this.#vote();
  }

  forgetPeer(member: number): void {
    this.#peers.forget(member);
    this.#voteDueMs = this.#monotonicMs;
  }

  verdict(): ClockVerdict {
    this.sample();
    if (this.#jump !== undefined) return 'jumped';
    return this.#disagrees || !this.#lead.isVouchedFor ? 'disagrees' : 'ok';
  }

  lacksVotes(): boolean {
    return this.verdict() === 'disagrees' && !this.#disagrees;
  }

  isUndisputed(): boolean {
    return this.verdict() === 'ok' && !this.#hasDissent;
  }

  isConfirmedSince(monotonicMs: number): boolean {
    const { own, peers, agreeing } = this.#peers.poll(this.#sight().offsetMs, this.#monotonicMs, monotonicMs);
    // While most clocks are right, any half of them has a right one.
    return agreeing > 0 && own + agreeing >= (own + peers) / 2;
  }

  #sampleJumped(elapsedMs: number): void {
    const jump = this.#jump;
    const offset = this.#offsetNear(jump?.offsetMs ?? this.#trustedOffsetMs);
    if (jump === undefined || abs(offset - jump.offsetMs) > this.#jumpMsMax) {
      this.#jump = { offsetMs: offset, sinceMonotonicMs: this.#monotonicMs };
      this.#peers.dropSamples(this.#monotonicMs);
      this.#vote();
    } else {
      jump.offsetMs = followed(jump.offsetMs, offset, elapsedMs);
      const stable = this.#monotonicMs - jump.sinceMonotonicMs >= stableOffsetMs;
      if (stable && this.#peers.known === 0) this.#believe(offset);
    }
  }

  #vote(): void {
    this.#voteDueMs = this.#monotonicMs + voteEveryMs;
    const offset = this.#offsetNear(this.#jump?.offsetMs ?? this.#trustedOffsetMs);
    const poll = this.#peers.poll(offset, this.#monotonicMs);
    this.#hasDissent = poll.disagreeing > 0;
    this.#disagrees = isOutvoted(poll);
    if (this.#jump !== undefined && this.#lead.believesClock(poll)) this.#believe(offset);
    else this.#lead.look(this.#sight());
  }

  #believe(offsetMs: number): void {
    this.#lead.look(this.#sight()); // records how far the time had advanced
    this.#trustedOffsetMs = offsetMs;
    this.#jump = undefined;
    this.#lead.clockChanged(this.#sight());
  }

  #sight(): ClockSight {
    const isJumped = this.#jump !== undefined;
    const offsetMs = isJumped ? this.#trustedOffsetMs : this.#offsetNear(this.#trustedOffsetMs);
    const disagrees = isJumped ? isOutvoted(this.#peers.poll(offsetMs, this.#monotonicMs)) : this.#disagrees;
    return { monotonicMs: this.#monotonicMs, offsetMs, isJumped, disagrees };
  }

  /** The offset closest to `reference` that the latest sample leaves possible. */
  #offsetNear(reference: number): number {
    return min(max(reference, this.#offsetMsMin), this.#offsetMsMax);
  }

  /** Returns the milliseconds passed since the sample before. */
  #readClocks(): number {
    const before = clockReading(this.#clock.monotonicMs(), 'monotonicMs');
    const wall = clockReading(this.#clock.nowMs(), 'nowMs');
    const after = clockReading(this.#clock.monotonicMs(), 'monotonicMs');
    const elapsedMs = after - this.#monotonicMs;
    if (before < this.#monotonicMs || after < before) {
      throw new ClockDriftError(
        "the clock's monotonicMs() went back; without it a jump of the wall clock goes unseen",
      );
    }
    this.#offsetMsMin = wall - after;
    this.#offsetMsMax = wall - before;
    this.#monotonicMs = after;
    return elapsedMs;
  }
}

function isOutvoted({ own, peers, disagreeing }: Poll): boolean {
  return disagreeing >= (own + peers) / 2;
}

/** Moves `reference` towards `offset`, at most as fast as sound clocks drift apart. */
function followed(reference: number, offset: number, elapsedMs: number): number {
  const step = (elapsedMs * slewPartsPerMillionMax) / 1_000_000;
  return reference + min(max(offset - reference, -step), step);
}
