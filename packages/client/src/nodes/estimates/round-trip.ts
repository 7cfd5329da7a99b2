import { agreesWithShortest, Distance, nearerByMs } from '@kv/streams';

import {
  crowdedRestMs,
  heardMsMax,
  remeasureMsFirst,
  remeasureMsMax,
  slowCallsInARow,
} from '../../limits/health.js';

/**
 * Estimates the network's round trip to one node, and decides when to measure it again. The answer to an operation also takes the time of
 * other nodes and of disks. So it can only lower the estimate, or give a reason for a check, which alone can raise it.
 */
export class RoundTrip {
  readonly #distance = new Distance();
  readonly #latestCallsMs: number[] = [];
  /** Whether the latest call suggests that the link has become longer. */
  #seemsLonger = false;
  /** The fastest answer to an operation in the period that ends at `#periodEndsAtMs`. */
  #fastestAnswerMs = Infinity;
  #periodEndsAtMs = -Infinity;
  #pauseMs = remeasureMsFirst;
  #remeasureAtMs = -Infinity;
  #restsUntilMs = -Infinity;

  /** It is undefined while it is not known. One fast answer shows that a node is near, but slow ones have to agree. */
  get ms(): number | undefined {
    return this.#distance.isKnown ? this.#distance.roundTripMs : undefined;
  }

  /** Whether the latest call suggests a distance that further ones have yet to confirm. */
  get awaitsConfirmation(): boolean {
    if (this.#seemsLonger) return agreesWithShortest(Math.max(...this.#latestCallsMs), this.recentMs);
    return this.ms === undefined && agreesWithShortest(this.latestMs, this.#distance.estimateMs);
  }

  /** The fastest of the latest few calls. It is far above `ms` while the node or its link is slow. */
  get recentMs(): number {
    return this.#latestCallsMs.length === 0 ? 0 : Math.min(...this.#latestCallsMs);
  }

  get latestMs(): number {
    return this.#latestCallsMs.at(-1) ?? Infinity;
  }

  /** What a time-out for one answer of this node grows by. It allows for jitter and TCP's slow start, and is 0 on a local network. */
  get allowanceMs(): number {
    return this.#isFar ? Math.ceil(2 * this.#distance.estimateMs) : 0;
  }

  /** Notes the answer to an operation. One that confirms the estimate counts too, so that a few slow calls cannot raise it. */
  observe(answerMs: number): void {
    if (answerMs < this.#fastestAnswerMs) this.#fastestAnswerMs = answerMs;
    const confirms = this.#seemsLonger && !this.#isLonger(answerMs);
    if (!confirms && answerMs >= this.#distance.estimateMs) return;
    this.#distance.observe(Math.min(answerMs, this.#distance.estimateMs));
    this.#seemsLonger = false;
  }

  /** Notes a call that needs no other node, unlike an operation. */
  observeCall(callMs: number, { isBusy = false } = {}): void {
    this.#distance.observe(callMs, { isBusy });
    if (this.#latestCallsMs.push(callMs) > slowCallsInARow) this.#latestCallsMs.shift();
    const seemsLonger = !isBusy && this.#isLonger(callMs);
    if (seemsLonger && !this.#seemsLonger) {
      this.#pauseMs = remeasureMsFirst;
      this.#remeasureAtMs = -Infinity;
    }
    this.#seemsLonger = seemsLonger;
  }

  /** Puts measurements off. A crowd of clients that each measure a busy node would keep it busy, and so keep measuring. */
  rest(nowMs: number): void {
    this.#restsUntilMs = nowMs + crowdedRestMs;
  }

  /** Returns whether to measure the node now. One that seems far may only have been busy, so it is measured after growing pauses. */
  takeMeasurement(nowMs: number): boolean {
    if (nowMs < this.#restsUntilMs) return false;
    if (!this.#isFar && !this.#seemsLonger) return this.#endsLatePeriod(nowMs);
    if (nowMs < this.#remeasureAtMs) return false;
    this.#remeasureAtMs = nowMs + this.#pauseMs;
    const isInDoubt = this.ms === undefined || this.#seemsLonger;
    this.#pauseMs = Math.min(remeasureMsMax, (isInDoubt ? 1.2 : 2) * this.#pauseMs);
    return true;
  }

  /** Begins a new period if that is due, and then returns whether all answers of the last one were late. */
  #endsLatePeriod(nowMs: number): boolean {
    if (nowMs < this.#periodEndsAtMs) return false;
    const fastestMs = this.#fastestAnswerMs;
    this.#fastestAnswerMs = Infinity;
    this.#periodEndsAtMs = nowMs + heardMsMax;
    return fastestMs < Infinity && this.#isLonger(fastestMs);
  }

  /** The jitter of a long link is no reason to measure it more often. */
  #isLonger(sampleMs: number): boolean {
    return sampleMs >= 1.25 * (this.ms ?? Infinity) + nearerByMs;
  }

  get #isFar(): boolean {
    const { estimateMs } = this.#distance;
    return estimateMs >= nearerByMs && estimateMs < Infinity;
  }
}
