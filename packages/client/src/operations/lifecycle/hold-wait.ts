/**
 * Tells a node how long a write may wait for holds (protocol rule *Going ahead*). The node knows only the time of the attempt. The call may
 * have waited for its key before, may stand for older calls, and needs time for its way to the node and back.
 */
import { goesAheadAtMs } from '@kv/arguments';

import type { Contact } from '../../nodes/health/member.js';
import type { Operation } from '../ordering/key-queue.js';
import { markOverdue } from '../ordering/key-order.js';
import { reads } from '../ordering/ordered.js';
import type { AttemptPorts } from './attempt-ports.js';
import type { Scheduled } from './schedule.js';

type TimedCall = Pick<Operation, 'beganAtMs' | 'bounds' | 'latency'>;

interface Call extends Operation, Scheduled {
  readonly contact: Contact | undefined;
  readonly endsAtMs: number;
  readonly ports: AttemptPorts;
}

/** A write that may wait longer than this leaves the decision to its node, so that a usual request does not grow. */
const toldWaitMsMax = 1_000;

/** On the wire, 0 means that nothing is told. */
const waitMsMin = 1;

/** Returns the field `holdWaitMs` of a write that leaves now. */
export function holdWaitMsOf(write: Call, nowMs: number): number | undefined {
  for (let { turn } = write; turn !== undefined; turn = turn.next)
    if (turn.kind !== reads && turn.queue.isOverdue) return waitMsMin;
  const roundTripMs = write.contact?.member.roundTrip.ms ?? 0;
  let untilMs = heldUntilMs(write, roundTripMs);
  if (write.standsForRun)
    for (const each of write.turn!.queue.run!) untilMs = Math.min(untilMs, heldUntilMs(each, roundTripMs));
  const waitMs = Math.floor(untilMs - nowMs);
  return waitMs > toldWaitMsMax ? undefined : Math.max(waitMsMin, waitMs);
}

/**
 * Returns when a call in a key queue becomes overdue. The writes before it need time to end, and a call that gets its turn after
 * half of its time may be given up unsent (protocol rule *Window*).
 */
export function overdueAtMs(call: TimedCall): number {
  return (call.beganAtMs + heldUntilMs(call)) / 2;
}

/** A call that has become overdue hurries the writes before it, and waits on until its deadline. */
export function hurryEarlierWrites(call: Call, nowMs: number): void {
  call.ports.schedule.set(call, call.endsAtMs, nowMs);
  markOverdue(call);
}

/** Returns when a call stops waiting for holds, by the monotonic clock. */
export function heldUntilMs({ beganAtMs, bounds, latency }: TimedCall, roundTripMs = 0): number {
  return goesAheadAtMs({
    endsAtMs: beganAtMs + bounds.timeoutMs,
    timeoutMs: bounds.timeoutMs + (bounds.spentMs ?? 0),
    // The longer latencies include the waits for earlier holds.
    latencyMs: Math.max(latency.shortMs, roundTripMs),
  });
}
