/**
 * Tells the causes of slowness apart:
 * load on the cluster, a stall of this process's event loop, and everything else (protocol rule *Window*).
 * Only load makes the client give up operations unsent.
 */
import { type ErrorReason, KvError } from '@kv/errors';

import { timestampWindowMs } from '../../limits.js';
import { contactTimeoutMs } from '../../limits/health.js';
import {
  congestedMs,
  lateAnswerMs,
  overloadedRetryMs,
  reserveLatencies,
  reserveShare,
  steadyReserveLatencies,
} from '../../limits/load.js';
import { stallGraceMsMax } from '../../limits/retries.js';
import { lateRequestBytesMin, narrowKeptMs } from '../../limits/slow-lines.js';
import type { Window, Windowed } from '../../nodes/batching/window.js';
import type { ClientState } from '../../nodes/estimates/client-state.js';
import type { Transfer } from '../../nodes/estimates/line.js';
import type { Contact } from '../../nodes/health/member.js';
import type { OperationTraits } from './operation-traits.js';
import type { LoopDelays } from './schedule.js';
import type { State } from './transitions.js';

/** What `Overload` needs to know about an operation and its current attempt. */
interface Attempt extends OperationTraits, Omit<Windowed, 'gain' | 'isWrite'> {
  readonly state: State;
  readonly contact: Contact | undefined;
  readonly window: Window | undefined;
  readonly hasWaited: boolean;
  readonly isUnderLoad: boolean;
  readonly calledAtMs: number;
  readonly loopDelayBeforeMs: number;
  readonly failure: KvError | undefined;
}

export class Overload {
  readonly #loopDelays: LoopDelays;
  readonly #client: ClientState;
  /** When the cluster last gave a sign of load: a refusal, a late answer while other operations waited for the window, or a time-out behind large values. */
  #seenAtMs = -Infinity;
  readonly #narrowed = new Set<Window>();
  #narrowedAtMs = -Infinity;

  constructor(loopDelays: LoopDelays, client: ClientState) {
    this.#loopDelays = loopDelays;
    this.#client = client;
  }

  answered(operation: Attempt, nowMs: number): void {
    if (this.isLineSlow && nowMs - this.#narrowedAtMs > narrowKeptMs) this.#narrowed.clear();
    // The length of a pause is no latency that later operations have to allow for.
    if (this.#client.pausedAtMs > operation.sentAtMs) return;
    this.#judgeLatency(operation, nowMs);
    operation.window?.answered(operation, nowMs);
  }

  /** Notes a failed attempt, and returns whether it has failed only because its node is busy. */
  failed(operation: Attempt, error: KvError, nowMs: number): boolean {
    const { code, required, retryAfterMs } = error;
    const { contact } = operation;
    const hasWaitedInVain = code === 'timeout' || (code === 'overloaded' && required !== undefined);
    // Only a status check can tell whether a node has failed if its answers wait behind large values.
    const isHeldUp = hasWaitedInVain && contact?.member.line.carriesLargeValues(nowMs) === true;
    if (
      isHeldUp &&
      required === undefined &&
      contact.queue.load > 1 &&
      nowMs - contact.member.heardAtMs < contactTimeoutMs
    )
      this.#seenAtMs = nowMs;
    if (operation.place !== undefined) return isHeldUp;
    // A node that has too many connections names no `retryAfterMs`. Nor does one whose replicas have no room for a large value yet.
    const isCrowdedOut = operation.hasLargeValue && required !== undefined;
    if (code === 'overloaded' && (retryAfterMs !== undefined || isCrowdedOut)) {
      operation.window?.refused(operation, nowMs);
      this.#seenAtMs = this.#client.refusedAtMs = nowMs;
      return true;
    }
    if (!hasMissedItsBound(error)) return isHeldUp;
    const isLineSlow = this.showsSlowLine(operation, error, nowMs);
    if (isLineSlow && fillsLine(operation, nowMs)) this.#narrow(operation, nowMs);
    this.#judgeLatency(operation, nowMs);
    return isHeldUp || isLineSlow || operation.isUnderLoad || operation.hasLargeValue;
  }

  /** Notes a write with a ticket that was stored, although it would have missed a bound. */
  arrivedLate(operation: Attempt, nowMs: number): void {
    if (fillsLine(operation, nowMs) && this.#isDelayedByLine(operation, nowMs))
      this.#narrow(operation, nowMs);
  }

  /** Returns whether a node has answered that the attempt came too late, and only the line explains that. */
  showsSlowLine(operation: Attempt, error: KvError, nowMs: number): boolean {
    const isRefused = operation.state === 'at-coordinator' && hasMissedItsBound(error);
    return isRefused && this.#isDelayedByLine(operation, nowMs);
  }

  /** Returns whether neither load, a pause nor this process explains that the attempt has arrived late. */
  #isDelayedByLine(operation: Attempt, nowMs: number): boolean {
    const { bytes, sentAtMs } = operation;
    if (bytes < lateRequestBytesMin && !fillsLine(operation, nowMs)) return false;
    if (nowMs - sentAtMs < timestampWindowMs || this.clearsLine(operation, nowMs)) return false;
    return this.loopDelayMs(operation, nowMs) < (nowMs - operation.calledAtMs) / 2;
  }

  /**
   * Whether a single write takes more than a narrow window allows. If all nodes share the line, bulk calls
   * have to send one at a time.
   */
  get isLineFull(): boolean {
    for (const window of this.#narrowed) {
      if (window.isOverfull) return true;
      if (!window.isNarrow) this.#narrowed.delete(window);
    }
    return false;
  }

  /** Whether a slow line has lately narrowed a window. */
  get isLineSlow(): boolean {
    return this.#narrowed.size > 0;
  }

  /** Returns whether the cluster has given a sign of load since shortly before this time. */
  wasSeenLately(atMs: number): boolean {
    return atMs - this.#seenAtMs < congestedMs;
  }

  /** Returns whether a node has lately said that very many clients are checking it. Their load may be the reason, before any other sign. */
  isCrowded(nowMs: number): boolean {
    return nowMs - this.#client.crowdedAtMs < congestedMs;
  }

  /** Returns whether a recent refusal or a pause of the cluster shows that no line delays this attempt. */
  clearsLine({ sentAtMs }: Pick<Attempt, 'sentAtMs'>, nowMs: number): boolean {
    return nowMs - this.#client.refusedAtMs < congestedMs || this.#client.pausedAtMs > sentAtMs;
  }

  /** Returns a remark for the message of a failure that load may have caused, or an empty string. */
  remark(atMs: number): string {
    return this.wasSeenLately(atMs) ? '; the cluster is overloaded' : '';
  }

  /** Returns whether load has left the operation so little time that it might end `unknown` if it were sent. */
  sheds(operation: Attempt, nowMs: number): boolean {
    const { bounds, window, endsAtMs, isUnderLoad, hasWaited } = operation;
    if (!isUnderLoad && !hasWaited) return false;
    const leftMs = endsAtMs - nowMs;
    if (isUnderLoad && leftMs < bounds.timeoutMs * reserveShare) return true;
    if (!operation.isWrite && bounds.stage === undefined) return false;
    const slowestMs = window!.slowestMs(nowMs);
    // An update goes to a node without recent answers when its busy home is passed over. That node has to forward it, so it takes long.
    const isDetour = slowestMs === 0 && isUnderLoad && operation.isUpdate;
    // A plain write that has waited only for its key meets a slow node, but no growing queue. Updates of a key cannot be merged so well.
    const isSteady = !isUnderLoad && window!.waiting === 0 && !operation.isUpdate;
    const latencies = isSteady ? steadyReserveLatencies : reserveLatencies;
    const neededMs = Math.min(isDetour ? Infinity : latencies * slowestMs, bounds.timeoutMs / 2);
    return leftMs + this.graceMs(operation, nowMs) < neededMs;
  }

  /** Returns how long an attempt in flight may outlast the deadline: for the stalls of this process, and for its overtime under load. */
  graceMs(operation: Attempt, nowMs: number): number {
    const { isWrite, isUnderLoad, bounds } = operation;
    const overtimeMs = isWrite && isUnderLoad ? (bounds.overtimeMs ?? 0) : 0;
    return overtimeMs + Math.min(stallGraceMsMax, this.loopDelayMs(operation, nowMs));
  }

  /** Returns how long this process's event loop has stood still since the operation began. */
  loopDelayMs({ loopDelayBeforeMs }: Attempt, nowMs: number): number {
    return this.#loopDelays.delayedMs(nowMs) - loopDelayBeforeMs;
  }

  /** Returns the failure to report, and a remark that names the causes of a time-out. */
  explain(
    operation: Attempt,
    isShed: boolean,
    nowMs: number,
  ): { failure: KvError | undefined; remark: string; reason?: ErrorReason } {
    const { outcome, calledAtMs, bounds, failure = operation.turn?.queue.failure } = operation;
    const loopDelayMs = this.loopDelayMs(operation, nowMs);
    const ofStall =
      loopDelayMs > bounds.timeoutMs * reserveShare
        ? `; the event loop of this process was blocked for at least ${loopDelayMs} ms`
        : '';
    const ofLoad = this.remark(calledAtMs);
    const code = failure?.code ?? 'timeout';
    // A failure that counts replicas, or leaves the outcome open, says more than that there is overload.
    const saysMore = outcome === 'unknown' || failure?.required !== undefined;
    const isOfLoad = ofLoad === '' ? isShed && ofStall === '' : isShed || code === 'timeout';
    if (isOfLoad && !saysMore) return { failure: overloaded, remark: ofStall };
    if (code !== 'timeout' && code !== 'unavailable') return { failure, remark: '' };
    if (ofLoad === '') return { failure, remark: ofStall };
    return { failure, remark: ofLoad + ofStall, reason: 'cluster-overloaded' };
  }

  /** A lone write gains nothing by a narrow window, and would hold up small operations. */
  #narrow(operation: Attempt, nowMs: number): void {
    const { window, contact, countedBytes, isBulk } = operation;
    if (window === undefined || (!isBulk && window.waiting === 0 && window.bytes < 1.5 * countedBytes))
      return;
    window.narrow(operation, contact!.member.roundTrip.allowanceMs / 2 + lateAnswerMs, nowMs);
    this.#narrowed.add(window);
    this.#narrowedAtMs = nowMs;
  }

  /** An update may have waited for its key, and any answer may have waited for this process. Neither says anything about load. */
  #judgeLatency(operation: Attempt, nowMs: number): void {
    const { window } = operation;
    if (window === undefined || window.waiting === 0) return;
    const usualMs = Math.max(this.#client.farthestMs, operation.isWrite ? window.fastestWriteMs : 0);
    if (!window.isLate(operation, nowMs, usualMs)) return;
    if (operation.isUpdate || this.#loopDelays.wasDelayedSince(operation.sentAtMs, nowMs)) return;
    window.delayed(operation, nowMs);
    this.#seenAtMs = nowMs;
  }
}

/** Returns the facts by which the line to its node judges the current attempt. */
export function transferOf({ bytes, sentAtMs, isWrite, kind, bounds, state, window }: Attempt): Transfer {
  return {
    bytes: window?.bytes ?? bytes,
    sentAtMs,
    isWrite,
    isTicket: kind === 'ticket',
    isPaced: bounds.stage !== undefined,
    isWaiting: state === 'waiting',
    isWindowNarrow: window?.isNarrow === true,
  };
}

export function fillsLine(operation: Attempt, nowMs: number): boolean {
  return operation.contact!.member.line.isFilledBy(transferOf(operation), nowMs);
}

function hasMissedItsBound({ code, outcome, required }: KvError): boolean {
  return code === 'timeout' && outcome === 'not-applied' && required === undefined;
}

const overloaded = new KvError(
  'overloaded',
  'the cluster is overloaded, so the operation could not be done in time; send fewer at once, or raise timeoutMs',
  { retryAfterMs: overloadedRetryMs },
);
