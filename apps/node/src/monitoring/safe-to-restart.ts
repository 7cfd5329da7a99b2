import { judgeQuorums, type ReplicaSets } from '@kv/membership';

import { standingsIn, type SurveyedMember } from './survey.js';

/**
 * Returns whether each partition of this member keeps a quorum without it. An owner that does not serve yet is not counted,
 * because the others may not reach it.
 */
export function isSafeToRestart(
  { self, sets }: { readonly self: number; readonly sets: ReplicaSets },
  survey: readonly Pick<SurveyedMember, 'member' | 'status'>[],
): boolean {
  const others = survey.filter(({ member, status }) => member.number !== self && status?.serving === true);
  const isOwn = (partition: number): boolean =>
    [sets.owners, sets.nextOwners].some((lists) => lists?.[partition]?.includes(self));
  const { partitions } = judgeQuorums(sets, standingsIn(others));
  return partitions.every((state, partition) => state === 'present' || !isOwn(partition));
}
