/** Decides which operations an overloaded client gives up unsent, and what their callers are told (protocol rule 65). */
import { KvError } from '@kv/errors';

import {
  congestedMs,
  firstReadGain,
  lateAnswerMs,
  lateUnderLoadMs,
  overloadedRetryMs,
  reserveLatencies,
  reserveLatencyMsMax,
  reserveShare,
  reserveShareMax,
  sheddingLatencyMsMin,
  stallMsMax,
  updateWindowFirst,
} from '../limits.js';
import type { Operation } from '../operations/base-operation.js';
import type { Stall } from './schedule.js';

export class Overload {
  #seenAtMs = -Infinity;
  #shedAtMs = -Infinity;
  /** The longest recent stall of this process's event loop, and when the latest one ended. */
  #stallMs = 0;
  #stalledAtMs = -Infinity;

  answered(operation: Operation, nowMs: number): void {
    const isFirstRead = operation.bounds.stage === 'first' && !operation.isWrite;
    operation.window?.answered(operation, isFirstRead ? firstReadGain : 1, nowMs);
    if (operation.hasWaited && operation.sentAtMs - operation.beganAtMs > lateAnswerMs)
      this.#seenAtMs = nowMs;
  }

  /** Notes a failed attempt, and returns whether it has failed only because its node is busy. */
  failed(operation: Operation, error: KvError, nowMs: number): boolean {
    if (operation.place !== undefined || !isOfLoad(operation, error, nowMs)) return false;
    operation.window?.refused(operation, nowMs);
    this.#seenAtMs = nowMs;
    return true;
  }

  /** Returns whether a node has lately refused an operation for load, or there was another sign of it. */
  wasSeenLately(nowMs: number): boolean {
    return nowMs - this.#seenAtMs < congestedMs;
  }

  /** Returns a remark for the message of a failure that load may have caused, or an empty string. */
  remark(nowMs: number): string {
    return this.wasSeenLately(nowMs) ? '; the cluster is overloaded' : '';
  }

  /** Returns whether the operation has so little time left that it might end `unknown` if it were sent. */
  sheds(operation: Operation, nowMs: number): boolean {
    if (!operation.isUnderLoad) return false;
    const { bounds, window, endsAtMs } = operation;
    const isShedding = nowMs - this.#shedAtMs < congestedMs;
    const latencyMs = Math.max(window!.slowestMs(nowMs), isShedding ? sheddingLatencyMsMin : 0);
    const usualMs = reserveLatencies * Math.min(latencyMs, reserveLatencyMsMax);
    // Giving up a commit would waste its transaction's reads, so its overtime counts towards the reserve.
    const neededMs = usualMs - (bounds.stage === 'later' ? operation.overtimeMs : 0);
    const reserveMs = Math.max(usualMs / 2, Math.min(neededMs, bounds.timeoutMs * reserveShareMax));
    if (endsAtMs - nowMs >= Math.max(bounds.timeoutMs * reserveShare, reserveMs)) return false;
    // Only a long wait renews this state. Otherwise operations with short time-outs could keep it up for ever.
    if (nowMs - operation.beganAtMs > reserveLatencyMsMax) this.#shedAtMs = nowMs;
    return true;
  }

  /** Notes a stall of the event loop. No refusal can be read meanwhile, so a long one with many operations counts as a sign of load itself. */
  stalled({ stallMs, operations }: Stall, nowMs: number): void {
    if (stallMs > lateUnderLoadMs && (operations > updateWindowFirst || this.wasSeenLately(nowMs - stallMs)))
      this.#seenAtMs = nowMs;
    const isInSeries = nowMs - stallMs - this.#stalledAtMs < congestedMs;
    this.#stallMs = Math.min(stallMsMax, Math.max(stallMs, isInSeries ? this.#stallMs : 0));
    this.#stalledAtMs = nowMs;
  }

  /**
   * Returns how much longer a write should wait for its answer although its deadline has passed. That is its overtime, and twice a stall
   * of this process's event loop, which can hold up both the request and the answer.
   */
  graceMs(operation: Operation, nowMs: number): number {
    const { state, isWrite, sentAtMs, endsAtMs } = operation;
    if (nowMs < endsAtMs || state !== 'sent' || !isWrite) return 0;
    // The load may be over by now, but the node still goes by the time that it was told.
    const wasGivenOvertime = sentAtMs + operation.timeoutMs > endsAtMs + 1;
    if (operation.isUnsent || !(operation.isUnderLoad || wasGivenOvertime)) return 0;
    const stallMs = this.#stalledAtMs < sentAtMs ? 0 : this.#stallMs;
    return Math.max(0, endsAtMs + operation.overtimeMs + 2 * stallMs - nowMs);
  }

  /** Returns the failure to report. One that counts replicas, or leaves the outcome open, says more than that there is overload. */
  explain({ failure, outcome, isShed }: Operation, nowMs: number): KvError | undefined {
    if (outcome === 'unknown' || failure?.required !== undefined) return failure;
    const isTimedOut = failure === undefined || failure.code === 'timeout';
    return isShed || (isTimedOut && this.wasSeenLately(nowMs)) ? overloaded : failure;
  }
}

function isOfLoad(operation: Operation, error: KvError, nowMs: number): boolean {
  const { code, outcome, required, retryAfterMs } = error;
  // A node that has too many connections names no `retryAfterMs`.
  if (code === 'overloaded') return retryAfterMs !== undefined;
  if (code !== 'timeout' || outcome !== 'not-applied' || required !== undefined) return false;
  // The write has waited until its timestamp bound had passed. An update may have waited for its key.
  const isLate = operation.window !== undefined && nowMs - operation.sentAtMs > lateAnswerMs;
  return operation.isUnderLoad || (isLate && !operation.isUpdate);
}

const overloaded = new KvError(
  'overloaded',
  'the cluster is overloaded, so the operation could not be done in time; send fewer at once, or raise timeoutMs',
  { retryAfterMs: overloadedRetryMs },
);
