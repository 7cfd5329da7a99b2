import { physicalMs, plusMs, type Timestamp } from '@kv/hlc';

import { lateAnswerMs } from '../../limits/load.js';

/** Estimates one node's wall clock from the times that the node reports. All times in milliseconds are by the monotonic clock. */
export class NodeClock {
  #toldTime = 0 as Timestamp;
  #toldAtMs = 0;
  /** The node's clock is at most this far ahead of the monotonic clock. */
  #offsetMsMax = Infinity;

  get isKnown(): boolean {
    return this.#toldTime > 0;
  }

  /** The estimate is never ahead of the node. */
  timeAt(nowMs: number): Timestamp {
    return plusMs(this.#toldTime, Math.max(0, Math.floor(nowMs - this.#toldAtMs)));
  }

  /** Returns the latest time that the node's clock can show now, in Unix milliseconds. It is Infinity while that is not known. */
  latestMsAt(nowMs: number): number {
    return Math.floor(nowMs + this.#offsetMsMax);
  }

  /**
   * Returns whether the time is taken. A late answer never sets the estimate back. It may have waited in the socket while this process was
   * busy, and the next bounds would have passed before they are sent.
   */
  observe(time: Timestamp, nowMs: number, askedAtMs: number): boolean {
    if (askedAtMs < nowMs) this.#narrowOffset(physicalMs(time), nowMs, askedAtMs);
    if (nowMs - askedAtMs > lateAnswerMs && time < this.timeAt(nowMs)) return false;
    this.#toldTime = time;
    this.#toldAtMs = nowMs;
    return true;
  }

  /** The node has read its clock between the question and the answer. A time beyond the old bound shows that a clock has moved. */
  #narrowOffset(toldMs: number, nowMs: number, askedAtMs: number): void {
    const offsetMsMax = toldMs + 1 - askedAtMs;
    if (offsetMsMax < this.#offsetMsMax || toldMs - nowMs > this.#offsetMsMax)
      this.#offsetMsMax = offsetMsMax;
  }
}
