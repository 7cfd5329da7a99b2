import type { Assignment } from './assignment.js';
import { nobody, type Placement } from './placement.js';
import { choosePrimaries } from './primaries.js';
import { tieHash } from './tie-hash.js';

/** Turns full rows into an assignment: each row is put in order so that primaries are even. That moves no data. */
export function inOrderOfPreference(
  placement: Placement,
  previous: Assignment | undefined,
  replicationFactor: number,
): Assignment {
  const { partitions } = placement;
  const primaries = choosePrimaries(placement, previousPrimaries(placement, previous));
  return { partitions, replicationFactor, owners: ownersInOrder(placement, primaries, replicationFactor) };
}

function previousPrimaries({ partitions, roster }: Placement, previous: Assignment | undefined): Int32Array {
  const primaries = new Int32Array(partitions).fill(nobody);
  if (previous === undefined) return primaries;
  const { owners, replicationFactor } = previous;
  return primaries.map((_, partition) => roster.numbers.indexOf(owners[partition * replicationFactor]!));
}

/**
 * Puts the primary first and orders the others by hash, so that the work of a failed member
 * spreads over many.
 */
function ownersInOrder(placement: Placement, primaries: Int32Array, replicationFactor: number): Uint16Array {
  const { partitions, roster, rows, shape } = placement;
  const owners = new Uint16Array(partitions * replicationFactor);
  for (let partition = 0; partition < partitions; partition += 1) {
    const primary = roster.numbers[primaries[partition]!];
    const row = Array.from(rows.subarray(partition * shape.width, (partition + 1) * shape.width))
      .map((member) => roster.numbers[member]!)
      .sort(
        (a, b) =>
          Number(b === primary) - Number(a === primary) || tieHash(partition, a) - tieHash(partition, b),
      );
    owners.set(row, partition * replicationFactor);
  }
  return owners;
}
