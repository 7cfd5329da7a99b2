import { type Heartbeat, isStandby, roleOf, type View } from '@kv/membership';

/**
 * Returns whether this member has its share of the data, and all its copies count in quorums. Only then may another member stop.
 *
 * The state of other members plays no part. Otherwise one stopped node would make all others fail their readiness probes.
 */
export function isRebuilt(
  { view, self }: { readonly view: View; readonly self: number },
  { isAdmitted, isRebuilding }: Pick<Heartbeat, 'isAdmitted' | 'isRebuilding'>,
): boolean {
  const isNewcomer = ['waiting', 'joining'].includes(roleOf(view, self)) && !isStandby(view, self);
  return isAdmitted && !isRebuilding && !isNewcomer;
}
