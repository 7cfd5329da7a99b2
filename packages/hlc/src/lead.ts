import { agreedSlackMs } from './limits.js';
import type { ClockMembers, PeerClocks, Poll } from './peer-clocks.js';

/**
 * Keeps time moving when the clocks of most members were ahead and are corrected: the time is the wall clock
 * plus a _lead_.
 *
 * Without a lead, a cluster whose clocks are set back by an hour refuses everything for an hour. The lead is
 * 0 when a member starts, until it has heard others. Members need not have the same lead: it decides when
 * operations are possible and records expire, never which write wins.
 */
export interface LeadOptions extends ClockMembers {
  /** The time that this member had reached before its restart, in Unix milliseconds, or 0. */
  readonly reachedMs: number;
  /** The time that a majority had agreed on by then, which is `agreedMsOf` the ceiling. The default is `reachedMs`. */
  readonly agreedMs?: number | undefined;
  /** The last lead that `onAgreed` got before the restart. The default is 0. */
  readonly earlierLeadMs?: number | undefined;
  /** Is called with this member's lead whenever the agreed time advances. */
  readonly onAgreed?: ((leadMs: number) => void) | undefined;
  /** Replaces some of the sound decisions. Only a simulator does that. */
  readonly decisions?: Partial<LeadDecisions> | undefined;
}

/**
 * Each function is one safeguard whose absence was seen to cause failures. A simulator replaces them to prove
 * that its checkers notice.
 */
export interface LeadDecisions extends LeadSeams {
  /**
   * Decides whether this member's time may be used and remembered. Without this check, one wrong clock would
   * drag all others along.
   */
  isVouchedFor(votes: Votes): boolean;
  /**
   * Returns the time that counts as agreed, given the latest one that a majority has told. If a member went by its own clock, a fast clock
   * would earn a lead when it is corrected.
   */
  agreedTime(times: { readonly ownMs: number; readonly toldMs: number }): number;
  /**
   * Decides whether to continue from the latest agreed time. That takes a vote, because this
   * clock may be the wrong one.
   */
  mayRaise(votes: Votes): boolean;
  /**
   * Decides whether a wall clock that was set is now right. If this member had no vote, one
   * wrong peer could block it.
   */
  believesClock(votes: Votes): boolean;
  /** Decides whether this clock's reading is shared with others, or only times that this member received. */
  tellsOwnTime(own: { readonly isVouchedFor: boolean; readonly disagrees: boolean }): boolean;
}

/** These exist only for planted bugs, and hand on their argument in production. They are always called as `seams.name(…)`. */
interface LeadSeams {
  /**
   * Returns the time that a member remembers after a restart. Without it, nobody could write
   * above the stored versions.
   */
  remembered(reachedMs: number): number;
  /**
   * Decides whether to adopt another member's larger lead. Added to a different clock, it would give a time
   * that nobody has.
   */
  mayTakeOver(member: { readonly clockAgrees: boolean }): boolean;
}

/** The weight of the members that agree, including this one, and that of all members. */
export interface Votes {
  readonly agreeing: number;
  readonly members: number;
  readonly isHalfEnough?: boolean | undefined;
}

/** The options of a fence that takes no lead. */
export const noLead: LeadOptions = { members: 1, reachedMs: 0 };

export const soundLeadDecisions: LeadDecisions = {
  isVouchedFor: isMajority,
  agreedTime: ({ ownMs, toldMs }) => Math.min(ownMs, toldMs),
  remembered: (reachedMs) => reachedMs,
  mayRaise: isMajority,
  mayTakeOver: ({ clockAgrees }) => clockAgrees,
  believesClock: isMajority,
  tellsOwnTime: ({ isVouchedFor, disagrees }) => isVouchedFor && !disagrees,
};

/** What the clocks of this machine say at one moment. */
export interface ClockSight {
  readonly monotonicMs: number;
  /** Wall clock minus monotonic clock, as far as it is trusted. */
  readonly offsetMs: number;
  /** Is true if the wall clock was set and is not yet known to be right. */
  readonly isJumped: boolean;
  /** Is true if half of the weight or more contradicts `offsetMs`. */
  readonly disagrees: boolean;
}

/**
 * Computes the lead, without I/O. The clock fence passes in its observations, and adds `ms` to the wall clock.
 *
 * While most clocks are right, every majority has a right clock in it. So the agreed time never passes the right time, no member finds the
 * clocks of a majority behind it, and no lead grows. That is why a lead may be taken over from a single peer.
 */
export class Lead {
  readonly #options: LeadOptions;
  readonly #decisions: LeadDecisions;
  readonly #seams: LeadSeams;
  readonly #peers: PeerClocks;
  readonly #maxDriftMs: number;
  #ms = 0;
  /** The latest time that a majority has told. No clock of this machine carries it forward, because both may run fast. */
  #agreedMs: number;
  /** How far this member has gone by its own clock since then. It decides how large a lead is, but never whether there is one. */
  #reachedMs: number;
  /** The lead that this member had at the agreed time. */
  #agreedLeadMs: number;
  #isVouchedFor: boolean;
  readonly #isInForce: boolean;

  constructor(options: LeadOptions, peers: PeerClocks, maxDriftMs: number) {
    this.#options = options;
    this.#decisions = { ...soundLeadDecisions, ...options.decisions };
    this.#seams = this.#decisions;
    this.#peers = peers;
    this.#maxDriftMs = maxDriftMs;
    this.#agreedMs = this.#seams.remembered(options.agreedMs ?? options.reachedMs);
    this.#reachedMs = this.#seams.remembered(options.reachedMs);
    this.#agreedLeadMs = options.earlierLeadMs ?? 0;
    this.#isInForce = options !== noLead;
    this.#isVouchedFor = this.#decisions.isVouchedFor(this.#ownVote());
  }

  /** Decides whether a wall clock that was set is now right, from the peers that were heard since. */
  believesClock({ own, agreeing, sampled }: Poll): boolean {
    // The first peers to answer may have jumped with this member, so a known cluster counts in full.
    const members = Math.max(own + sampled, this.#options.members);
    return (
      agreeing > 0 && this.#decisions.believesClock({ ...this.#ownVote(), agreeing: own + agreeing, members })
    );
  }

  get ms(): number {
    return this.#ms;
  }

  get agreedMs(): number {
    return this.#agreedMs;
  }

  /** Is true if enough members have had the same time since this one started, disagreed with them, or changed its time. */
  get isVouchedFor(): boolean {
    return this.#isVouchedFor || !this.#isInForce;
  }

  /** This also applies without a lead, because a hybrid logical clock never falls below a time that it has shared. */
  tellsOwnTime(disagrees: boolean): boolean {
    return this.#decisions.tellsOwnTime({ isVouchedFor: this.#isVouchedFor, disagrees });
  }

  /** The clock fence calls this when the wall clock was set and its new time is trusted. */
  clockChanged(sight: ClockSight): void {
    this.#isVouchedFor = false;
    this.look(sight);
  }

  /** Updates the lead. The clock fence calls this after every observation, and periodically. */
  look(sight: ClockSight): void {
    const awaitsVote = this.#isInForce && !sight.isJumped && !this.#raise(sight);
    if (this.#isInForce) this.#takeOver(sight);
    const toldMs = this.#toldByMajority(sight);
    if (sight.disagrees) this.#isVouchedFor = false;
    else if (toldMs > 0) this.#isVouchedFor = true;
    // A slow answer vouches, but casts no vote for a lead. A record would then erase the time from which the lead goes on.
    if (this.#isVouchedFor && !awaitsVote) this.#record(this.#timeAt(sight), toldMs);
  }

  /**
   * Goes on from the time that was reached. The lead exceeds the known one only if the clocks of a majority were set back.
   * Returns false if that needs votes which are still missing.
   */
  #raise({ monotonicMs, offsetMs }: ClockSight): boolean {
    const wallMs = monotonicMs + offsetMs;
    const neededMs = this.#reachedMs - wallMs;
    if (neededMs - this.#ms <= agreedSlackMs) return true;
    const { own, agreeing } = this.#peers.poll(offsetMs, monotonicMs);
    if (!this.#decisions.mayRaise({ ...this.#ownVote(), agreeing: own + agreeing })) return false;
    const knownMs = Math.max(this.#ms, this.#agreedLeadMs);
    // This clock may be a drift bound behind a right one, and that one as far behind the clock that told the agreed time.
    const isSetBack = this.#agreedMs - (wallMs + knownMs) > 2 * this.#maxDriftMs;
    this.#ms = isSetBack ? neededMs : Math.min(neededMs, knownMs);
    return true;
  }

  #takeOver({ offsetMs, monotonicMs, isJumped }: ClockSight): void {
    for (const { leadMs, agrees } of this.#peers.leads(offsetMs, monotonicMs)) {
      if (leadMs <= this.#ms || !this.#seams.mayTakeOver({ clockAgrees: agrees && !isJumped })) continue;
      this.#ms = leadMs;
      this.#isVouchedFor = false;
    }
  }

  /** Returns the latest time that every member of a majority that agrees with this one has told, or 0 without such a majority. */
  #toldByMajority(sight: ClockSight): number {
    const votes = { ...this.#ownVote() };
    if (this.#decisions.isVouchedFor(votes)) return this.#timeAt(sight);
    if (sight.isJumped) return 0;
    for (const { timeMs, weight } of this.#peers.readings(sight.offsetMs + this.#ms, sight.monotonicMs)) {
      votes.agreeing += weight;
      if (this.#decisions.isVouchedFor(votes)) return timeMs;
    }
    return 0;
  }

  #record(ownMs: number, toldMs: number): void {
    const agreedMs = this.#decisions.agreedTime({ ownMs, toldMs });
    if (agreedMs <= this.#agreedMs) {
      this.#reachedMs = Math.max(this.#reachedMs, ownMs);
      return;
    }
    this.#agreedMs = agreedMs;
    this.#reachedMs = ownMs;
    this.#agreedLeadMs = this.#ms;
    this.#options.onAgreed?.(this.#ms);
  }

  #timeAt({ monotonicMs, offsetMs }: ClockSight): number {
    return monotonicMs + offsetMs + this.#ms;
  }

  #ownVote(): Votes {
    const { members, weights } = this.#options;
    return { agreeing: weights?.own ?? 1, members, isHalfEnough: weights?.isHalfEnough };
  }
}

function isMajority({ agreeing, members, isHalfEnough = false }: Votes): boolean {
  return isHalfEnough ? agreeing >= members / 2 : agreeing > members / 2;
}
