/** A cluster that has only clocks: the production clock fence, hybrid clock and weights, wired as in a node. */
import {
  agreedMsOf,
  type ClockFence,
  createClockFence,
  createHybridLogicalClock,
  type HybridLogicalClock,
  type LeadDecisions,
  physicalMs,
  type Timestamp,
  zeroTimestamp,
} from '@kv/hlc';
import { type ClockVotes, clockVotesOf } from '@kv/membership';

const startMs = Date.UTC(2026, 0, 1);

export class Member {
  wallMs = startMs;
  monotonicMs = 0;
  /** The members that are cut off still reach each other. */
  isCutOff = false;
  fence!: ClockFence;
  hlc!: HybridLogicalClock;
  #ceiling = zeroTimestamp;
  #keptLeadMs = 0;

  constructor(
    readonly number: number,
    readonly votes: ClockVotes,
    readonly decisions: Partial<LeadDecisions> | undefined,
  ) {
    this.restart();
  }

  get weight(): number {
    return this.votes.byMember.get(this.number)!;
  }

  restart(): void {
    const { total, byMember, isHalfEnough } = this.votes;
    const lead = {
      members: total,
      weights: { own: this.weight, peers: byMember, isHalfEnough },
      reachedMs: physicalMs(this.#ceiling),
      agreedMs: agreedMsOf(this.#ceiling),
      earlierLeadMs: this.#keptLeadMs,
      onAgreed: (leadMs: number) => void (this.#keptLeadMs = leadMs),
      decisions: this.decisions,
    };
    const clock = { nowMs: () => this.wallMs, monotonicMs: () => this.monotonicMs };
    this.fence = createClockFence({ lead }, { clock });
    this.hlc = createHybridLogicalClock({ ceiling: this.#ceiling }, { clock: this.fence });
  }

  probe(peer: Member): void {
    this.fence.observePeer({
      member: peer.number,
      peerWallMs: peer.wallMs,
      peerLeadMs: peer.fence.leadMs(),
      sentAtMonotonicMs: this.monotonicMs,
      receivedAtMonotonicMs: this.monotonicMs,
    });
  }

  /** Returns the timestamp of a write, or undefined if this member would refuse to coordinate it. */
  issue(): Timestamp | undefined {
    if (this.fence.verdict() !== 'ok' || this.hlc.readyInMs() > 0) return undefined;
    const stamp = this.hlc.now();
    if (!this.hlc.admits(stamp)) return undefined;
    const due = this.hlc.ceilingDue();
    if (due !== undefined) {
      this.#ceiling = this.hlc.ceilingFor(due);
      this.hlc.ceilingPersisted(due);
    }
    return stamp;
  }
}

export class ClockCluster {
  readonly members: readonly Member[];
  readonly #votes: ClockVotes;
  trueMs = startMs;
  /** The time of the latest write that a majority with the same time has taken. */
  writtenMs = 0;

  /** @param zones a letter for each member's zone, or `-` for a member without one */
  constructor(zones: string, decisions?: Partial<LeadDecisions>) {
    const members = zones
      .split('')
      .map((zone, index) => ({ number: index + 1, zone: zone.replace('-', '') }));
    this.#votes = clockVotesOf(members);
    this.members = members.map(({ number }) => new Member(number, this.#votes, decisions));
  }

  isMajority(members: readonly Member[]): boolean {
    return members.reduce((sum, { weight }) => sum + weight, 0) > this.#votes.total / 2;
  }

  pass(ms: number): void {
    this.trueMs += ms;
    for (const member of this.members) {
      member.wallMs += ms;
      member.monotonicMs += ms;
    }
  }

  /** Each member probes those that it reaches, and then sends them a write, or a read if it has no timestamp. */
  exchange(): void {
    for (const member of this.members) {
      const reached = this.members.filter(({ isCutOff }) => isCutOff === member.isCutOff);
      // A probe carries the member's time before any answer can fence it.
      member.hlc.current();
      for (const peer of reached) if (peer !== member) member.probe(peer);
      const stamp = member.issue();
      const time = stamp ?? member.hlc.current();
      const takers = reached.filter(({ hlc }) => hlc.admits(time));
      for (const { hlc } of takers) hlc.receive(time);
      const agreeing = takers.filter(
        ({ fence }) => fence.verdict() === 'ok' && fence.nowMs() === member.fence.nowMs(),
      );
      if (stamp !== undefined && this.isMajority(agreeing))
        this.writtenMs = Math.max(this.writtenMs, physicalMs(stamp));
    }
  }
}
