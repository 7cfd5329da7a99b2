import { quorumOf } from '@kv/replication';

import type { FixedPlacement } from '../cluster/placement.js';
import type { SurveyedMember } from './survey.js';

/** Whether each partition of this member keeps a quorum without it: of owners that serve, and are not rebuilding that partition. */
export function isSafeToRestart(
  placement: Pick<FixedPlacement, 'self' | 'lists' | 'joint'>,
  survey: readonly Pick<SurveyedMember, 'member' | 'status'>[],
): boolean {
  const { self, lists } = placement;
  const damagedOf = new Map<number, ReadonlySet<number>>();
  for (const { member, status } of survey) {
    if (member.number !== self && status?.serving === true)
      damagedOf.set(member.number, new Set(status.damagedPartitions));
  }
  const keepsQuorum = (owners: readonly number[], partition: number): boolean => {
    const sound = owners.filter((owner) => damagedOf.get(owner)?.has(partition) === false);
    return !owners.includes(self) || sound.length >= quorumOf(owners.length);
  };
  return lists.every(
    (owners, partition) =>
      keepsQuorum(owners, partition) && keepsQuorum(placement.joint?.(partition)?.next ?? [], partition),
  );
}
