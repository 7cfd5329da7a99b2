import { loopDelayMsTarget, workGrowthMax, workLimitIntervalMs, workLimitMin } from '../limits.js';

export interface LoadSample {
  readonly nowMs: number;
  readonly loopDelayMs: number;
  /** The most cost that was in flight since the last sample, or `Infinity` if operations are waiting. */
  readonly demand: number;
}

/** After this time without a sample, the limit and the delay are out of date. */
export const quietMs = 10 * workLimitIntervalMs;

/** A node is slow if so little work delays its own event loop by so much. A fast node needs several times that work (rule *Slow nodes*). */
const slowLimitMax = 4 * workLimitMin;
const slowLoopDelayMsMin = 10;

/** The limit of a slow node grows by this factor at most, because its loop also idles while it waits for equally slow peers. */
const slowGrowthMax = 1.1;

/**
 * Computes the work limit from the delay of the event loops (rule *Work limit*). More work would finish no sooner:
 * each of its messages would only wait longer, until timestamp bounds pass and probes time out.
 * Distance and slow disks delay no loop, so the limit then grows until the CPU is in use.
 */
export class LimitController {
  limit: number;
  readonly limitMin: number;
  /** Nothing holds the limit down but a home that does not answer. That is no load, because the home may be frozen. */
  isAwaitingHome = false;
  #adjustedAtMs = -Infinity;
  #delayMs = 0;
  #seemedSlowAtMs = -Infinity;
  #slowAtMs = -Infinity;
  /** The longest delay that was heard of since the last adjustment. */
  #heardDelayMs: number | undefined = undefined;
  /** When an update last went to another member, unless an answer has come since. */
  #forwardedAtMs = -Infinity;

  constructor(limitMin: number) {
    this.limit = this.limitMin = limitMin;
  }

  delayMsAt(nowMs: number): number {
    return nowMs - this.#adjustedAtMs <= quietMs ? this.#delayMs : 0;
  }

  isSlowAt(nowMs: number): boolean {
    return nowMs - this.#slowAtMs <= quietMs;
  }

  isDue(nowMs: number): boolean {
    return nowMs - this.#adjustedAtMs >= workLimitIntervalMs;
  }

  /** Notes the delay in the event loop of a member that runs updates for this node, or in the queue of a contended key. */
  heard(delayMs: number): void {
    this.#forwardedAtMs = -Infinity;
    this.#heardDelayMs = Math.max(this.#heardDelayMs ?? 0, delayMs);
  }

  forwarding(nowMs: number): void {
    this.#forwardedAtMs = nowMs;
  }

  adjust({ nowMs, loopDelayMs, demand }: LoadSample): void {
    const passedMs = nowMs - this.#adjustedAtMs;
    // A delay fades gradually. Otherwise the limit would grow in each pause between the rounds of one oversized batch.
    const fadedMs = this.#delayMs / 2 ** (passedMs / workLimitIntervalMs);
    // Until an answer tells the delay of a key's home, an idle loop here is no reason to send it more.
    const homeDelayMs = this.#heardDelayMs ?? (nowMs - this.#forwardedAtMs < quietMs ? loopDelayMsTarget : 0);
    this.#delayMs = Math.max(loopDelayMs, homeDelayMs, fadedMs);
    this.isAwaitingHome = this.#heardDelayMs === undefined && homeDelayMs > Math.max(loopDelayMs, fadedMs);
    if (loopDelayMs >= slowLoopDelayMsMin && this.limit <= slowLimitMax) {
      // A single delay may be a pause of the process.
      if (nowMs - this.#seemedSlowAtMs <= quietMs) this.#slowAtMs = nowMs;
      this.#seemedSlowAtMs = nowMs;
    }
    const usedGrowthMax = this.isSlowAt(nowMs) ? slowGrowthMax : workGrowthMax;
    // A limit that was not used lately says nothing about what the node can do.
    const growthMax = this.limit < 2 * demand ? usedGrowthMax : 0.9;
    const factor = Math.max(1 / 2, Math.min(growthMax, loopDelayMsTarget / this.#delayMs));
    this.limit =
      passedMs > quietMs ? this.limitMin * workGrowthMax : Math.max(this.limitMin, this.limit * factor);
    this.#adjustedAtMs = nowMs;
    this.#heardDelayMs = undefined;
  }
}
