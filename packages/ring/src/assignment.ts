import { InvalidArgumentError } from './errors.js';

/**
 * Says which members own each partition. It is plain data that is sent in the cluster view, and
 * must not be modified.
 */
export interface Assignment {
  /** A power of two, fixed when the cluster is created. */
  readonly partitions: number;
  readonly replicationFactor: number;
  /**
   * `partitions` rows of `replicationFactor` member numbers, each in order of preference: the first is the primary.
   * 0 = nobody, only at the end of a row, and only while the cluster has fewer members than replicas.
   */
  readonly owners: Uint16Array;
}

/** The member numbers that own a partition, preferred first. @throws InvalidArgumentError for a partition out of range. */
export function preferenceList(assignment: Assignment, partition: number): readonly number[] {
  const { owners, partitions, replicationFactor } = assignment;
  if (!(Number.isInteger(partition) && partition >= 0 && partition < partitions)) {
    throw new InvalidArgumentError(`there are partitions 0 to ${partitions - 1}, not ${partition}`);
  }
  const list: number[] = [];
  for (let at = partition * replicationFactor; at < (partition + 1) * replicationFactor; at += 1) {
    const number = owners[at]!;
    if (number !== 0) list.push(number);
  }
  return list;
}

/** The different sets of owners, each in ascending order. */
export function replicaSets(assignment: Assignment): (readonly number[])[] {
  const sets = new Map<string, readonly number[]>();
  for (let partition = 0; partition < assignment.partitions; partition += 1) {
    const set = [...preferenceList(assignment, partition)].sort((a, b) => a - b);
    sets.set(set.join(), set);
  }
  return [...sets.values()];
}

/**
 * Counts the (partition, member) pairs that are new in `after`, which are the partitions to transfer. The
 * order within a list does not matter.
 * @throws InvalidArgumentError if the numbers of partitions differ.
 */
export function movedShares(before: Assignment, after: Assignment): number {
  if (before.partitions !== after.partitions) {
    throw new InvalidArgumentError(`cannot compare ${before.partitions} partitions with ${after.partitions}`);
  }
  let moved = 0;
  for (let partition = 0; partition < after.partitions; partition += 1) {
    const owned = preferenceList(before, partition);
    for (const number of preferenceList(after, partition)) if (!owned.includes(number)) moved += 1;
  }
  return moved;
}

/** What one member holds. */
export interface MemberShare {
  /** The number of partitions of which the member holds a replica (its virtual nodes). */
  readonly replicas: number;
  /** The number of partitions of which the member is the primary. */
  readonly primaries: number;
}

/** Returns the share of every member that owns something, in ascending order of member numbers. */
export function sharesByMember(assignment: Assignment): Map<number, MemberShare> {
  const replicas = new Map<number, number>();
  const primaries = new Map<number, number>();
  assignment.owners.forEach((number, at) => {
    if (number === 0) return;
    replicas.set(number, (replicas.get(number) ?? 0) + 1);
    if (at % assignment.replicationFactor === 0) primaries.set(number, (primaries.get(number) ?? 0) + 1);
  });
  return new Map(
    [...replicas.entries()]
      .sort(([a], [b]) => a - b)
      .map(([number, count]) => [number, { replicas: count, primaries: primaries.get(number) ?? 0 }]),
  );
}
