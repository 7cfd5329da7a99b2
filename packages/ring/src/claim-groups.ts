import { type Assignment, movedShares, replicaSets } from './assignment.js';
import { claim } from './claim.js';
import { chooseGroups, type Group } from './groups.js';
import { checkClaim, type ClaimOptions } from './options.js';
import { Placement } from './placement.js';
import { inOrderOfPreference } from './preference.js';
import { idealShares, rowShape, shareBounds } from './quotas.js';
import { Room } from './room.js';
import { rosterOf } from './roster.js';
import { survivorsOf } from './survivors.js';

/** Partitions that had the same owners. `members` are the owners that remain. */
interface PreviousGroup extends Group {
  readonly partitions: number[];
}

/**
 * Assigns partitions to no more replica sets than there are members, and keeps the previous sets where it can. Zones, weights and primaries hold as with
 * `claim`, but a change moves about twice as much, and also between members that stay.
 *
 * Pure and deterministic: the order of `members` does not matter, and every machine computes the same.
 * @param previous the current assignment, from either function; undefined for a new cluster.
 * @throws TypeError, InvalidArgumentError
 */
export function claimGroups(previous: Assignment | undefined, options: ClaimOptions): Assignment {
  checkClaim(previous, options);
  if (previous === undefined) return regrouped(previous, options);
  const inherited = withSuccessor(previous, options);
  const nearest = claim(inherited, options);
  const needsNoMove = movedShares(inherited, nearest) === 0;
  return needsNoMove && replicaSets(nearest).length <= options.members.length
    ? nearest
    : regrouped(inherited, options);
}

/** If one member leaves and one joins, the newcomer starts from the other's places, so that nobody else receives anything. */
function withSuccessor(previous: Assignment, { members }: ClaimOptions): Assignment {
  const before = new Set(previous.owners);
  const left = [...before].filter((owner) => owner !== 0 && !members.some(({ number }) => number === owner));
  const joined = members.filter(({ number }) => !before.has(number));
  if (left.length !== 1 || joined.length !== 1) return previous;
  return {
    ...previous,
    owners: previous.owners.map((owner) => (owner === left[0] ? joined[0]!.number : owner)),
  };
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

/** Groups the partitions by their remaining owners, the largest group first. */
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
