import { InvalidArgumentError } from './errors.js';
import { memberMax, peerSampleFreshMs } from './limits.js';

/** What a peer's wall clock read, and when we asked. */
export interface PeerObservation {
  /** The peer's member number, 1 to 65,535. */
  readonly member: number;
  /** The peer's wall clock when it answered, in Unix milliseconds. */
  readonly peerWallMs: number;
  /** How far the peer's time was ahead of its wall clock. Default 0. */
  readonly peerLeadMs?: number | undefined;
  /** Our monotonic clock when the question left. */
  readonly sentAtMonotonicMs: number;
  /** Our monotonic clock when the answer came. */
  readonly receivedAtMonotonicMs: number;
}

/** How much each member's clock counts in a vote. Members that may share one clock get less weight than the others. */
export interface ClockWeights {
  readonly own: number;
  /** The weight of each peer, by its member number. A peer that is not listed does not count. */
  readonly peers: ReadonlyMap<number, number>;
  /** Lets exactly half of the weight confirm a time. Set it only if no members that share a clock weigh that much. */
  readonly isHalfEnough?: boolean | undefined;
}

/** The members whose clocks vote on the time. */
export interface ClockMembers {
  /** The number of members, including this one. With `weights` it is the sum of their weights. */
  readonly members: number;
  /** By default each member weighs 1. */
  readonly weights?: ClockWeights | undefined;
}

/** The result of a vote, in weights. */
export interface Poll {
  readonly own: number;
  /** The weight of all peers, including those that are silent or were never heard. */
  readonly peers: number;
  /** The weight of the peers with a fresh sample. */
  readonly sampled: number;
  readonly agreeing: number;
  readonly disagreeing: number;
}

/** The time that a peer has told, with its lead, and the weight of that peer. */
interface Reading {
  readonly timeMs: number;
  readonly weight: number;
}

/**
 * The peers' wall clocks against our monotonic one.
 *
 * A peer read its clock at some moment between our question and its answer, so one observation bounds the offset of its
 * wall clock against our monotonic clock: from peerWall - receivedAt to peerWall - sentAt. It agrees with an offset only
 * if the whole interval is within the bound, and disagrees only if all of it is outside: a slow answer proves neither.
 */
export class PeerClocks {
  readonly #maxDriftMs: number;
  readonly #cluster: ClockMembers;
  /**
   * Has an entry for every peer that was heard and not forgotten. The entry is undefined while the peer has
   * no valid sample.
   */
  readonly #samples = new Map<number, Sample | undefined>();
  /** Answers to requests that were sent before this moment are ignored. */
  #validFromMs = Number.NEGATIVE_INFINITY;

  constructor(maxDriftMs: number, cluster: ClockMembers) {
    this.#maxDriftMs = maxDriftMs;
    this.#cluster = cluster;
  }

  get known(): number {
    return this.#samples.size;
  }

  /** @throws TypeError, InvalidArgumentError; the observation is then ignored. */
  observe(observation: PeerObservation, nowMonotonicMs: number): void {
    check(observation, nowMonotonicMs);
    const { member, peerWallMs, peerLeadMs = 0, sentAtMonotonicMs, receivedAtMonotonicMs } = observation;
    const newest = this.#samples.get(member);
    // The peer is known from now on, even if this sample is ignored.
    this.#samples.set(member, newest);
    if (sentAtMonotonicMs < this.#validFromMs) return;
    if (newest !== undefined && newest.sentAtMs > sentAtMonotonicMs) return;
    this.#samples.set(member, {
      offsetMsMin: peerWallMs - receivedAtMonotonicMs,
      offsetMsMax: peerWallMs - sentAtMonotonicMs,
      sentAtMs: sentAtMonotonicMs,
      receivedAtMs: receivedAtMonotonicMs,
      leadMs: peerLeadMs,
      timeMs: peerWallMs + peerLeadMs,
    });
  }

  forget(member: number): void {
    this.#samples.delete(member);
  }

  /**
   * Discards all samples and the answers still in flight, because the monotonic clock may have stood still
   * for an unknown time.
   */
  dropSamples(nowMonotonicMs: number): void {
    this.#validFromMs = nowMonotonicMs;
    for (const member of this.#samples.keys()) this.#samples.set(member, undefined);
  }

  /** Compares the peers' wall clocks with this one. Only the answers to questions from `sinceMs` on count. */
  poll(offsetMs: number, nowMonotonicMs: number, sinceMs = Number.NEGATIVE_INFINITY): Poll {
    const { members, weights } = this.#cluster;
    const poll = { own: weights?.own ?? 1, peers: 0, sampled: 0, agreeing: 0, disagreeing: 0 };
    for (const [member, sample] of this.#samples) {
      const weight = weightOf(member, weights);
      poll.peers += weight;
      if (!isFresh(sample, nowMonotonicMs) || sample.sentAtMs < sinceMs) continue;
      poll.sampled += weight;
      const opinion = this.#opinion(sample, offsetMs);
      if (opinion === 'disagrees') poll.disagreeing += weight;
      else if (opinion === 'agrees') poll.agreeing += weight;
    }
    poll.peers = Math.max(poll.peers, members - poll.own);
    return poll;
  }

  /**
   * Returns the readings that do not contradict this member's time, the latest first. A slow answer is among them, because it must not keep
   * a member out.
   *
   * @param timeOffsetMs this member's time, with its lead, minus its monotonic clock
   */
  readings(timeOffsetMs: number, nowMonotonicMs: number): Reading[] {
    const { weights } = this.#cluster;
    const readings: Reading[] = [];
    for (const [member, sample] of this.#samples) {
      if (!isFresh(sample, nowMonotonicMs)) continue;
      if (this.#opinion(sample, timeOffsetMs - sample.leadMs) === 'disagrees') continue;
      readings.push({ timeMs: sample.timeMs, weight: weightOf(member, weights) });
    }
    return readings.sort((one, other) => other.timeMs - one.timeMs);
  }

  /** Yields each peer's lead, and whether that peer's wall clock agrees with this one. */
  *leads(
    offsetMs: number,
    nowMonotonicMs: number,
  ): Generator<{ readonly leadMs: number; readonly agrees: boolean }> {
    for (const sample of this.#samples.values()) {
      if (isFresh(sample, nowMonotonicMs))
        yield { leadMs: sample.leadMs, agrees: this.#opinion(sample, offsetMs) === 'agrees' };
    }
  }

  #opinion({ offsetMsMin, offsetMsMax }: Sample, offsetMs: number): 'agrees' | 'disagrees' | 'unclear' {
    const aheadMsMin = offsetMsMin - offsetMs;
    const aheadMsMax = offsetMsMax - offsetMs;
    if (aheadMsMin > this.#maxDriftMs || aheadMsMax < -this.#maxDriftMs) return 'disagrees';
    return aheadMsMin >= -this.#maxDriftMs && aheadMsMax <= this.#maxDriftMs ? 'agrees' : 'unclear';
  }
}

interface Sample {
  readonly offsetMsMin: number;
  readonly offsetMsMax: number;
  readonly sentAtMs: number;
  readonly receivedAtMs: number;
  readonly leadMs: number;
  readonly timeMs: number;
}

function weightOf(member: number, weights: ClockWeights | undefined): number {
  return weights === undefined ? 1 : (weights.peers.get(member) ?? 0);
}

function isFresh(sample: Sample | undefined, nowMonotonicMs: number): sample is Sample {
  return sample !== undefined && nowMonotonicMs - sample.receivedAtMs <= peerSampleFreshMs;
}

function check(observation: PeerObservation, nowMonotonicMs: number): void {
  const { member, peerWallMs, peerLeadMs = 0, sentAtMonotonicMs, receivedAtMonotonicMs } = observation;
  const numbers: unknown[] = [member, peerWallMs, peerLeadMs, sentAtMonotonicMs, receivedAtMonotonicMs];
  for (const value of numbers) {
    if (typeof value !== 'number')
      throw new TypeError(`an observation is made of numbers, got ${typeof value}`);
    if (!Number.isFinite(value))
      throw new InvalidArgumentError(`an observation is made of finite numbers, got ${value}`);
  }
  if (!Number.isInteger(member) || member < 1 || member > memberMax) {
    throw new InvalidArgumentError(`a member number is an integer from 1 to ${memberMax}, got ${member}`);
  }
  if (sentAtMonotonicMs > receivedAtMonotonicMs || receivedAtMonotonicMs > nowMonotonicMs) {
    throw new InvalidArgumentError(
      'an observation must be sent before it is received, and not be received in the future',
    );
  }
}
