/**
 * Keeps background work from building a queue on a long link, in which clients' requests would wait.
 *
 * All repairs, rebuilds, transfers and exports of a node share one congestion window for each far member. It bounds the bytes in flight,
 * grows while answers come in time, and is halved once they have all been late for a round trip. One piece may always be in flight.
 *
 * An answer is late if it takes clearly longer than the base time. Any faster answer lowers that time, but only pieces that left alone
 * can raise it. So the window never takes its own queue for distance, and yet it recovers beside a slow disk or on a longer link.
 *
 * The window also allows for jitter. As in TCP, that is a multiple of the answers' deviation from their smoothed time.
 */
import type { DelayTimers } from '@kv/arguments';
import { KvError } from '@kv/errors';

import {
  jitterDeviations,
  lateAnswerShare,
  linkSilentMs,
  linkWindowGrowthShare,
  linkWindowKeptMs,
  linkWindowStartBytesPerSecond,
  loneAnswersKept,
  longLinkBytesPerSecond,
  pieceOverheadBytes,
} from '../limits.js';
import type { Clock } from '../ports.js';

export interface LinkWindowsPorts {
  readonly clock: Clock;
  readonly timers: DelayTimers;
  /** Returns the round trip of probes to a far member. It is 0 for a near one. */
  readonly farRoundTripMs: (member: number) => number;
}

/** One request of background work, and its answer. */
export interface LinkCall<Result> {
  readonly send: () => Promise<Result>;
  readonly expectedBytes: () => number;
  /** Returns the bytes that were moved. It returns undefined without a proper answer, whose time then says nothing about the link. */
  readonly movedBytes: (result: Result) => number | undefined;
  /** Whether the call may be rejected unsent when the member is silent, because its work will be tried again. */
  readonly isDroppable?: boolean;
}

export class LinkWindows {
  readonly #ports: LinkWindowsPorts;
  readonly #windows = new Map<number, LinkWindow>();

  constructor(ports: LinkWindowsPorts) {
    this.#ports = ports;
  }

  /** Sends the call when the member's window has room. A call to a near member is sent at once. */
  run<Result>(member: number, call: LinkCall<Result>): Promise<Result> {
    const roundTripMs = this.#ports.farRoundTripMs(member);
    if (roundTripMs === 0) return call.send();
    let window = this.#windows.get(member);
    if (window === undefined || window.isOutdated) {
      window = new LinkWindow(roundTripMs, this.#ports);
      this.#windows.set(member, window);
    }
    return window.run(call);
  }
}

interface WaitingCall {
  readonly expectedBytes: () => number;
  readonly start: (flight: Flight) => void;
  readonly drop: ((error: KvError) => void) | undefined;
}

interface Flight {
  readonly bytes: number;
  readonly leftAtMs: number;
  readonly leftAlone: boolean;
}

class LinkWindow {
  readonly #ports: LinkWindowsPorts;
  readonly #jitter = new Jitter();
  #waiting: WaitingCall[] = [];
  #bytesMax: number;
  #bytesInFlight = 0;
  #callsInFlight = 0;
  #baseMs: number;
  #loneAnswersMs: readonly number[] = [];
  #lateSinceMs: number | undefined;
  #shrunkAtMs: number | undefined;
  #answeredAtMs = -Infinity;
  #usedAtMs = Infinity;
  #freeAtMs = -Infinity;
  #cancelTimer: (() => void) | undefined;

  constructor(roundTripMs: number, ports: LinkWindowsPorts) {
    this.#ports = ports;
    this.#baseMs = roundTripMs;
    this.#bytesMax = (linkWindowStartBytesPerSecond * roundTripMs) / 1_000;
  }

  get isOutdated(): boolean {
    return this.#callsInFlight === 0 && this.#ports.clock.monotonicMs() - this.#usedAtMs > linkWindowKeptMs;
  }

  async run<Result>({
    send,
    expectedBytes,
    movedBytes,
    isDroppable = false,
  }: LinkCall<Result>): Promise<Result> {
    const flight = await new Promise<Flight>((start, reject) => {
      this.#waiting.push({ expectedBytes, start, drop: isDroppable ? reject : undefined });
      this.#startWaiting();
    });
    try {
      const result = await send();
      const bytes = movedBytes(result);
      if (bytes !== undefined) this.#adapt(flight, bytes + pieceOverheadBytes);
      return result;
    } finally {
      this.#dropWaitingIfSilent(flight);
      this.#callsInFlight -= 1;
      this.#bytesInFlight -= flight.bytes;
      this.#usedAtMs = this.#ports.clock.monotonicMs();
      this.#startWaiting();
    }
  }

  /** The calls are spread over the round trip, because a whole window that left at once would be a queue itself. */
  #startWaiting(): void {
    const { clock, timers } = this.#ports;
    this.#cancelTimer?.();
    while (this.#waiting.length > 0) {
      const bytes = this.#waiting[0]!.expectedBytes();
      const nowMs = clock.monotonicMs();
      const isAlone = this.#callsInFlight === 0;
      if (isAlone) this.#freeAtMs = nowMs;
      else if (this.#bytesInFlight + bytes > this.#bytesMax) return;
      // A timer cannot wait for less than a millisecond.
      if (this.#freeAtMs - nowMs > 1) {
        this.#cancelTimer = timers.after(this.#freeAtMs - nowMs, () => this.#startWaiting());
        return;
      }
      this.#freeAtMs = Math.max(nowMs, this.#freeAtMs) + (this.#baseMs * bytes) / this.#bytesMax;
      this.#callsInFlight += 1;
      this.#bytesInFlight += bytes;
      this.#waiting.shift()!.start({ bytes, leftAtMs: nowMs, leftAlone: isAlone });
    }
  }

  /** Calls to a silent member would time out one window at a time, and meanwhile hold up the work with other members. */
  #dropWaitingIfSilent({ leftAtMs }: Flight): void {
    const silentMs = this.#ports.clock.monotonicMs() - Math.max(leftAtMs, this.#answeredAtMs);
    if (silentMs < linkSilentMs) return;
    const error = new KvError('unavailable', 'the member does not answer');
    for (const { drop } of this.#waiting) drop?.(error);
    this.#waiting = this.#waiting.filter(({ drop }) => drop === undefined);
  }

  #adapt({ leftAtMs, leftAlone }: Flight, bytes: number): void {
    const nowMs = this.#ports.clock.monotonicMs();
    this.#answeredAtMs = nowMs;
    const tookMs = nowMs - leftAtMs;
    if (leftAlone) this.#loneAnswersMs = [...this.#loneAnswersMs, tookMs].slice(-loneAnswersKept);
    const baseMs = leftAlone ? Math.min(...this.#loneAnswersMs) : Math.min(this.#baseMs, tookMs);
    // The link has become longer, so the window has shrunk for no queue, and may double again.
    if (baseMs > this.#baseMs * (1 + lateAnswerShare)) this.#shrunkAtMs = undefined;
    this.#baseMs = baseMs;
    // A call that left before the window shrank still shows the old queue.
    if (leftAtMs < (this.#shrunkAtMs ?? -Infinity)) return;
    this.#jitter.observe(tookMs);
    const carryingMs = (bytes * 1_000) / longLinkBytesPerSecond;
    if (tookMs <= this.#baseMs * (1 + lateAnswerShare) + carryingMs + this.#jitter.allowanceMs) {
      this.#lateSinceMs = undefined;
      this.#grow(bytes);
      return;
    }
    this.#lateSinceMs ??= nowMs;
    if (nowMs - this.#lateSinceMs < this.#baseMs) return;
    this.#bytesMax = Math.max(this.#bytesMax / 2, pieceOverheadBytes);
    this.#shrunkAtMs = nowMs;
    this.#jitter.expectFasterAnswers();
    this.#lateSinceMs = undefined;
  }

  /** The window doubles in each round trip until it first shrinks. One that is half empty has not been tested, and stays as it is. */
  #grow(bytes: number): void {
    if (this.#bytesInFlight < this.#bytesMax / 2) return;
    this.#bytesMax += this.#shrunkAtMs === undefined ? bytes : bytes * linkWindowGrowthShare;
  }
}

/**
 * Estimates how much the times of answers vary by chance. Jitter makes answers both faster and slower than the smoothed time, whereas a
 * growing queue only makes them slower. So only the faster ones count, and they count twice. Otherwise a queue would excuse itself.
 */
class Jitter {
  #smoothedMs: number | undefined;
  #deviationMs = 0;

  get allowanceMs(): number {
    return jitterDeviations * this.#deviationMs;
  }

  observe(tookMs: number): void {
    this.#smoothedMs ??= tookMs;
    const deviationMs = 2 * Math.max(0, this.#smoothedMs - tookMs);
    this.#deviationMs += (deviationMs - this.#deviationMs) / 16;
    this.#smoothedMs += (tookMs - this.#smoothedMs) / 8;
  }

  /** A queue that drains after the window has shrunk is no jitter. */
  expectFasterAnswers(): void {
    this.#smoothedMs = undefined;
  }
}
