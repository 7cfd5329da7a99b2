import { slowKeptMs, stalledMsMax, stalledShareMax, timestampWindowMs } from '../limits.js';

export interface Stall {
  readonly stalledMs: number;
  /** The round trip to the node that has answered meanwhile. */
  readonly detourMs: number;
}

/** A leaky bucket of the time for which a node has stalled. All times are by the monotonic clock. */
export class StallHistory {
  #stalledMs = 0;
  #notedAtMs = -Infinity;
  #slowUntilMs = -Infinity;

  /** One stall cannot fill the bucket, however long it is. The more a detour would cost, the faster the bucket leaks. */
  add({ stalledMs, detourMs }: Stall, nowMs: number): void {
    const toleratedShare = stalledShareMax + detourMs / timestampWindowMs;
    const keptMs = Math.max(0, this.#stalledMs - (nowMs - this.#notedAtMs) * toleratedShare);
    this.#stalledMs = Math.min(stalledMsMax, keptMs + Math.min(stalledMs, 0.75 * stalledMsMax));
    this.#notedAtMs = nowMs;
    if (this.#stalledMs === stalledMsMax) this.#slowUntilMs = nowMs + slowKeptMs;
  }

  isSlowAt(nowMs: number): boolean {
    return nowMs < this.#slowUntilMs;
  }
}
