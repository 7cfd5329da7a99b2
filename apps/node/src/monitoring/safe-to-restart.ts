import { judgeQuorums, type ReplicaSets } from '@kv/membership';

import { standingsIn, type SurveyedMember } from './survey.js';

/** Whether each partition of this member keeps a quorum without it. An owner that does not serve yet may not be reached by the others. */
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
