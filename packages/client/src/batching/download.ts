/**
 * Follows the answers that arrive in parts on one node's stream of batches (protocol rule 79). It tells a
 * slow line from a silent node, so that a value is not fetched twice. All times are by the monotonic clock.
 */
import type { RoundTrip } from '../health/round-trip.js';
import { contactTimeoutMs } from '../limits/health.js';
import { twoOwnersTimeoutMs } from '../limits/routing.js';
import { awaitedMessageValues, copiedBytesPerMs, heldUpMs } from '../limits/slow-lines.js';

/** The rate of a message is judged after this many pauses, because TCP begins slowly. */
const slowStartPauses = 4;

export class Download {
  readonly #member: { readonly roundTrip: RoundTrip };
  #messageBytes = 0;
  #arrivedBytes = 0;
  #beganAtMs = -Infinity;
  #grewAtMs = -Infinity;
  #longAtMs = -Infinity;
  /** The longest recent gap between two parts of a message. */
  #gapMs = 0;

  constructor(member: { readonly roundTrip: RoundTrip }) {
    this.#member = member;
  }

  grew(messageBytes: number, arrivedBytes: number, nowMs: number): void {
    const gapMs = nowMs - this.#grewAtMs;
    if (gapMs > contactTimeoutMs) this.#gapMs = 0;
    if (messageBytes !== this.#messageBytes || arrivedBytes < this.#arrivedBytes) this.#beganAtMs = nowMs;
    else if (gapMs <= contactTimeoutMs) this.#gapMs = Math.max(gapMs, this.#gapMs * (31 / 32));
    this.#messageBytes = messageBytes;
    this.#arrivedBytes = arrivedBytes;
    this.#grewAtMs = nowMs;
    if (this.isLong) this.#longAtMs = nowMs;
  }

  isMoving(nowMs: number): boolean {
    return nowMs < this.#movesUntilMs;
  }

  wasLongLately(nowMs: number): boolean {
    return nowMs - this.#longAtMs < contactTimeoutMs;
  }

  /** Whether the latest message has taken so long that it holds up others. */
  get isLong(): boolean {
    return this.#grewAtMs - this.#beganAtMs >= heldUpMs;
  }

  /**
   * Returns until when a get should wait for the next part, or 0 if it should ask another node.
   *
   * @param valueBytes The size of the value, if it is known. A small value is fetched again rather than
   * waited for behind a large one.
   */
  awaitedUntilMs(valueBytes: number | undefined, endsAtMs: number, nowMs: number): number {
    if (this.#messageBytes > awaitedMessageValues * (valueBytes ?? Infinity)) return 0;
    const ageMs = nowMs - this.#beganAtMs;
    const restMs = (ageMs * (this.#messageBytes - this.#arrivedBytes)) / this.#arrivedBytes;
    const slowStartMs = Math.min(slowStartPauses * this.#pauseMs, (endsAtMs - this.#beganAtMs) / 4);
    if (ageMs > slowStartMs && nowMs + restMs > endsAtMs) return 0;
    // A node that freezes in the middle of the message has to leave time for another one.
    return Math.min(this.#movesUntilMs, (this.#grewAtMs + endsAtMs) / 2);
  }

  /** The next message may follow a complete one without a break, and show only with its first part. */
  get #movesUntilMs(): number {
    const isComplete = this.#arrivedBytes === this.#messageBytes;
    const tookMs = isComplete && this.#messageBytes > 0 ? this.#grewAtMs - this.#beganAtMs : Infinity;
    return this.#grewAtMs + Math.min(this.#pauseMs, tookMs);
  }

  /** A longer pause between two parts counts as silence. */
  get #pauseMs(): number {
    const waitMs = twoOwnersTimeoutMs + this.#member.roundTrip.allowanceMs;
    return waitMs + this.#messageBytes / copiedBytesPerMs + 2 * this.#gapMs;
  }
}
