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

export interface Poll {
  /** The number of peers with a fresh sample. */
  readonly sampled: number;
  readonly agreeing: number;
  readonly disagreeing: number;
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
  /**
   * Has an entry for every peer that was heard and not forgotten. The entry is undefined while the peer has
   * no valid sample.
   */
  readonly #samples = new Map<number, Sample | undefined>();
  /** Answers to requests that were sent before this moment are ignored. */
  #validFromMs = Number.NEGATIVE_INFINITY;

  constructor(maxDriftMs: number) {
    this.#maxDriftMs = maxDriftMs;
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
    if (newest !== undefined && newest.receivedAtMs > receivedAtMonotonicMs) return;
    this.#samples.set(member, {
      offsetMsMin: peerWallMs - receivedAtMonotonicMs,
      offsetMsMax: peerWallMs - sentAtMonotonicMs,
      receivedAtMs: receivedAtMonotonicMs,
      leadMs: peerLeadMs,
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

  /** @param leadMs this member's lead, to compare times; without it wall clocks are compared */
  poll(offsetMs: number, nowMonotonicMs: number, leadMs?: number): Poll {
    let sampled = 0;
    let agreeing = 0;
    let disagreeing = 0;
    for (const sample of this.#fresh(nowMonotonicMs)) {
      sampled += 1;
      const aheadMs = leadMs === undefined ? 0 : sample.leadMs - leadMs;
      const opinion = this.#opinion(sample, offsetMs - aheadMs);
      if (opinion === 'disagrees') disagreeing += 1;
      else if (opinion === 'agrees') agreeing += 1;
    }
    return { sampled, agreeing, disagreeing };
  }

  /** Yields each peer's lead, and whether that peer's wall clock agrees with this one. */
  *leads(
    offsetMs: number,
    nowMonotonicMs: number,
  ): Generator<{ readonly leadMs: number; readonly agrees: boolean }> {
    for (const sample of this.#fresh(nowMonotonicMs)) {
      yield { leadMs: sample.leadMs, agrees: this.#opinion(sample, offsetMs) === 'agrees' };
    }
  }

  *#fresh(nowMonotonicMs: number): Generator<Sample> {
    for (const sample of this.#samples.values()) {
      if (sample !== undefined && nowMonotonicMs - sample.receivedAtMs <= peerSampleFreshMs) yield sample;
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
  readonly receivedAtMs: number;
  readonly leadMs: number;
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
