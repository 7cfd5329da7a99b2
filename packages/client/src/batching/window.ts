/**
 * Limits the operations that this client has in flight at one node, like TCP's congestion window (protocol rule 65). The excess waits here
 * in order. It costs the cluster nothing meanwhile, and its outcome stays certain.
 *
 * A full window doubles with each round trip until the node refuses work. It then shrinks, and grows only slowly for a while. If the node
 * refuses even a single operation, as it does when very many clients share it, the window leaves pauses between operations.
 */
import {
  congestedMs,
  fewOperations,
  lateAnswerMs,
  overloadedRetryMs,
  refusedPauseMsMax,
  starvingFailures,
  windowCut,
  windowDoublingMs,
  windowMax,
} from '../limits.js';
import type { SystemPorts } from '../ports.js';
import { type Placed, WaitingLine } from './waiting-line.js';

export interface Windowed extends Placed {
  /** How many small operations this one counts as. */
  readonly weight: number;
  readonly failures: number;
  /** When the attempt was sent, by the monotonic clock. */
  readonly sentAtMs: number;
  /** Called when an operation that has waited may be sent. It leaves at once if it has too little time left. */
  released(nowMs: number): void;
}

export interface WindowOptions {
  readonly firstSize: number;
  /** Whether a late answer shrinks the window too. That suits operations which all take about equally long. */
  readonly judgesLatency: boolean;
}

export class Window {
  readonly #options: WindowOptions;
  readonly #ports: SystemPorts;
  readonly #line = new WaitingLine<Windowed>();
  #size: number;
  #inFlight = 0;
  #shrunkAtMs = -Infinity;
  #heardAtMs = -Infinity;
  #fastestMs = Infinity;
  #slowestMs = 0;
  #pauseMs = 0;
  #isReleaseDue = false;
  #cancelPause: (() => void) | undefined;

  constructor(options: WindowOptions, ports: SystemPorts) {
    this.#options = options;
    this.#ports = ports;
    this.#size = options.firstSize;
  }

  /** The number of operations that wait. */
  get waiting(): number {
    return this.#line.length;
  }

  /** Returns the longest latency of the last seconds. It fades with time. */
  slowestMs(nowMs: number): number {
    return this.#slowestMs * Math.max(0, 1 - (nowMs - this.#heardAtMs) / congestedMs);
  }

  /**
   * Returns whether the operation may be sent at once. Call `leave` when its attempt has ended.
   *
   * @param goesAhead Whether it has had its turn in the line already.
   */
  enter(operation: Windowed, goesAhead: boolean, nowMs: number): boolean {
    // A window of one could keep a much refused operation behind a few slow ones until its deadline, although this client causes no burst.
    const isStarving =
      operation.failures >= starvingFailures && this.waiting + this.#inFlight < fewOperations;
    if (!isStarving && (this.waiting > 0 || this.#inFlight >= this.#size)) {
      this.#line.add(operation, goesAhead);
      return false;
    }
    // What the node could do some time ago says nothing about the next burst.
    if (nowMs - this.#heardAtMs > congestedMs) {
      this.#size = this.#options.firstSize;
      this.#pauseMs = 0;
    }
    this.#inFlight += operation.weight;
    return true;
  }

  leave(operation: Windowed): void {
    if (operation.place === undefined) this.#inFlight -= operation.weight;
    else this.#line.remove(operation);
    if (this.waiting === 0) this.#endPause();
    else if (!this.#isReleaseDue && this.#cancelPause === undefined) this.#releaseLater();
  }

  /** Notes a successful attempt, before it leaves. It widens a full window by `share` of the usual amount. */
  answered(operation: Windowed, share: number, nowMs: number): void {
    const { firstSize, judgesLatency } = this.#options;
    const tookMs = this.#measure(operation, nowMs);
    this.#fastestMs = Math.min(tookMs, this.#fastestMs);
    this.#pauseMs = this.#pauseMs > overloadedRetryMs ? this.#pauseMs / 2 : 0;
    // A node may be slow for reasons other than load, so lateness alone never closes the window much below its first size.
    if (judgesLatency && tookMs > this.#fastestMs + lateAnswerMs && this.#size > firstSize)
      this.#shrink(operation, nowMs);
    else if (this.waiting > 0 || this.#size < firstSize) {
      const gain = nowMs - this.#shrunkAtMs < congestedMs ? Math.min(1, tookMs / windowDoublingMs) : 1;
      this.#size = Math.min(windowMax, this.#size + operation.weight * gain * share);
    }
  }

  /** Notes an attempt that the node has not run because of its load, before it leaves. */
  refused(operation: Windowed, nowMs: number): void {
    this.#measure(operation, nowMs);
    if (this.#size <= operation.weight && operation.sentAtMs >= this.#shrunkAtMs)
      this.#pauseMs = Math.min(refusedPauseMsMax, Math.max(overloadedRetryMs, 2 * this.#pauseMs));
    this.#size = Math.max(1, this.#size - operation.weight / 2);
    this.#shrink(operation, nowMs);
  }

  #measure({ sentAtMs }: Windowed, nowMs: number): number {
    this.#slowestMs = Math.max(nowMs - sentAtMs, this.slowestMs(nowMs));
    this.#heardAtMs = nowMs;
    return nowMs - sentAtMs;
  }

  /** Operations that were in flight together meet the same queue, so they cut the window only once. */
  #shrink({ sentAtMs }: Windowed, nowMs: number): void {
    if (sentAtMs < this.#shrunkAtMs) return;
    this.#shrunkAtMs = nowMs;
    this.#size = Math.max(1, Math.min(this.#size, 2 * this.#inFlight) * windowCut);
  }

  #releaseLater(): void {
    const { timers, random } = this.#ports;
    if (this.#pauseMs > 0) {
      this.#cancelPause = timers.after(this.#pauseMs * (0.5 + random.float() / 2), this.#release);
      return;
    }
    // The answers of one message arrive together, and the operations that take their places should share a message again.
    this.#isReleaseDue = true;
    void Promise.resolve().then(this.#release);
  }

  #endPause(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
  }

  readonly #release = (): void => {
    const nowMs = this.#ports.clock.monotonicMs();
    this.#endPause();
    this.#isReleaseDue = true;
    while (this.waiting > 0 && this.#inFlight < this.#size) {
      const operation = this.#line.takeFirst();
      this.#inFlight += operation.weight;
      operation.released(nowMs);
    }
    this.#isReleaseDue = false;
  };
}
