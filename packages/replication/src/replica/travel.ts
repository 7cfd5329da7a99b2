/** Distance is no fault, so a time-out that waits for other members grows by the time that messages travel. */
import { roundTripMargin } from '../limits.js';
import type { Health } from '../ports.js';

/**
 * Returns the time to allow for one round trip to the farthest of these members. It is 0 on a local network.
 *
 * @param members defaults to all members of the cluster
 */
export function travelMs(health: Health | undefined, members?: number | readonly number[]): number {
  const longestMs = health?.longestRoundTripMs ?? 0;
  if (longestMs === 0) return 0;
  if (members === undefined) return Math.ceil(roundTripMargin * longestMs);
  const roundTripsMs = [members].flat().map((member) => health?.roundTripMs?.(member) ?? 0);
  return Math.ceil(roundTripMargin * Math.max(0, ...roundTripsMs));
}
