import type { Assignment } from './assignment.js';
import { balance } from './balance.js';
import {
  checkClaim,
  checkMembers,
  checkRing,
  type ClaimOptions,
  type RingMember,
  type RingOptions,
} from './options.js';
import { Placement } from './placement.js';
import { inOrderOfPreference } from './preference.js';
import { idealShares, rowShape, wholeQuotas } from './quotas.js';
import { rosterOf } from './roster.js';
import { loadsOf, settle, survivorsOf } from './survivors.js';

/**
 * Assigns partitions to members: evenly, and with as few moves from the previous assignment as evenness allows.
 *
 * Why not a stateless function of the member list? Measured with 1,024 partitions: random tokens give the
 * fullest node 1.2 to 1.4 times the mean; bounding that costs 1.5 to 3 times the moves. Starting from the
 * previous assignment gives both evenness and few moves. (DeCandia et al., "Dynamo", SOSP 2007, section 6.2,
 * strategy 3, is the model of equal partitions.)
 *
 * The steps:
 * 1. Ideal shares by weight, capped by what a member or zone can hold; quotas are these, rounded.
 * 2. `settle`: rows keep the owners that are still members, unless they are too many for the row or a zone.
 * 3. `balance`: empty slots are filled and members brought to their quotas.
 * 4. `choosePrimaries`: each row is put in order so that primaries are even. That moves no data.
 *
 * What holds afterwards, for every input: no member twice in a row; no more replicas of a partition in a zone than the
 * zones make necessary (one, if there are as many zones as replicas; this comes before evenness); every member holds its
 * ideal share rounded down or up, so equal members differ by at most one; the same of primaries against replicas. A
 * join takes from others only what the new member gets.
 *
 * Pure and deterministic: the order of `members` does not matter, and every machine computes the same.
 * @param previous the current assignment; undefined for a new cluster.
 * @throws TypeError, InvalidArgumentError for anything that does not make sense; the message says what to do.
 */
export function claim(previous: Assignment | undefined, options: ClaimOptions): Assignment {
  checkClaim(previous, options);
  return claimChecked(previous, options);
}

/**
 * The assignment of a cluster whose members are fixed from the start: they join one after the other in the order of their
 * ids, so that every node computes the same from the same list.
 * @throws TypeError, InvalidArgumentError
 */
export function claimInOrder(members: readonly RingMember[], options: RingOptions): Assignment {
  checkRing(options);
  checkMembers(members);
  const inOrder = [...members].sort((a, b) => (a.id < b.id ? -1 : 1));
  let assignment: Assignment | undefined;
  for (let count = 1; count <= inOrder.length; count += 1) {
    assignment = claimChecked(assignment, { ...options, members: inOrder.slice(0, count) });
  }
  return assignment!;
}

function claimChecked(previous: Assignment | undefined, options: ClaimOptions): Assignment {
  const { members, partitions, replicationFactor } = options;
  const roster = rosterOf(members);
  const shape = rowShape(roster, replicationFactor);
  const survivors = previous === undefined ? [] : survivorsOf(previous, roster);
  const quotas = wholeQuotas({
    ideals: idealShares(roster, shape).map((share) => share * partitions),
    total: partitions * shape.width,
    loads: loadsOf(survivors, members.length),
    roster,
    perZoneMax: partitions * shape.perZoneMax,
  });

  const placement = new Placement(roster, shape, partitions);
  settle(placement, survivors, quotas);
  balance(placement, quotas);
  return inOrderOfPreference(placement, previous, replicationFactor);
}
