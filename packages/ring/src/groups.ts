/**
 * Chooses few replica sets (Cidon et al., "Copysets", USENIX ATC 2013).
 *
 * One set after the other takes as many partitions as it can. Afterwards one of its members is full, or some member or zone has to be
 * in every set that follows. So there are about as many sets as members at worst, whatever the weights and zones. Equal members fill
 * up together, and form separate groups; only the last group is larger, and shares a few sets.
 */
import type { RowShape } from './quotas.js';
import type { Room } from './room.js';
import type { Roster } from './roster.js';

/** A replica set, as member indexes, and how many partitions it has. */
export interface Group {
  readonly members: readonly number[];
  readonly amount: number;
}

interface Candidate extends Group {
  /** Is true if all its members have their full share afterwards, so that they appear in no other set. */
  readonly isClosing: boolean;
  /** Is 1 for a previous set with its previous amount, and lower the more the set differs from that. */
  readonly likeness: number;
}

const { max, min } = Math;

/** @param previous the sets until now, without the members that left, the largest first */
export function chooseGroups(
  room: Room,
  previous: readonly Group[],
  roster: Roster,
  shape: RowShape,
): Group[] {
  const groups: Group[] = [];
  let seeds = previous;
  while (room.partitions > 0) {
    const quotas = room.quotas();
    const complete = completion(quotas, room.partitions, roster, shape);
    seeds = seeds.filter(({ members }) => members.some((member) => quotas[member]! > 0));
    // A scattered assignment has hundreds of small sets, and any of them is as good a start as another.
    const best = [...seeds.slice(0, 2 * quotas.length), { members: [], amount: 0 }]
      .map((seed): Candidate => {
        const members = complete(seed.members);
        const amount = room.amountFor(members);
        const staying = members.filter((member) => seed.members.includes(member)).length;
        return {
          members,
          amount,
          isClosing: members.every((member) => room.lackOf(member) <= amount),
          likeness: ((staying / shape.width) ** 2 * min(amount, seed.amount)) / max(amount, seed.amount),
        };
      })
      .reduce((a, b) => (compare(b, a) > 0 ? b : a));
    room.take(best.members, best.amount);
    groups.push({ members: best.members, amount: best.amount });
  }
  return groups;
}

function compare(a: Candidate, b: Candidate): number {
  return Number(a.isClosing) - Number(b.isClosing) || a.likeness - b.likeness || a.amount - b.amount;
}

/** Returns a function that makes a set which can take at least one partition, and has as many of the wanted members as possible. */
function completion(quotas: Int32Array, partitions: number, roster: Roster, { width, perZoneMax }: RowShape) {
  const { zones, zoneCount } = roster;
  const quotaOfZone = new Int32Array(zoneCount);
  quotas.forEach((quota, member) => void (quotaOfZone[zones[member]!]! += quota));
  // The fullest zones go first. Otherwise the last members would all be of one zone, and could form no group.
  const open = [...quotas.keys()]
    .filter((member) => quotas[member]! > 0)
    .sort((a, b) => quotaOfZone[zones[b]!]! - quotaOfZone[zones[a]!]! || quotas[b]! - quotas[a]!);
  const inEverySet = open.filter((member) => quotas[member] === partitions);
  const placesNeeded = (zone: number): number => quotaOfZone[zone]! - (partitions - 1) * perZoneMax;

  return (wanted: readonly number[]): number[] => {
    const set = [...inEverySet];
    const order = [...wanted.filter((member) => quotas[member]! > 0), ...open];
    for (const placesOf of [placesNeeded, () => perZoneMax]) {
      for (const member of order) {
        const zone = zones[member]!;
        if (set.length === width || placesOf(zone) <= 0 || set.includes(member)) continue;
        if (set.filter((other) => zones[other] === zone).length < placesOf(zone)) set.push(member);
      }
    }
    return set;
  };
}
