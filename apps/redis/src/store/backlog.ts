import { answerWithinMs, backlogMin, backlogMsMax, crowdedBacklogShare } from '../limits.js';
import type { Clock } from '../ports.js';
import type { Job } from './job.js';

/**
 * Measures the work that the connections of one user have handed to their common client. That client serves them in order, so a few long
 * pipelines could use up the time of everybody's commands. While the backlog is full, pipelines therefore wait in their sockets.
 */
export class Backlog {
  readonly #clock: Clock;
  /** The shortest time that a batch has taken, by its work. */
  readonly #fastestMs = new Map<number, number>();
  #work = 0;
  #limit = backlogMin;
  #fullAtMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isFull(): boolean {
    return this.#work >= this.#limit;
  }

  /** Pipelines alone do not fill the backlog this far, but commands with many keys do. */
  get isCrowded(): boolean {
    return this.#work >= this.#limit * crowdedBacklogShare;
  }

  /** Counts a batch by its first job and its keys, roughly as the nodes do. Returns the function to call when the batch has ended. */
  add({ step }: Job, keyCount: number): () => void {
    const work = keyCount > 1 ? 15 * keyCount : step.hint.kind === 'reads' ? 1 : 4;
    const beganAtMs = this.#clock.monotonicMs();
    if (beganAtMs - this.#fullAtMs > answerWithinMs) this.#limit = backlogMin;
    this.#work += work;
    const isInUse = this.#work > this.#limit / 2;
    if (isInUse) this.#fullAtMs = beganAtMs;
    return () => {
      this.#work -= work;
      const tookMs = this.#clock.monotonicMs() - beganAtMs;
      const fastestMs = Math.min(tookMs, this.#fastestMs.get(work) ?? Infinity);
      if (fastestMs === tookMs) this.#fastestMs.set(work, tookMs);
      if (!isInUse) return;
      const isLate = tookMs > 2 * fastestMs + backlogMsMax;
      this.#limit = Math.max(backlogMin, this.#limit + (isLate ? -work : work / 4));
    };
  }
}
