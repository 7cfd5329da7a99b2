import type { Window } from '../batching/window.js';
import type { Contact } from '../health/member.js';
import { timestampWindowMs } from '../limits.js';
import { lineFillingBytesMin, slowStartRoundTrips } from '../limits/slow-lines.js';
import type { OperationTraits } from '../operations/operation-traits.js';

interface Attempt extends Pick<OperationTraits, 'bytes' | 'bounds'> {
  readonly contact: Contact | undefined;
  readonly window: Window | undefined;
  readonly sentAtMs: number;
}

/**
 * Returns whether the bytes in flight may explain the attempt's delay. On a long line a short delay may only
 * be TCP's slow start.
 */
export function fillsLine({ contact, window, bytes, bounds, sentAtMs }: Attempt, nowMs: number): boolean {
  // The reads of `transaction` and `update` already pace their writes (protocol rule 65).
  if (bounds.stage !== undefined) return false;
  if (window?.isNarrow === true) return true;
  const slowStartMs = slowStartRoundTrips * (contact!.member.roundTrip.allowanceMs / 2);
  const isStarting = slowStartMs > timestampWindowMs && nowMs - sentAtMs < slowStartMs;
  return (window?.bytes ?? bytes) >= lineFillingBytesMin && !isStarting;
}
