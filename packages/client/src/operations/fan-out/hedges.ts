/**
 * Decides when a read is hedged, that is, sent to a second owner too. That happens once it is slower than nearly all recent
 * reads. So a node that pauses, or a lost packet, costs a moment and not the whole time limit. Writes are not hedged.
 *
 * A budget keeps hedges too few to burden the nodes. No read is hedged before there is a latency to compare with.
 */
import { hedgeBurstMax, hedgeDelayMsMin, hedgeSamplesMin, hedgeShareMax } from '../../limits/retries.js';
import { heavyBytesMin, largeTransferMs } from '../../limits/slow-lines.js';

export class Hedges {
  readonly #isOn: boolean;
  #answers = 0;
  #budget = 0;
  #largeAtMs = -Infinity;
  /** An estimate of the 95th percentile of latency. A slower read raises it 19 times as much as a faster one lowers it. */
  #slowMs = hedgeDelayMsMin;

  constructor({ isOn }: { readonly isOn: boolean }) {
    this.#isOn = isOn;
  }

  /** Returns the delay after which a read may be hedged. */
  delayMs(): number {
    return this.#isOn && this.#answers >= hedgeSamplesMin ? this.#slowMs * hedgeMargin : Infinity;
  }

  noteValue(valueBytes: number, nowMs: number): void {
    if (valueBytes >= heavyBytesMin) this.#largeAtMs = nowMs;
  }

  /** Returns whether a value was read lately whose mere size would make a read seem slow. */
  expectsLargeValues(nowMs: number): boolean {
    return nowMs - this.#largeAtMs < largeTransferMs;
  }

  /** Takes one hedge from the budget. Returns `false` if none is left. */
  take(): boolean {
    if (this.#budget < 1) return false;
    this.#budget -= 1;
    return true;
  }

  /** Updates the estimate and the budget with the latency of an answered read. */
  record(latencyMs: number): void {
    this.#answers += 1;
    this.#budget = Math.min(hedgeBurstMax, this.#budget + hedgeShareMax);
    const step = latencyMs > this.#slowMs ? 1 - hedgeShareMax : -hedgeShareMax;
    // The estimate moves ever more slowly. The reads of a batch take equally long, and one fast batch must not make the next seem
    // slow.
    const inertia = Math.min(inertiaMax, 10 + this.#answers / 10);
    this.#slowMs = Math.max(hedgeDelayMsMin, this.#slowMs * (1 + step / inertia));
  }
}

/** A read that is only slightly late, like the end of a large batch, is answered before a hedge would be. */
const hedgeMargin = 1.1;

/** The delay doubles within some 350 slow reads. */
const inertiaMax = 500;
