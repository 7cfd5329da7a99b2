/** How widely the partitions are scattered over sets of owners. The doctor can tell this from a description of the cluster. */
import { claimGroups, replicaSets, type Assignment } from '@kv/ring';

import { assignmentOf, hasFewSets, type Layout, majorityOf, ringMembersOf, shareOf } from './layout.js';
import type { ViewMember } from './view.js';

export interface Spread {
  readonly replicaSets: number;
  /** The fraction of all pairs of members whose loss would cost some partition its quorum. */
  readonly fatalPairShare: number;
}

type Owned = Pick<Layout, 'copies' | 'owners' | 'members'>;

export function spreadOf(layout: Owned): Spread {
  return spreadIn(assignmentOf(layout), layout.members.length);
}

/**
 * Predicts the spread after a rebalance. Weights are estimated from the members' shares.
 *
 * @returns undefined if there are already few replica sets
 */
export function spreadAfterRebalance(
  layout: Owned,
  members: readonly Pick<ViewMember, 'id' | 'number' | 'zone'>[],
): Spread | undefined {
  if (hasFewSets(layout)) return undefined;
  const shares = members.map(({ number }) => shareOf(layout, number));
  // Equal members may differ by one partition.
  const weights = shares.map((share) => (shares.includes(share + 1) || share === 0 ? share + 1 : share));
  const previous = assignmentOf(layout);
  const weighed = members.map((member, index) => ({ ...member, weight: weights[index]! }));
  return spreadIn(claimGroups(previous, { ...previous, members: ringMembersOf(weighed) }), members.length);
}

function spreadIn(assignment: Assignment, memberCount: number): Spread {
  const sets = replicaSets(assignment);
  const copies = assignment.replicationFactor;
  const spare = copies - majorityOf({ length: copies });
  if (spare !== 1) return { replicaSets: sets.length, fatalPairShare: spare === 0 ? 1 : 0 };
  const pairs = new Set(
    sets.flatMap((set) =>
      set.flatMap((one, index) => set.slice(index + 1).map((other) => `${one},${other}`)),
    ),
  );
  return { replicaSets: sets.length, fatalPairShare: pairs.size / ((memberCount * (memberCount - 1)) / 2) };
}
