/**
 * Decides what follows a failed attempt. A failure that another node or a later moment may mend is retried
 * until the deadline, with growing pauses.
 */
import { untraced } from '@kv/arguments';
import { factsOf, KvError } from '@kv/errors';

import { contactTimeoutMs } from '../../limits/health.js';
import { overloadedRetryMs, refusedPauseMsMax } from '../../limits/load.js';
import { backoffMsMax } from '../../limits/retries.js';
import { heavyBytesMin } from '../../limits/slow-lines.js';
import { attemptsMax, failedAt } from '../../nodes/health/failure.js';
import type { Contact } from '../../nodes/health/member.js';
import type { AttemptState } from './attempt-state.js';
import { jitteredBackoffMs } from './backoff.js';
import type { State } from './transitions.js';

/** The facts about a failed attempt. They are taken before it ends, since that resets some of them. */
export interface FailedAttempt {
  readonly contact: Contact | undefined;
  readonly kind: AttemptState['kind'];
  readonly error: KvError;
  /** The error with the endpoint in its message. */
  readonly failure: KvError;
  /** How many attempts may fail with this error. */
  readonly failuresMax: number;
  /** The attempt has failed only because its node is busy. */
  readonly isBusy: boolean;
  /**
   * The node has just found the key's owner silent, and will pass it over. Another node may not know that
   * yet, and would wait for the owner again. A node that says so twice in a row may be at fault itself.
   */
  readonly isOwnersFault: boolean;
  readonly hasWaited: boolean;
  readonly wasFence: boolean;
}

/** Collects the facts about an attempt that is about to fail, and tells `Overload` of the failure. */
export function examineFailure(operation: AttemptState, error: KvError, nowMs: number): FailedAttempt {
  const { contact, kind, hasWaited, doubt, ports } = operation;
  const isBusy = ports.overload.failed(operation, error, nowMs);
  const failure = contact === undefined ? error : failedAt(contact, error);
  const failuresMax = attemptsMax(failure);
  const isOwnersFault = error.reason === 'owner-silent' && operation.failure?.reason !== 'owner-silent';
  const wasFence = doubt !== undefined;
  return { contact, kind, error, failure, failuresMax, isBusy, isOwnersFault, hasWaited, wasFence };
}

/**
 * Returns the error that the caller should get, of the earlier one and that of this attempt. An answer that
 * counts replicas says more than a refused connection. A refusal must not hide an earlier attempt that a
 * replica has stored.
 */
export function mostInformative(
  earlier: KvError | undefined,
  { failure: later, failuresMax, wasFence }: FailedAttempt,
): KvError | undefined {
  if (wasFence) return earlier;
  if (failuresMax < Infinity || earlier?.required === undefined) return later;
  const hidesEffect = earlier.outcome === 'unknown' && later.outcome === 'not-applied';
  return later.required === undefined || hidesEffect ? earlier : later;
}

/**
 * Checks or blames the node of a failed attempt, and marks the ring as outdated if the failure suggests that.
 */
export function judgeNode(operation: AttemptState, attempt: FailedAttempt, nowMs: number): void {
  const { endpoints, router, checks } = operation.ports;
  const { contact, error, failuresMax, isBusy, isOwnersFault } = attempt;
  const { code } = attempt.failure;
  if (contact !== undefined) {
    // A check tells more than such a timeout. It also corrects the estimate of the node's time, by which a
    // bound may have passed.
    if (code === 'timeout' && (isBusy || contact.member.line.isAvoided || wasRushed(operation, nowMs)))
      void checks.check(contact, { probe: !isBusy });
    else if (failuresMax > 1 && !isBusy && !isOwnersFault) endpoints.blame(contact, error);
    if (!isBusy && (code === 'unavailable' || (code === 'timeout' && error.required !== undefined)))
      contact.member.quorumMonitor.suspect(operation, nowMs);
  }
  if (code === 'unavailable' || code === 'wrong-epoch') router.doubt();
}

/**
 * Returns whether the only attempt has used up a timeout that even a healthy node may miss. The next node
 * would be cold, and miss it too.
 */
function wasRushed(operation: AttemptState, nowMs: number): boolean {
  const { beganAtMs, sentAtMs, bounds, latency } = operation;
  if (bounds.timeoutMs >= contactTimeoutMs || nowMs - sentAtMs <= bounds.timeoutMs / 2) return false;
  return !latency.isKnown || !operation.hasTimeForTwoAttempts(beganAtMs, latency.shortMs);
}

export function mayRetry(operation: AttemptState, { failuresMax }: FailedAttempt, nowMs: number): boolean {
  const { isRetried, needs, failures, beganAtMs, endsAtMs, ports } = operation;
  const isInOutage = needs !== 'patience' && ports.endpoints.outage.covers(beganAtMs);
  return isRetried && !isInOutage && failures < failuresMax && nowMs < endsAtMs;
}

/**
 * Returns the pause before the next attempt. It respects the node's `retryAfterMs` unless another node may do
 * better.
 */
export function retryPauseMs({ failures, doubt, ports }: AttemptState, attempt: FailedAttempt): number {
  const { endpoints, random, router } = ports;
  const { code, retryAfterMs } = attempt.failure;
  // Updates that failed together are fenced together. So they share a ballot and a trace.
  if (doubt !== undefined && !attempt.wasFence) return 0;
  // Such a failure only stands for the check that a get has skipped, which would have cost no pause either.
  if (code === 'unavailable' && failures === 1 && attempt.contact?.member.isCheckOwed === true) return 0;
  // A full window holds its operations back already, so their pauses need not grow.
  if (attempt.isBusy && attempt.hasWaited) return retryAfterMs ?? overloadedRetryMs;
  // A node that is overloaded speaks for its cluster; one that cannot serve yet speaks for itself.
  if (code === 'overloaded')
    return Math.max(retryAfterMs ?? 0, jitteredBackoffMs(failures + 1, { maxMs: refusedPauseMsMax, random }));
  const pauseMs = jitteredBackoffMs(failures - 1, { maxMs: backoffMsMax, random });
  // A new client has the members' addresses before it has the ring.
  const hasAlternatives = router.hasAlternatives || endpoints.nodes.length > 1;
  return hasAlternatives ? pauseMs : Math.max(retryAfterMs ?? 0, pauseMs);
}

/** Returns the error that sums up all attempts of an operation. */
export function finalError(operation: AttemptState, lastState: State, nowMs: number): KvError {
  const { name, bounds, failures, outcome, ports } = operation;
  const { failure, remark, reason } = ports.overload.explain(operation, lastState === 'shed', nowMs);
  const wait =
    lastState === 'in-key-queue' ? "; the call waited for this client's other writes of the key" : '';
  const last = failure ?? new KvError('timeout', `${name} took longer than ${bounds.timeoutMs} ms`);
  const doubt = operation.doubt === undefined ? '' : `; the outcome is unknown: ${operation.doubt}`;
  const ofLine = remarkOnLine(operation, last);
  const text = `${last.message}${wait}${remark}${ofLine}${doubt}${failures > 1 ? ` (${failures} attempts)` : ''}`;
  const facts = { ...factsOf(last), reason: last.reason ?? reason, outcome, cause: last.cause ?? failure };
  return untraced(() => new KvError(last.code, text, facts));
}

/**
 * Only an answer that the attempt came too late proves a slow line. A large request that got no answer at all
 * may have met one too.
 */
function remarkOnLine({ transferMs, bytes }: AttemptState, { code, reason, required }: KvError): string {
  if (transferMs > 0) return `; the bandwidth to the nodes is low: ${bytes} bytes took ${transferMs} ms`;
  const isUnanswered = (code === 'timeout' && required === undefined) || reason === 'node-silent';
  return isUnanswered && bytes >= heavyBytesMin
    ? `; the bandwidth may be too low to send its ${bytes} bytes in time`
    : '';
}
