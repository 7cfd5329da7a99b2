import { describe, expect, it } from '@jest/globals';
import { createManualClock, createSeededRandom, type ManualClock } from '@kv/testing';

import {
  createClockFence,
  createHybridLogicalClock,
  type LeadDecisions,
  type LeadOptions,
  physicalMs,
  type Timestamp,
  timestampOf,
} from './index.js';

const hourMs = 3_600_000;
const startMs = Date.UTC(2026, 0, 1);

interface ClusterOptions {
  readonly decisions?: Partial<LeadDecisions>;
  /** Messages may be lost, and operations may be missing. */
  readonly chance?: (share: number) => boolean;
}

/** A member's clocks; its ceiling survives a restart. */
class Member {
  readonly clock: ManualClock = createManualClock({ nowMs: startMs });
  isUp = true;
  errorMs = 0;
  #fence!: ReturnType<typeof createClockFence>;
  #hlc!: ReturnType<typeof createHybridLogicalClock>;
  #ceiling = timestampOf(startMs - hourMs);

  constructor(
    readonly number: number,
    readonly options: ClusterOptions,
  ) {
    this.start();
  }

  start(): void {
    const { clock } = this;
    const { decisions } = this.options;
    const reachedMs = physicalMs(this.#ceiling);
    const lead = { members: 3, reachedMs, decisions };
    this.#fence = createClockFence({ lead }, { clock });
    this.#hlc = createHybridLogicalClock({ ceiling: this.#ceiling }, { clock: this.#fence });
    this.isUp = true;
  }

  set(errorMs: number): void {
    this.clock.jump(errorMs - this.errorMs);
    this.errorMs = errorMs;
  }

  ask(peer: Member): void {
    const nowMs = this.clock.monotonicMs();
    const told = { member: peer.number, peerWallMs: peer.clock.nowMs(), peerLeadMs: peer.#fence.leadMs() };
    this.#fence.observePeer({ ...told, sentAtMonotonicMs: nowMs, receivedAtMonotonicMs: nowMs });
  }

  /** Whether a majority takes the time of its read. */
  reads(up: readonly Member[]): boolean {
    return this.#isTaken(this.#hlc.current(), up);
  }

  /**
   * Tries a write, and returns its stamp in Unix milliseconds, or undefined if it gets none or
   * no majority accepts it.
   */
  stamp(up: readonly Member[]): number | undefined {
    if (this.#fence.verdict() !== 'ok' || this.#hlc.readyInMs() > 0) return undefined;
    const stamp = this.#hlc.now();
    if (!this.#hlc.admits(stamp)) return undefined;
    for (const taker of up) if (taker.#hlc.admits(stamp)) taker.#remember(stamp);
    return this.#isTaken(stamp, up) ? physicalMs(stamp) : undefined;
  }

  #isTaken(time: Timestamp, up: readonly Member[]): boolean {
    const takers = up.filter((member) => member.#hlc.admits(time));
    for (const taker of takers) taker.#hlc.receive(time);
    return takers.length >= 2;
  }

  #remember(stamp: Timestamp): void {
    if (physicalMs(stamp) > physicalMs(this.#ceiling) + 5_000) this.#ceiling = stamp;
  }
}

/** Three members that ask each other every second, as those of a cluster do, and read and write all the time. */
class Cluster {
  readonly members: readonly Member[];
  readonly #chance: (share: number) => boolean;
  readonly #starts: { readonly atMs: number; readonly member: Member }[] = [];
  #trueMs = startMs;
  /** The most that a stamp of a member with a correct clock was ahead of true time. */
  aheadMsMax = 0;

  constructor(options: ClusterOptions = {}) {
    this.members = [1, 2, 3].map((number) => new Member(number, options));
    this.#chance = options.chance ?? (() => true);
  }

  get up(): readonly Member[] {
    return this.members.filter(({ isUp }) => isUp);
  }

  run(forMs: number): void {
    for (const endMs = this.#trueMs + forMs; this.#trueMs < endMs;) {
      this.#trueMs += 250;
      for (const { clock } of this.members) clock.advance(250);
      for (const { atMs, member } of this.#starts) if (atMs === this.#trueMs) member.start();
      for (const member of this.up) this.#operate(member);
      if (this.#trueMs % 1_000 !== 0) continue;
      for (const member of this.up)
        for (const peer of this.up) if (peer !== member && this.#chance(0.92)) member.ask(peer);
    }
  }

  restart(member: Member, forMs = 1_000): void {
    member.isUp = false;
    this.#starts.push({ atMs: this.#trueMs + forMs, member });
  }

  /** By how much the stamps of those that can write are ahead of true time, to a tenth of a second. */
  leadsMs(): number[] {
    const stamps = this.up.map((member) => member.stamp(this.up));
    return stamps.flatMap((ms) => (ms === undefined ? [] : [Math.round((ms - this.#trueMs) / 100) * 100]));
  }

  #operate(member: Member): void {
    if (this.#chance(0.5)) member.reads(this.up);
    const stampMs = this.#chance(0.5) ? member.stamp(this.up) : undefined;
    if (stampMs === undefined || member.errorMs !== 0) return;
    this.aheadMsMax = Math.max(this.aheadMsMax, stampMs - this.#trueMs);
  }
}

describe('time, when clocks that were an hour ahead are put right', () => {
  const ahead = (options?: ClusterOptions): Cluster => {
    const cluster = new Cluster(options);
    for (const member of cluster.members) {
      cluster.restart(member);
      member.set(hourMs);
    }
    cluster.run(6_000);
    expect(cluster.leadsMs()).toEqual([hourMs, hourMs, hourMs]);
    return cluster;
  };
  const putRight = ({ members }: Cluster): void => members.forEach((member) => member.set(0));

  it('goes on within three seconds', () => {
    const cluster = ahead();
    putRight(cluster);
    cluster.run(3_000);
    expect(cluster.leadsMs()).toEqual([hourMs, hourMs, hourMs]);
  });

  it('goes on if they are put right one by one', () => {
    const cluster = ahead();
    for (const member of cluster.members) {
      member.set(0);
      cluster.run(20_000);
      expect(cluster.leadsMs().length).toBeGreaterThan(1);
    }
    expect(cluster.leadsMs()).toEqual([hourMs, hourMs, hourMs]);
  });

  it('goes on from about where it was if that happens while all members are stopped', () => {
    const cluster = ahead();
    for (const member of cluster.members) cluster.restart(member);
    putRight(cluster);
    cluster.run(6_000);
    const leadsMs = cluster.leadsMs();
    expect(leadsMs.length).toBe(3);
    for (const leadMs of leadsMs) expect(Math.abs(leadMs - hourMs)).toBeLessThan(6_000);
  });

  it('is the same for a member that starts later', () => {
    const cluster = ahead();
    putRight(cluster);
    cluster.run(3_000);
    cluster.restart(cluster.members[0]!, 20_000);
    cluster.run(23_000);
    expect(cluster.leadsMs()).toEqual([hourMs, hourMs, hourMs]);
  });

  it('is the right one again after all members were stopped for as long', () => {
    const cluster = ahead();
    putRight(cluster);
    cluster.run(3_000);
    for (const member of cluster.members) cluster.restart(member, hourMs);
    cluster.run(hourMs + 5_000);
    expect(cluster.leadsMs()).toEqual([0, 0, 0]);
  });
});

it('a member that starts an hour ahead works once its clock is corrected', () => {
  const cluster = new Cluster({});
  const member = cluster.members[0]!;
  cluster.run(2_000);
  member.set(hourMs);
  member.start();
  // A node sends its time with its first probes, and takes no writes before they are answered.
  member.reads(cluster.up);
  for (const peer of cluster.members.slice(1)) member.ask(peer);
  member.reads(cluster.up);
  member.set(0);
  cluster.run(3_000);
  expect(member.reads(cluster.up)).toBe(true);
  expect(cluster.leadsMs()).toEqual([0, 0, 0]);
});

describe('a member that has heard only some of its cluster', () => {
  const hearing = (members: number, options?: Partial<LeadOptions>) => {
    const clock = createManualClock({ nowMs: startMs });
    const fence = createClockFence({ lead: { members, reachedMs: 0, ...options } }, { clock });
    const hear = (member: number, peerWallMs: number, peerLeadMs = 0) => {
      const nowMs = clock.monotonicMs();
      fence.observePeer({
        member,
        peerWallMs,
        peerLeadMs,
        sentAtMonotonicMs: nowMs,
        receivedAtMonotonicMs: nowMs,
      });
    };
    return { clock, fence, hear };
  };

  it('is not fenced by the one peer of two that it has heard', () => {
    const { fence, hear } = hearing(3);
    hear(2, startMs);
    hear(2, startMs + hourMs);
    expect(fence.verdict()).toBe('ok');
  });

  it.each([
    ['takes no lead from a peer with another wall clock', {}, startMs],
    ['would otherwise get a time that no member has', { mayTakeOver: () => true }, startMs + hourMs],
  ])('%s', (_, decisions, timeMs) => {
    const { fence, hear } = hearing(3, { decisions });
    hear(2, startMs - hourMs, hourMs);
    expect(fence.nowMs()).toBe(timeMs);
  });

  it('tells a lack of votes from a clock that the others contradict', () => {
    const { fence, hear } = hearing(3);
    expect([fence.verdict(), fence.lacksVotes()]).toEqual(['disagrees', true]);
    for (const member of [2, 3]) hear(member, startMs + hourMs);
    expect([fence.verdict(), fence.lacksVotes()]).toEqual(['disagrees', false]);
  });

  it('takes no lead when its clock is corrected after it ran fast unheard', () => {
    const { clock, fence, hear } = hearing(3);
    hear(2, startMs);
    clock.advance(30_000);
    expect([fence.verdict(), fence.agreedMs()]).toEqual(['ok', startMs]);
    clock.jump(-20_000);
    hear(2, startMs + 10_000);
    expect([fence.verdict(), fence.leadMs()]).toEqual(['ok', 0]);
  });

  it.each([
    ['its earlier lead', { agreedMs: startMs - hourMs, earlierLeadMs: hourMs }],
    ['the time that a majority had agreed on', { agreedMs: startMs + hourMs }],
  ])('goes on with %s although the first answer after its restart is slow', (_, remembered) => {
    const { clock, fence, hear } = hearing(3, { reachedMs: startMs + hourMs, ...remembered });
    const sentAtMonotonicMs = clock.monotonicMs();
    clock.advance(1_000);
    const answer = { member: 2, peerWallMs: clock.nowMs(), sentAtMonotonicMs };
    fence.observePeer({ ...answer, receivedAtMonotonicMs: clock.monotonicMs() });
    expect(fence.leadMs()).toBe(0);
    hear(2, clock.nowMs());
    expect(fence.nowMs()).toBe(startMs + hourMs);
  });

  it('keeps its time after a jump that only a minority has made with it', () => {
    const { clock, fence, hear } = hearing(5);
    hear(2, startMs);
    clock.jump(hourMs);
    hear(2, startMs + hourMs);
    expect([fence.verdict(), fence.nowMs()]).toEqual(['jumped', startMs]);
  });
});

/** Clocks of one member or of several go wrong and are put right, at any time, and members restart. What went wrong then? */
function fault(seed: number, decisions: Partial<LeadDecisions>): 'drag' | 'stuck' | undefined {
  const random = createSeededRandom(seed);
  const chance = (share: number): boolean => random.float() < share;
  const cluster = new Cluster({ decisions, chance });
  const { members } = cluster;
  let allowedMs = 0;
  cluster.run(8_000);
  for (let episodes = 1 + random.below(3); episodes > 0; episodes -= 1) {
    const isMany = chance(0.6);
    const first = random.below(3);
    const turned = [...members.slice(first), ...members.slice(0, first)];
    const group = turned.slice(0, isMany ? 2 + random.below(2) : 1);
    const errorMs = random.pick([8_000, 20_000, 60_000, hourMs]) * (chance(0.75) ? 1 : -1);
    if (isMany) allowedMs += Math.abs(errorMs);
    const isAtStart = chance(0.3);
    for (const member of group) {
      if (isAtStart) cluster.restart(member);
      member.set(errorMs);
    }
    cluster.run(random.pick([5_000, 10_000, 30_000]));
    if (chance(0.3)) cluster.restart(random.pick(members), random.pick([1_000, 15_000]));
    const staysWrong = episodes === 1 && isMany && chance(0.3) ? group.at(-1) : undefined;
    const pauseMs = random.pick([0, 0, 1_000, 25_000]);
    const isWhileDown = chance(0.4);
    for (const member of group) {
      if (member === staysWrong) continue;
      if (isWhileDown) cluster.restart(member, 1_000 + 250 * random.below(12));
      member.set(0);
      cluster.run(pauseMs);
    }
    cluster.run(random.pick([1_000, 5_000, 20_000]));
    if (chance(0.3)) for (const member of members) cluster.restart(member);
  }
  cluster.run(17_000);
  if (cluster.aheadMsMax > allowedMs + 2_500) return 'drag';
  const right = cluster.up.filter(({ errorMs }) => errorMs === 0);
  const goesOn =
    right.every((member) => member.reads(cluster.up)) &&
    right.some((member) => member.stamp(cluster.up) !== undefined);
  return goesOn ? undefined : 'stuck';
}

describe('rule *Clock lead*, in random histories', () => {
  const seeds = Array.from({ length: 300 }, (_, index) => index + 1);

  it('the cluster goes on, and no single clock leads the others', () => {
    expect(seeds.filter((seed) => fault(seed, {}) !== undefined)).toEqual([]);
  });

  const bugs: Record<string, { readonly decisions: Partial<LeadDecisions>; readonly expected: string }> = {
    'without others that vouch': { decisions: { isVouchedFor: () => true }, expected: 'drag' },
    'without a memory of the time': { decisions: { remembered: () => 0 }, expected: 'stuck' },
    'with a lead on top of any clock': { decisions: { mayRaise: () => true }, expected: 'drag' },
    'with wrong times told': { decisions: { tellsOwnTime: () => true }, expected: 'stuck' },
    'without the own vote': {
      decisions: { believesClock: ({ agreeing, members }) => agreeing - 1 > (members - 1) / 2 },
      expected: 'stuck',
    },
  };
  it.each(Object.entries(bugs))('%s it does not hold', (_name, { decisions, expected }) => {
    expect(seeds.some((seed) => fault(seed, decisions) === expected)).toBe(true);
  });
});
