/**
 * Limits the cost that this client has in flight at one node, like TCP's congestion window (protocol rule *Window*). The excess waits here
 * in order. It costs the cluster nothing meanwhile, and its outcome stays certain.
 *
 * A full window doubles with each round trip until the node refuses work or answers late. It then shrinks, and grows only slowly for a
 * while. If the node refuses even a single operation, as it does when very many clients share it, the window leaves pauses.
 * A line that is too slow for the bounds of the writes in flight narrows the window below its first size.
 */
import { timestampWindowMs } from '../../limits.js';
import { slowBytesPerMs, slowCostPerMs } from '../../limits/health.js';
import {
  congestedMs,
  crowdedRefusalCut,
  lateAnswerMs,
  overloadedRetryMs,
  refusalCut,
  refusedBytesPerMs,
  refusedPauseMsMax,
  requestBytesWeight,
  windowBytesMax,
  windowCut,
  windowFirst,
  windowMax,
} from '../../limits/load.js';
import { narrowGrowthMs, narrowKeptMs } from '../../limits/slow-lines.js';
import type { SystemPorts } from '../../ports.js';
import { type Placed, WaitingQueue } from './waiting-queue.js';

export interface Windowed extends Placed {
  readonly bytes: number;
  readonly isWrite?: boolean;
  /** The cost and the bytes that the window counts for the attempt. Both are 0 unless it is in flight and has not been overtaken. */
  countedCost: number;
  countedBytes: number;
  /** When the attempt was sent, by the monotonic clock. */
  readonly sentAtMs: number;
  /** The size of the values in its answer. */
  readonly answerBytes: number;
  /** The share of its cost that its answer shows room for. The default is 1. */
  readonly gain?: number;
  /** Returns the cost of the operation if its request and its answer together have this size. */
  costWith(bytes: number): number;
  /** Called when an operation that has waited may be sent. It leaves at once if it has too little time left. */
  released(nowMs: number): void;
}

export class Window {
  readonly #ports: SystemPorts;
  readonly #queue = new WaitingQueue<Windowed>();
  /**
   * The overtaken attempts that are still in flight, and how much each has widened the window. They take no
   * room in it.
   */
  readonly #overtaken = new Map<Windowed, { readonly cost: number; readonly growth: number }>();
  #size = windowFirst;
  #cost = 0;
  #bytes = 0;
  /** A request does not show how large its answer will be, so it is expected to be like the last ones. */
  #answerBytes = 0;
  /** The cost by which recent answers exceed refusals, up to one window. */
  #answeredCost = 0;
  #shrunkAtMs = -Infinity;
  #narrowedAtMs = -Infinity;
  /** The latency that a narrow window aims at. It is 0 while the window is not narrow. */
  #targetMs = 0;
  #heardAtMs = -Infinity;
  /** It begins at the longest round trip that the store supports, because the first answers may all be late. */
  #fastestMs = timestampWindowMs;
  #fastestWriteMs: number | undefined = undefined;
  #slowestMs = 0;
  #pauseMs = 0;
  #opensAtMs = -Infinity;
  #isReleaseDue = false;
  #cancelPause: (() => void) | undefined;

  constructor(ports: SystemPorts) {
    this.#ports = ports;
  }

  /** The number of operations that wait. */
  get waiting(): number {
    return this.#queue.length;
  }

  /** The bytes of the requests in flight, and of their expected answers. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether a slow line keeps the window below its first size. */
  get isNarrow(): boolean {
    return this.#targetMs > 0;
  }

  get isOverfull(): boolean {
    return this.isNarrow && this.#cost > 1.5 * this.#size;
  }

  /** Returns how long a slow machine may need for the operations in flight. */
  get workMs(): number {
    return this.#cost / slowCostPerMs + this.#bytes / slowBytesPerMs;
  }

  /** Returns the longest latency of the last seconds. It fades with time. */
  slowestMs(nowMs: number): number {
    return this.#slowestMs * Math.max(0, 1 - (nowMs - this.#heardAtMs) / congestedMs);
  }

  /** The latency of the fastest write, or 0 before the first. Unlike that of a read, it includes the disks. */
  get fastestWriteMs(): number {
    return this.#fastestWriteMs ?? 0;
  }

  /** @param farthestMs An answer may need this round trip, although the fastest one, such as a read at ONE, needed none. */
  isLate({ sentAtMs }: Pick<Windowed, 'sentAtMs'>, nowMs: number, farthestMs = 0): boolean {
    return nowMs - sentAtMs > Math.max(this.#fastestMs, farthestMs) + lateAnswerMs;
  }

  /**
   * Returns whether the operation may be sent at once. Call `leave` when its attempt has ended.
   *
   * @param goesAhead Whether it has had its turn in the queue already.
   */
  enter(operation: Windowed, goesAhead: boolean, nowMs: number): boolean {
    if (this.waiting > 0 || !this.#hasRoom() || nowMs < this.#opensAtMs) {
      this.#queue.add(operation, goesAhead);
      if (this.#hasRoom()) this.#releaseSoon();
      return false;
    }
    // What the node could do some time ago says nothing about the next burst.
    if (this.#cost === 0 && nowMs - this.#heardAtMs > (this.isNarrow ? narrowKeptMs : congestedMs)) {
      this.#size = windowFirst;
      this.#pauseMs = this.#targetMs = 0;
    }
    this.#count(operation);
    return true;
  }

  leave(operation: Windowed): void {
    if (operation.place !== undefined) this.#queue.remove(operation);
    if (this.#overtaken.size > 0) this.#overtaken.delete(operation);
    this.#cost -= operation.countedCost;
    this.#bytes -= operation.countedBytes;
    operation.countedCost = operation.countedBytes = 0;
    if (this.waiting === 0) this.#endPause();
    else this.#releaseSoon();
  }

  /** Notes a successful attempt, before it leaves. */
  answered(operation: Windowed, nowMs: number): void {
    this.#measure(operation, nowMs);
    this.#fastestMs = Math.min(nowMs - operation.sentAtMs, this.#fastestMs);
    if (operation.isWrite === true)
      this.#fastestWriteMs = Math.min(nowMs - operation.sentAtMs, this.#fastestWriteMs ?? timestampWindowMs);
    this.#answerBytes += (operation.answerBytes - this.#answerBytes) >> 2;
    this.#answeredCost = Math.min(this.#size, this.#answeredCost + provenCost(operation));
    this.#pauseMs = this.#pauseMs >> 1;
    this.#grow(operation, nowMs);
  }

  /** Stops counting an attempt that the node has neither refused nor answered, although it has answered a later call. */
  overtaken(operation: Windowed, nowMs: number): void {
    if (this.#overtaken.has(operation)) return;
    const cost = operation.countedCost;
    const sizeBefore = this.#size;
    this.#grow(operation, nowMs);
    this.leave(operation);
    this.#overtaken.set(operation, { cost, growth: this.#size - sizeBefore });
  }

  /** Notes a late attempt, before it leaves. A node may be slow for other reasons than load, so the window keeps its first size. */
  delayed(operation: Windowed, nowMs: number): void {
    this.#shrink(operation, Math.min(this.#size, windowFirst), nowMs);
  }

  /**
   * Notes an attempt that has travelled too long for its bound, before it leaves. The window shrinks to what
   * the line carries in `targetMs`.
   */
  narrow({ sentAtMs }: Windowed, targetMs: number, nowMs: number): void {
    this.#heardAtMs = nowMs;
    if (sentAtMs < this.#narrowedAtMs) return;
    this.#narrowedAtMs = nowMs;
    this.#size = Math.max(1, Math.min(this.#size, (this.#cost * targetMs) / (nowMs - sentAtMs)));
    this.#targetMs = this.#size < windowFirst ? targetMs : 0;
  }

  /** Notes an attempt that the node has not run because of its load, before it leaves. */
  refused(operation: Windowed, nowMs: number): void {
    this.#measure(operation, nowMs);
    if (this.#size <= operation.countedCost && operation.sentAtMs >= this.#shrunkAtMs) {
      this.#pauseMs = Math.min(refusedPauseMsMax, Math.max(overloadedRetryMs, 2 * this.#pauseMs));
      const pauseMs = Math.min(congestedMs, this.#pauseMs + operation.bytes / refusedBytesPerMs);
      this.#opensAtMs = nowMs + pauseMs * (0.5 + this.#ports.random.float() / 2);
    }
    // An overtaken read that is refused was load after all, so the window takes back its growth. For writes
    // that would slow down a lone client.
    const overtaken = operation.isWrite === true ? undefined : this.#overtaken.get(operation);
    const { cost, growth } = overtaken ?? { cost: operation.countedCost, growth: 0 };
    // A window whose operations are mostly answered is only a little too large, and the usual cut is enough.
    this.#answeredCost = Math.max(0, this.#answeredCost - cost);
    const cut = this.#size <= windowFirst ? crowdedRefusalCut : refusalCut;
    if (this.#answeredCost === 0) this.#size = Math.max(1, this.#size - cut * cost - growth);
    this.#shrink(operation, 1, nowMs);
  }

  #hasRoom(): boolean {
    return this.#cost < this.#size && this.#bytes < windowBytesMax;
  }

  #count(operation: Windowed): void {
    operation.countedBytes = operation.bytes + this.#answerBytes;
    const weightedBytes = requestBytesWeight * operation.bytes + this.#answerBytes;
    // A single heavy operation leaves room for others.
    operation.countedCost = Math.min(operation.costWith(weightedBytes), windowFirst / 2);
    this.#cost += operation.countedCost;
    this.#bytes += operation.countedBytes;
  }

  #measure({ sentAtMs }: Windowed, nowMs: number): void {
    this.#slowestMs = Math.max(nowMs - sentAtMs, this.slowestMs(nowMs));
    this.#heardAtMs = nowMs;
  }

  #grow(operation: Windowed, nowMs: number): void {
    if (this.waiting === 0 && this.#size >= windowFirst) return;
    const gain = Math.min(1, this.#gain(nowMs - operation.sentAtMs, nowMs));
    const cost = this.isNarrow ? Math.min(this.#size, provenCost(operation)) : provenCost(operation);
    this.#size = Math.min(windowMax, this.#size + cost * gain);
    if (this.#size >= windowFirst) this.#targetMs = 0;
  }

  /** Returns the share by which the window grows in a round trip with this latency. */
  #gain(latencyMs: number, nowMs: number): number {
    if (this.isNarrow) return Math.max(this.#targetMs / latencyMs - 1, latencyMs / narrowGrowthMs);
    return nowMs - this.#shrunkAtMs < congestedMs ? latencyMs / congestedMs : 1;
  }

  /** Operations that were in flight together meet the same queue, so they cut the window only once. */
  #shrink({ sentAtMs }: Windowed, sizeMin: number, nowMs: number): void {
    if (sentAtMs < this.#shrunkAtMs) return;
    this.#shrunkAtMs = nowMs;
    // Overtaken attempts count here. Otherwise one refusal among them would close a window that only seems unused.
    let costInFlight = this.#cost;
    for (const { cost } of this.#overtaken.values()) costInFlight += cost;
    this.#size = Math.max(sizeMin, Math.min(this.#size, 2 * costInFlight) * windowCut);
  }

  #releaseSoon(): void {
    if (this.#isReleaseDue || this.#cancelPause !== undefined) return;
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
    const pauseMs = this.#opensAtMs - nowMs;
    if (pauseMs > 0 && this.waiting > 0) this.#cancelPause = this.#ports.timers.after(pauseMs, this.#release);
    while (pauseMs <= 0 && this.waiting > 0 && this.#hasRoom()) {
      const operation = this.#queue.takeFirst();
      this.#count(operation);
      operation.released(nowMs);
    }
    this.#isReleaseDue = false;
  };
}

function provenCost({ countedCost, gain = 1 }: Windowed): number {
  return countedCost * gain;
}
