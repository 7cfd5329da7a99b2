import { agreedSlackMs } from './limits.js';
import type { PeerClocks } from './peer-clocks.js';

/**
 * Time goes on when the clocks of most members were ahead and are put right: it is the wall clock plus a _lead_.
 *
 * Without it the cluster refuses everything until its clocks have caught up, an hour after an hour. The lead is 0 when a
 * member starts and lives in its memory only. No two members need the same: it decides when operations are possible and
 * records expire, never which write wins.
 */
export interface LeadOptions {
  /** Of the cluster, this one included. */
  readonly members: number;
  /** Unix milliseconds that this member's time had reached in its life before; 0 = none. */
  readonly reachedMs: number;
  /** Whether every member knows of leads. Until then there are none, and all is as without. */
  readonly isKnownToAll: () => boolean;
  /** Default: the sound ones. */
  readonly decisions?: Partial<LeadDecisions> | undefined;
}

/** One function for each clause whose absence was seen to go wrong: a simulator replaces them, to prove its checkers. */
export interface LeadDecisions {
  /** Whether this member's time may be used and remembered: one wrong clock would drag all others along. */
  isVouchedFor(votes: Votes): boolean;
  /** What a member knows after a restart of the time that it had reached; else nobody can write above what is stored. */
  remembered(reachedMs: number): number;
  /** Whether to go on from the latest time that was agreed on: this clock may be the wrong one. */
  mayRaise(votes: Votes): boolean;
  /** Whether to take over a larger lead from a member. Added to another clock, it makes a time that nobody has. */
  mayTakeOver(member: { readonly clockAgrees: boolean }): boolean;
  /** Whether a wall clock that was set is right now. Judged without this member, one peer that is wrong can hold it up. */
  believesClock(votes: Votes): boolean;
  /** Whether others are told what this clock reads, or only times that this member was told itself. */
  tellsOwnTime(own: { readonly isVouchedFor: boolean; readonly disagrees: boolean }): boolean;
}

/** Members that agree, this one included, of those that count. */
export interface Votes {
  readonly agreeing: number;
  readonly members: number;
}

/** Of a clock that knows no others. */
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
  /** The wall clock was set, and nobody knows yet whether it is right now. */
  readonly isJumped: boolean;
}

/** A core: the fence tells it what it sees, and adds `ms` to what the wall clock reads. */
export class Lead {
  readonly #options: LeadOptions;
  readonly #decisions: LeadDecisions;
  readonly #peers: PeerClocks;
  #ms = 0;
  /** Unix milliseconds: the latest time on which a majority agreed, as far as this member took part. */
  #agreedMs: number;
  #isVouchedFor = false;
  #isInForce: boolean;

  constructor(options: LeadOptions, peers: PeerClocks) {
    this.#options = options;
    this.#decisions = { ...soundLeadDecisions, ...options.decisions };
    this.#peers = peers;
    this.#agreedMs = this.#decisions.remembered(options.reachedMs);
    this.#isInForce = options.isKnownToAll();
    this.#isVouchedFor = this.#decisions.isVouchedFor({ agreeing: 1, members: options.members });
  }

  /** Told others that were heard since the wall clock was set: whether it is right now. */
  believesClock({ agreeing, sampled }: { readonly agreeing: number; readonly sampled: number }): boolean {
    return agreeing > 0 && this.#decisions.believesClock({ agreeing: agreeing + 1, members: sampled + 1 });
  }

  get ms(): number {
    return this.#ms;
  }

  /** Since it started, or its time changed, enough others had the same time. */
  get isVouchedFor(): boolean {
    return this.#isVouchedFor || !this.#isInForce;
  }

  tellsOwnTime(disagrees: boolean): boolean {
    return !this.#isInForce || this.#decisions.tellsOwnTime({ isVouchedFor: this.#isVouchedFor, disagrees });
  }

  /** The wall clock was set, and is believed. */
  clockChanged(sight: ClockSight): void {
    this.#isVouchedFor = false;
    this.look(sight);
  }

  /** Whenever something was heard, and now and then. */
  look(sight: ClockSight): void {
    this.#isInForce ||= this.#options.isKnownToAll();
    // The agreed time is noted before leads are in force, too: the clocks may be put right in the very moment in which that begins.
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

  /** @param leadMs compare times; otherwise wall clocks */
  #votes({ offsetMs, monotonicMs }: ClockSight, leadMs?: number): Votes {
    const { sampled, agreeing, disagreeing } = this.#peers.poll(offsetMs, monotonicMs, leadMs);
    // An answer that took long proves nothing about a clock, and must not keep a member out either.
    const others = leadMs === undefined ? agreeing : sampled - disagreeing;
    return { agreeing: others + 1, members: this.#options.members };
  }
}

function isMajority({ agreeing, members }: Votes): boolean {
  return agreeing > members / 2;
}
