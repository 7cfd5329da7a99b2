/** One history of faults of clocks. It throws as soon as a promise of the rule *Clock lead* is broken. */
import { type LeadDecisions, maxDriftMsDefault, physicalMs } from '@kv/hlc';

import { ClockCluster, type Member } from './clock-cluster.js';

export interface Setting {
  readonly zones: string;
  /** The history begins after all clocks were this far ahead, and were corrected. */
  readonly leadMs: number;
  readonly decisions?: Partial<LeadDecisions>;
}

/** This is more than a wrong clock can use up while it is connected, together with the gap that gets no lead. */
const recoveryMs = 10_000;

export class History {
  readonly #cluster: ClockCluster;
  readonly #leadMs: number;
  /** A clock counts as wrong until all members have read it after its correction. */
  readonly #wrong = new Set<Member>();
  readonly #onceWrong = new Set<Member>();
  #wereMostRight = true;
  #wasCut = false;
  /** A lead shrinks if a majority forgets it at once. */
  #mayLeadShrink = false;
  /** The sum of all errors that clocks have made. */
  #errorsMs = 0;

  constructor({ zones, leadMs, decisions }: Setting) {
    this.#cluster = new ClockCluster(zones, decisions);
    this.#leadMs = leadMs;
    for (const byMs of leadMs === 0 ? [0] : [leadMs, -leadMs, 0]) {
      for (const member of this.members) member.wallMs += byMs;
      this.#cluster.pass(1_000);
      this.#cluster.exchange();
    }
  }

  get members(): readonly Member[] {
    return this.#cluster.members;
  }

  errorMsOf({ wallMs }: Member): number {
    return wallMs - this.#cluster.trueMs;
  }

  /** Adds to a wall clock, and also to the monotonic clock if the machine's rate is wrong. */
  shift(member: Member, byMs: number, { isRate = false } = {}): void {
    member.wallMs += byMs;
    if (isRate) member.monotonicMs += byMs;
    this.#errorsMs += Math.abs(byMs);
    this.#wrong.add(member);
    this.#onceWrong.add(member);
    this.#wereMostRight &&= this.#cluster.isMajority(this.#right());
  }

  correct(members: readonly Member[]): void {
    for (const member of members) member.wallMs = this.#cluster.trueMs;
  }

  restart(members: readonly Member[]): void {
    for (const member of members) member.restart();
    const remembering = this.#right().filter(({ fence }) => fence.leadMs() >= this.#leadMs);
    this.#mayLeadShrink ||= this.#leadMs > 0 && !this.#cluster.isMajority(remembering);
  }

  cutOrReconnect(members: readonly Member[]): void {
    this.#wasCut = true;
    for (const member of members) member.isCutOff = !member.isCutOff;
  }

  /** Lets time pass, and then all members exchange messages. */
  wait(ms: number): void {
    const served = this.#right().filter(({ fence }) => fence.verdict() === 'ok');
    this.#cluster.pass(ms);
    this.#cluster.exchange();
    if (this.members.every(({ isCutOff }) => !isCutOff))
      for (const member of this.#wrong) if (this.errorMsOf(member) === 0) this.#wrong.delete(member);
    if (!this.#wereMostRight) return;
    for (const member of this.#right()) this.#checkTime(member);
    if (this.#mayLeadShrink) return;
    for (const member of served) {
      const serves = this.#onceWrong.has(member)
        ? member.fence.verdict() === 'ok'
        : member.issue() !== undefined;
      if (!serves) throw new Error(`member ${member.number} has a right clock, and stops serving`);
    }
  }

  /** Corrects all clocks, and reconnects all members. All must then serve, from the time that the cluster had reached. */
  end(): void {
    const { writtenMs } = this.#cluster;
    this.correct(this.members);
    for (const member of this.members) member.isCutOff = false;
    for (const ms of [1_000, 1_000, recoveryMs]) this.wait(ms);
    for (const { number, fence } of this.members) {
      if (fence.verdict() !== 'ok') throw new Error(`member ${number} stays fenced`);
      if (fence.nowMs() < writtenMs) throw new Error(`the time of member ${number} stays behind a write`);
      if (fence.leadMs() > this.#leadMs + this.#errorsMs)
        throw new Error(`member ${number} has a time that no clock had`);
    }
    // A member that no majority could contradict may have used its wrong time, and has to wait until that time has come.
    if (this.#wasCut || !this.#wereMostRight) this.wait(this.#errorsMs);
    for (const member of this.members)
      if (member.issue() === undefined) throw new Error(`member ${member.number} does not serve again`);
  }

  #checkTime(member: Member): void {
    const { number, fence, hlc } = member;
    const rightMs = this.#cluster.trueMs + this.#leadMs;
    const timeMs = member.wallMs + fence.leadMs();
    const latestMs = this.#onceWrong.has(member) ? timeMs : Math.max(timeMs, physicalMs(hlc.current()));
    if (latestMs - rightMs > maxDriftMsDefault)
      throw new Error(`member ${number} is moved ahead by ${latestMs - rightMs} ms`);
    if (rightMs - timeMs > maxDriftMsDefault && fence.verdict() === 'ok' && !this.#mayLeadShrink)
      throw new Error(`member ${number} is moved back by ${rightMs - timeMs} ms`);
  }

  #right(): Member[] {
    return this.members.filter((member) => !this.#wrong.has(member));
  }
}
