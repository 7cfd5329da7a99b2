import { type Assignment, replicaSets } from './assignment.js';
import { claim } from './claim.js';
import { chooseGroups, type Group } from './groups.js';
import type { ClaimOptions } from './options.js';
import { Placement } from './placement.js';
import { inOrderOfPreference } from './preference.js';
import { idealShares, rowShape, shareBounds } from './quotas.js';
import { Room } from './room.js';
import { rosterOf } from './roster.js';
import { survivorsOf } from './survivors.js';

/** The partitions that had the same owners, of which `members` are left. */
interface PreviousGroup extends Group {
  readonly partitions: number[];
}

/**
 * Assigns partitions to few replica sets, and keeps the previous sets where it can. Zones, weights and primaries hold as with
 * `claim`, but a change moves about twice as much, and also between members that stay.
 *
 * Pure and deterministic: the order of `members` does not matter, and every machine computes the same.
 * @param previous what holds now, from either function; undefined for a new cluster.
 * @throws TypeError, InvalidArgumentError
 */
export function claimGroups(previous: Assignment | undefined, options: ClaimOptions): Assignment {
  const nearest = claim(previous, options);
  const grouped = regrouped(previous, options);
  // A member that takes another's place, for one, needs no other sets than there are.
  return replicaSets(nearest).length <= replicaSets(grouped).length ? nearest : grouped;
}

function regrouped(previous: Assignment | undefined, options: ClaimOptions): Assignment {
  const { members, partitions, replicationFactor } = options;
  const roster = rosterOf(members);
  const shape = rowShape(roster, replicationFactor);
  const before = previousGroups(
    previous === undefined ? Array.from({ length: partitions }, () => []) : survivorsOf(previous, roster),
  );
  const room = new Room(roster, shape, partitions, shareBounds(idealShares(roster, shape), partitions));
  const placement = new Placement(roster, shape, partitions);
  handOver(placement, before, chooseGroups(room, before, roster, shape));
  return inOrderOfPreference(placement, previous, replicationFactor);
}

/** The largest first. */
function previousGroups(survivors: readonly number[][]): PreviousGroup[] {
  const byMembers = new Map<string, { members: number[]; partitions: number[] }>();
  survivors.forEach((members, partition) => {
    const name = members.sort((a, b) => a - b).join();
    const group = byMembers.get(name) ?? { members, partitions: [] };
    group.partitions.push(partition);
    byMembers.set(name, group);
  });
  return [...byMembers.values()]
    .map((group) => ({ ...group, amount: group.partitions.length }))
    .sort((a, b) => b.amount - a.amount);
}

/** Gives each group its amount of partitions, first those that most of its members hold already. */
function handOver(placement: Placement, before: readonly PreviousGroup[], groups: readonly Group[]): void {
  const { width } = placement.shape;
  const lacks = groups.map(({ amount }) => amount);
  for (let shared = width; shared >= 0; shared -= 1) {
    for (const { members: holders, partitions } of before) {
      groups.forEach(({ members }, group) => {
        if (lacks[group] === 0 || partitions.length === 0) return;
        if (members.filter((member) => holders.includes(member)).length < shared) return;
        for (const partition of partitions.splice(0, lacks[group])) {
          members.forEach((member, place) => placement.put(partition * width + place, member));
          lacks[group]! -= 1;
        }
      });
    }
  }
}
