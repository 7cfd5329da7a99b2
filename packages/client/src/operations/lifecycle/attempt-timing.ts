/**
 * Decides how much time an attempt gets, so that a silent node leaves some for another. All times are by the
 * monotonic clock.
 */
import { attemptLatencies } from '../../limits/retries.js';
import { twoOwnersTimeoutMs } from '../../limits/routing.js';
import type { Contact } from '../../nodes/health/member.js';
import type { AttemptState } from './attempt-state.js';
import { transferOf } from './overload.js';

/**
 * Sets when the attempt expires. It gets half of the remaining time. It gets all that is left in the last
 * quarter, and if a half would be too short. An update gets all the time unless its node turns out to be
 * sick, since giving up on it might end it `unknown`.
 */
export function extend(operation: AttemptState, nowMs: number): void {
  const { endsAtMs, isRetried, isRepeatable, mayTakeLong, bounds, ports } = operation;
  const leftMs = Math.max(0, endsAtMs - nowMs);
  const hasTime = leftMs > bounds.timeoutMs / 4 && operation.hasTimeForTwoAttempts(nowMs);
  const isLast = !isRetried || !isRepeatable || mayTakeLong || !ports.router.hasAlternatives || !hasTime;
  ports.schedule.set(operation, isLast ? endsAtMs : nowMs + leftMs / 2, nowMs);
}

/** Makes the attempt or the pause end after `afterMs`, if that is earlier than planned. */
export function hurry(operation: AttemptState, afterMs: number, nowMs: number): void {
  operation.ports.schedule.set(operation, Math.min(operation.dueAtMs, nowMs + afterMs), nowMs);
}

/** The check of a far node takes about as long as an attempt. */
export function hasTimeForCheck(operation: AttemptState, { member }: Contact, nowMs: number): boolean {
  return member.roundTrip.allowanceMs === 0 || operation.hasTimeForTwoAttempts(nowMs);
}

/** Returns how long two owners get for their answers, or `undefined` if they should not be asked. */
export function twoOwnersLimitMs(
  operation: AttemptState,
  second: Contact,
  nowMs: number,
): number | undefined {
  const { contact, latency, endsAtMs } = operation;
  const allowanceMs = Math.max(contact!.member.roundTrip.allowanceMs, second.member.roundTrip.allowanceMs);
  const timeoutMs = twoOwnersTimeoutMs + allowanceMs;
  const canFallBack = operation.hasTimeForTwoAttempts(nowMs, latency.shortMs);
  if (canFallBack) return Math.min(timeoutMs, (endsAtMs - nowMs) / 2);
  // On slow disks two owners would time out, and leave a coordinator too little time.
  return attemptLatencies * latency.shortMs > timeoutMs ? undefined : timeoutMs;
}

/**
 * Returns whether a retry would blame a node that is only busy, or whose answer this process has not read
 * yet.
 */
export function isDelayExcused(operation: AttemptState, nowMs: number): boolean {
  const { state, contact, bounds, beganAtMs, isUnderLoad, ports } = operation;
  const { queue, member } = contact!;
  const isWaiting = state === 'waiting' || queue.isWaiting(operation);
  const isAnswering = nowMs - member.heardAtMs < bounds.timeoutMs / 4;
  const wasDeaf = ports.overload.loopDelayMs(operation, nowMs) > (nowMs - beganAtMs) / 2;
  const isBehindCrowd = operation.kind === 'write' && ports.overload.isCrowded(nowMs);
  const isHeldUp = isWaiting || isBehindCrowd || mayBeUploading(operation, nowMs);
  return (isHeldUp && isAnswering) || isUnderLoad || member.line.carriesLargeValues(nowMs) || wasDeaf;
}

export function mayBeUploading(operation: AttemptState, nowMs: number): boolean {
  const { contact, ports } = operation;
  const mayCarry = contact!.member.line.mayCarry(transferOf(operation), nowMs);
  return mayCarry && !ports.overload.clearsLine(operation, nowMs);
}

/**
 * Returns whether this is a bulk operation that waits in its window while a slow line carries those before
 * it.
 */
export function waitsForLine({ isBulk, state, window, contact }: AttemptState, nowMs: number): boolean {
  if (!isBulk || state !== 'waiting') return false;
  return window!.isNarrow || contact!.member.line.wasHeldUpLately(nowMs);
}
