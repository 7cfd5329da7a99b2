import { agreedSlackMs } from './limits.js';
import type { ClockMembers, PeerClocks, Poll } from './peer-clocks.js';

/**
 * Keeps time moving when the clocks of most members were ahead and are corrected: the time is the wall clock
 * plus a _lead_.
 *
 * Without a lead, a cluster whose clocks are set back by an hour refuses everything for an hour. The lead is
 * 0 when a member starts and is kept only in memory. Members need not have the same lead: it decides when
 * operations are possible and records expire, never which write wins.
 */
export interface LeadOptions extends ClockMembers {
  /** The time that this member had reached before its restart, in Unix milliseconds, or 0. */
  readonly reachedMs: number;
  /** Returns whether every member supports leads. Until then no lead is used. */
  readonly isKnownToAll: () => boolean;
  /** Replaces some of the sound decisions. Only a simulator does that. */
  readonly decisions?: Partial<LeadDecisions> | undefined;
}

/**
 * Each function is one safeguard whose absence was seen to cause failures. A simulator replaces them to prove
 * that its checkers notice.
 */
export interface LeadDecisions {
  /**
   * Decides whether this member's time may be used and remembered. Without this check, one wrong clock would
   * drag all others along.
   */
  isVouchedFor(votes: Votes): boolean;
  /**
   * Returns the time that a member remembers after a restart. Without it, nobody could write
   * above the stored versions.
   */
  remembered(reachedMs: number): number;
  /**
   * Decides whether to continue from the latest agreed time. That takes a vote, because this
   * clock may be the wrong one.
   */
  mayRaise(votes: Votes): boolean;
  /**
   * Decides whether to adopt another member's larger lead. Added to a different clock, it would give a time
   * that nobody has.
   */
  mayTakeOver(member: { readonly clockAgrees: boolean }): boolean;
  /**
   * Decides whether a wall clock that was set is now right. If this member had no vote, one
   * wrong peer could block it.
   */
  believesClock(votes: Votes): boolean;
  /** Decides whether this clock's reading is shared with others, or only times that this member received. */
  tellsOwnTime(own: { readonly isVouchedFor: boolean; readonly disagrees: boolean }): boolean;
}

/** The weight of the members that agree, including this one, and that of all members. */
export interface Votes {
  readonly agreeing: number;
  readonly members: number;
}

/** The options for a clock without peers. */
export const noLead: LeadOptions = { members: 1, reachedMs: 0, isKnownToAll: () => false };

export const soundLeadDecisions: LeadDecisions = {
  isVouchedFor: isMajority,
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
}

/** Computes the lead, without I/O. The clock fence passes in its observations, and adds `ms` to the wall clock. */
export class Lead {
  readonly #options: LeadOptions;
  readonly #decisions: LeadDecisions;
  readonly #peers: PeerClocks;
  #ms = 0;
  /** The latest time on which this member saw a majority agree, in Unix milliseconds. */
  #agreedMs: number;
  #isVouchedFor = false;
  #isInForce: boolean;

  constructor(options: LeadOptions, peers: PeerClocks) {
    this.#options = options;
    this.#decisions = { ...soundLeadDecisions, ...options.decisions };
    this.#peers = peers;
    this.#agreedMs = this.#decisions.remembered(options.reachedMs);
    this.#isInForce = options.isKnownToAll();
    this.#isVouchedFor = this.#decisions.isVouchedFor({
      agreeing: options.weights?.own ?? 1,
      members: options.members,
    });
  }

  /** Decides whether a wall clock that was set is now right, from the peers that were heard since. */
  believesClock({ own, agreeing, sampled }: Poll): boolean {
    // The first peers to answer may have jumped with this member, so a known cluster counts in full.
    const members = Math.max(own + sampled, this.#options.members);
    return agreeing > 0 && this.#decisions.believesClock({ agreeing: own + agreeing, members });
  }

  get ms(): number {
    return this.#ms;
  }

  /** Is true if enough members have had the same time since this one started or its time changed. */
  get isVouchedFor(): boolean {
    return this.#isVouchedFor || !this.#isInForce;
  }

  /** This also applies before leads are in force, because a hybrid logical clock never falls below a time that it has shared. */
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
    this.#isInForce ||= this.#options.isKnownToAll();
    // Record the agreed time even before leads are in force, because the clocks may be corrected at the very
    // moment that they come into force.
    if (this.#isInForce) {
      if (!sight.isJumped) this.#raise(sight);
      this.#takeOver(sight);
    }
    const timeMs = sight.monotonicMs + sight.offsetMs + this.#ms;
    this.#isVouchedFor ||= this.#decisions.isVouchedFor(this.#votes(sight, this.#ms));
    if (this.#isVouchedFor) this.#agreedMs = Math.max(this.#agreedMs, timeMs);
  }

  #raise(sight: ClockSight): void {
    const behindMs = this.#agreedMs - (sight.monotonicMs + sight.offsetMs + this.#ms);
    if (behindMs > agreedSlackMs && this.#decisions.mayRaise(this.#votes(sight))) this.#ms += behindMs;
  }

  #takeOver({ offsetMs, monotonicMs, isJumped }: ClockSight): void {
    for (const { leadMs, agrees } of this.#peers.leads(offsetMs, monotonicMs)) {
      if (leadMs <= this.#ms || !this.#decisions.mayTakeOver({ clockAgrees: agrees && !isJumped })) continue;
      this.#ms = leadMs;
      this.#isVouchedFor = false;
    }
  }

  /** @param leadMs this member's lead, to compare times; without it wall clocks are compared */
  #votes({ offsetMs, monotonicMs }: ClockSight, leadMs?: number): Votes {
    const { own, sampled, agreeing, disagreeing } = this.#peers.poll(offsetMs, monotonicMs, leadMs);
    // An answer that took long proves nothing about a clock, and must not keep a member out either.
    const others = leadMs === undefined ? agreeing : sampled - disagreeing;
    return { agreeing: own + others, members: this.#options.members };
  }
}

function isMajority({ agreeing, members }: Votes): boolean {
  return agreeing > members / 2;
}
