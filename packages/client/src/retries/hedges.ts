/**
 * When a read is sent to another owner as well, and the first answer counts: once it takes longer than nearly all of late. So a
 * node that pauses, or a lost packet, costs a moment and not a deadline. Writes are not hedged.
 *
 * So few are hedged that the nodes do not feel it, and none before there is a latency to compare with.
 */
import { hedgeBurstMax, hedgeDelayMsMin, hedgeSamplesMin, hedgeShareMax } from '../limits.js';

export class Hedges {
  readonly #isOn: boolean;
  #answers = 0;
  #budget = 0;
  /** One read in twenty takes longer: it rises with each of those by nineteen times as much as it falls with each other one. */
  #slowMs = hedgeDelayMsMin;

  constructor({ isOn }: { readonly isOn: boolean }) {
    this.#isOn = isOn;
  }

  /** A read leaves. @returns after how long another owner may be asked */
  delayMs(): number {
    this.#budget = Math.min(hedgeBurstMax, this.#budget + hedgeShareMax);
    return this.#isOn && this.#answers >= hedgeSamplesMin ? this.#slowMs * hedgeMargin : Infinity;
  }

  /** Whether one more may be hedged now. */
  take(): boolean {
    if (this.#budget < 1) return false;
    this.#budget -= 1;
    return true;
  }

  /** A read was answered. */
  record(latencyMs: number): void {
    this.#answers += 1;
    const step = latencyMs > this.#slowMs ? 1 - hedgeShareMax : -hedgeShareMax;
    // Ever more slowly: the reads of one batch take equally long, and one fast batch must not make the next seem slow.
    const inertia = Math.min(inertiaMax, 10 + this.#answers / 10);
    this.#slowMs = Math.max(hedgeDelayMsMin, this.#slowMs * (1 + step / inertia));
  }
}

/** What is hardly later than the others, as the end of a large batch is, comes before another node's answer. */
const hedgeMargin = 1.1;

/** The delay doubles within some 350 slow reads. */
const inertiaMax = 500;
