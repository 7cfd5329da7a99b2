import { timestampWindowMs } from '../../limits.js';
import { slowKeptMsFirst, slowKeptMsMax, stalledMsMax, stalledShareMax } from '../../limits/health.js';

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
  #keptMs = 0;
  #areRepeated = false;

  /** Holds from the stall that fills the bucket until a `review` finds its time over. */
  get areRepeated(): boolean {
    return this.#areRepeated;
  }

  /** One stall cannot fill the bucket, however long it is. The more a detour would cost, the faster the bucket leaks. */
  add({ stalledMs, detourMs }: Stall, nowMs: number): void {
    // This skips a stall that was noted already, or that began while the node was passed over.
    if (nowMs - stalledMs < this.#notedAtMs) return;
    const toleratedShare = stalledShareMax + detourMs / timestampWindowMs;
    const keptMs = Math.max(0, this.#stalledMs - (nowMs - this.#notedAtMs) * toleratedShare);
    this.#stalledMs = Math.min(stalledMsMax, keptMs + Math.min(stalledMs, 0.75 * stalledMsMax));
    this.#notedAtMs = nowMs;
    if (this.#stalledMs === stalledMsMax) this.#passOver(slowKeptMsMax, nowMs);
  }

  wasSlowLately(nowMs: number): boolean {
    return nowMs - this.#slowUntilMs < slowKeptMsMax;
  }

  /** The time doubles with each relapse, so that a node whose link has recovered soon gets work again. */
  passOverLink(nowMs: number): void {
    if (nowMs >= this.#slowUntilMs) this.#passOver(Math.min(2 * this.#keptMs, slowKeptMsMax), nowMs);
  }

  #passOver(afterRelapseMs: number, nowMs: number): void {
    this.#keptMs = this.wasSlowLately(nowMs) ? afterRelapseMs : slowKeptMsFirst;
    this.#slowUntilMs = nowMs + this.#keptMs;
    this.#areRepeated = true;
    // The bucket does not leak while nobody looks at the node.
    this.#notedAtMs = this.#slowUntilMs;
  }

  review(nowMs: number): void {
    this.#areRepeated = nowMs < this.#slowUntilMs;
  }
}
