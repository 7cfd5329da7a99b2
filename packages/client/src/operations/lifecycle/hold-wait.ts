/**
 * Tells a node how long a write may wait for holds (protocol rule *Going ahead*). The node knows only the time of the attempt. The call may
 * have waited for its key before, may stand for older calls, and needs time for its way to the node and back.
 */
import { goesAheadAtMs } from '@kv/arguments';

import type { Operation } from '../ordering/key-queue.js';
import type { AttemptState } from './attempt-state.js';

/** A write that may wait longer than this leaves the decision to its node, so that a usual request does not grow. */
const toldWaitMsMax = 1_000;

/** Returns the field `holdWaitMs` of a write that leaves now. */
export function holdWaitMsOf(write: AttemptState, nowMs: number): number | undefined {
  const roundTripMs = write.contact?.member.roundTrip.ms ?? 0;
  let untilMs = heldUntilMs(write, roundTripMs);
  if (write.standsForRun)
    for (const each of write.turn!.queue.run!) untilMs = Math.min(untilMs, heldUntilMs(each, roundTripMs));
  const waitMs = Math.floor(untilMs - nowMs);
  // On the wire, 0 means that nothing is told.
  return waitMs > toldWaitMsMax ? undefined : Math.max(1, waitMs);
}

/** Returns when a call stops waiting for holds, by the monotonic clock. */
export function heldUntilMs(
  { beganAtMs, bounds, latency }: Pick<Operation, 'beganAtMs' | 'bounds' | 'latency'>,
  roundTripMs = 0,
): number {
  return goesAheadAtMs({
    endsAtMs: beganAtMs + bounds.timeoutMs,
    timeoutMs: bounds.timeoutMs + (bounds.spentMs ?? 0),
    // The longer latencies include the waits for earlier holds.
    latencyMs: Math.max(latency.shortMs, roundTripMs),
  });
}
