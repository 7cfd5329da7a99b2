/** No safety rests on a hold, so a held write goes ahead while it still has the time to succeed (protocol rule *Going ahead*). */

/** A write waits for holds until it has used this share of its time. */
export const heldTimeShareMax = 0.5;

/** A held write keeps the time for this many attempts: its own, one before it in the queue of its key, and one that is refused as late. */
const keptLatencies = 3;

export interface HeldCall {
  readonly endsAtMs: number;
  /** The time limit of the whole call. */
  readonly timeoutMs: number;
  /** How long such a write takes without a hold. */
  readonly latencyMs: number;
}

/** Returns the time from which the call waits for no hold. It is by the same clock as `endsAtMs`. */
export function goesAheadAtMs({ endsAtMs, timeoutMs, latencyMs }: HeldCall): number {
  return endsAtMs - Math.max((1 - heldTimeShareMax) * timeoutMs, keptLatencies * latencyMs);
}
