import { quorumOf } from '@kv/replication';

import type { FixedPlacement } from '../cluster/placement.js';
import type { SurveyedMember } from './survey.js';

/** Whether each partition of this member keeps a quorum without it: of owners that serve, and are not rebuilding that partition. */
export function isSafeToRestart(
  { self, lists }: Pick<FixedPlacement, 'self' | 'lists'>,
  survey: readonly Pick<SurveyedMember, 'member' | 'status'>[],
): boolean {
  const damagedOf = new Map<number, ReadonlySet<number>>();
  for (const { member, status } of survey) {
    if (member.number !== self && status?.serving === true)
      damagedOf.set(member.number, new Set(status.damagedPartitions));
  }
  return lists.every((owners, partition) => {
    const sound = owners.filter((owner) => damagedOf.get(owner)?.has(partition) === false);
    return !owners.includes(self) || sound.length >= quorumOf(owners.length);
  });
}
