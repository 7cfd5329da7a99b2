/**
 * Lets one call of `transaction` or `update` win against writers that never lose, such as puts and increments. It decides which attempts
 * of the call run under a hold (protocol rule *Holds for commits*).
 */
import { holdMs } from '../limits.js';
import type { StepBounds } from '../updates/time-budget.js';
import type { KeyName } from './commit.js';
import type { CommitHolds, Hold } from './commit-holds.js';

/** A call holds a key after each so many conflicts on it. */
const lossesPerHold = 8;

/** The attempts that share one hold. The writes that are in flight when it begins can still spoil the first ones. */
const heldAttemptsMax = 3;

/** A call takes no hold while each of this many last runs of its function has taken longer than a hold lasts. */
const judgedRuns = 3;

/** Runs a request within the time of the call. */
type CallStep = <Answer>(send: (bounds: StepBounds) => Promise<Answer>) => Promise<Answer>;

export class Contender {
  readonly #holds: CommitHolds;
  readonly #step: CallStep;
  readonly #runsMs: number[] = [];
  /** The conflicts that each key had when it was last held. */
  #lossesAtHold: Map<KeyName, number> | undefined;
  #holdLengthMs: Promise<number | undefined> | undefined;
  #held: { readonly name: KeyName; readonly hold: Hold; attempts: number } | undefined;

  constructor(holds: CommitHolds, step: CallStep) {
    this.#holds = holds;
    this.#step = step;
  }

  get heldKey(): KeyName | undefined {
    return this.#held?.name;
  }

  /** Whether a further attempt would run under the present hold. */
  get hasHeldAttemptsLeft(): boolean {
    return this.#held !== undefined && this.#held.attempts < heldAttemptsMax;
  }

  /** Notes how long the function has run, with its reads. */
  noteRun(tookMs: number): void {
    this.#runsMs.push(tookMs);
    if (this.#runsMs.length > judgedRuns) this.#runsMs.shift();
  }

  /**
   * Keeps, ends or takes a hold for the next attempt. Returns whether one has just begun, so that the key has to be read again.
   *
   * @param losses how many of the call's conflicts on this key count towards a hold
   */
  async prepareRetry(name: KeyName, losses: number): Promise<boolean> {
    if (this.hasHeldAttemptsLeft) {
      this.#held!.attempts += 1;
      this.#held!.hold.holdOwnWrites();
      return false;
    }
    this.release();
    // The question goes out several attempts before a hold is due, so that its answer delays none.
    const isTooSlow = this.#outlastsHold(name);
    const isDue = losses - (this.#lossesAtHold?.get(name) ?? 0) >= lossesPerHold;
    if (!isDue || (await isTooSlow)) return false;
    (this.#lossesAtHold ??= new Map()).set(name, losses);
    const hold = await this.#step((bounds) => this.#holds.take(name, bounds));
    this.#held = { name, hold, attempts: 1 };
    hold.holdOwnWrites();
    return true;
  }

  /** Ends the hold, if there is one. */
  release(): void {
    this.#held?.hold.release();
    this.#held = undefined;
  }

  /** Such a hold would only delay the other writers. It lasts for `holdMs` on a local network, and longer between regions. Never rejects. */
  async #outlastsHold(name: KeyName): Promise<boolean> {
    const shortestMs = Math.min(...this.#runsMs);
    if (this.#runsMs.length < judgedRuns || shortestMs <= holdMs) return false;
    try {
      this.#holdLengthMs ??= this.#step((bounds) => this.#holds.lengthMs(name, bounds));
      return shortestMs > ((await this.#holdLengthMs) ?? Infinity);
    } catch {
      // The next attempt meets the same trouble, and reports it.
      this.#holdLengthMs = undefined;
      return false;
    }
  }
}
