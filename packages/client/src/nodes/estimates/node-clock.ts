import { plusMs, type Timestamp } from '@kv/hlc';

import { lateAnswerMs } from '../../limits/load.js';

/** Estimates one node's wall clock from the times that the node reports. All times in milliseconds are by the monotonic clock. */
export class NodeClock {
  #toldTime = 0 as Timestamp;
  #toldAtMs = 0;

  get isKnown(): boolean {
    return this.#toldTime > 0;
  }

  /** The estimate is never ahead of the node. */
  timeAt(nowMs: number): Timestamp {
    return plusMs(this.#toldTime, Math.max(0, Math.floor(nowMs - this.#toldAtMs)));
  }

  /**
   * Returns whether the time is taken. A late answer never sets the estimate back. It may have waited in the socket while this process was
   * busy, and the next bounds would have passed before they are sent.
   */
  observe(time: Timestamp, nowMs: number, askedAtMs: number): boolean {
    if (nowMs - askedAtMs > lateAnswerMs && time < this.timeAt(nowMs)) return false;
    this.#toldTime = time;
    this.#toldAtMs = nowMs;
    return true;
  }
}
