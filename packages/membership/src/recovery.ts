/**
 * Plans how a cluster continues after it has permanently lost a majority. No vote decides this: the operator
 * does, and is told what it may cost.
 */
import { shortagesOf } from './capacity.js';
import type { Heartbeats } from './heartbeat.js';
import { type Layout, majorityOf, nextLayout, ownerLists, votersAmong } from './layout.js';
import { isStandby, type View, type ViewMember } from './view.js';

export interface Recovery {
  /** A joint view, in which the survivors share whatever copies they have. */
  readonly view: View;
  /** Partitions of which no copy is left. */
  readonly lostPartitions: number[];
  /** Partitions whose remaining copies may all have missed an acknowledged write. */
  readonly doubtfulPartitions: number[];
  /** The number of doubtful partitions whose only copy is damaged. */
  readonly partitionsDamaged: number;
}

/**
 * A recovery skips at least this many epochs, far more than the lost members may have decided without the survivors.
 */
const recoveryEpochs = 1_000;

/**
 * @param heartbeats the heartbeats of the survivors
 * @param author the number of the survivor that makes the plan
 */
export function planRecovery(view: View, heartbeats: Heartbeats, author: number): Recovery {
  const { copies } = view.layout;
  const survivors = view.members.filter(({ number }) => heartbeats.has(number));
  const standby = survivors.find(({ number }) => isStandby(view, number))?.number;
  const holders = ownerLists(view.layout).map((_, partition) => holdersOf(view, partition, heartbeats));
  const owners = standby !== undefined && survivors.length === 2 ? survivors.slice(0, 1) : survivors;
  const next = fittingLayout(view, owners, heartbeats);
  const layout: Layout = {
    ...view.layout,
    owners: holders.flatMap((list) => Array.from({ length: copies }, (_, place) => list[place] ?? 0)),
    members: next.members,
    voters: votersAmong(survivors),
  };
  const partitions = [...holders.keys()];
  const isLost = (partition: number): boolean => holders[partition]!.length === 0;
  const isCertain = (partition: number): boolean =>
    [view.layout, view.next ?? view.layout].every((each) => keepsAllWrites(each, partition, heartbeats));
  const epoch = recoveryEpoch(view, survivors, author);
  return {
    view: { ...view, epoch, members: survivors, layout, next, planned: undefined, isRecovery: true },
    lostPartitions: partitions.filter(isLost),
    doubtfulPartitions: partitions.filter((partition) => !isLost(partition) && !isCertain(partition)),
    partitionsDamaged: [...heartbeats.values()].reduce((sum, { refused }) => sum + (refused?.size ?? 0), 0),
  };
}

/** Returns whether a recovery may lie between two epochs, or be the later one. Its own view need not reach every member. */
export function mayHaveRecovered(fromEpoch: number, { epoch, isRecovery }: View): boolean {
  return isRecovery || epoch - fromEpoch >= recoveryEpochs;
}

/**
 * No vote keeps two recoveries of one view apart, and neither author may know of the other. So their epochs differ as ballots do.
 * Members that are given up never return, so the recovery with more members gone is the later one, and gets a higher range of epochs.
 * Authors that count on the same survivors each have their own part of that range.
 */
function recoveryEpoch(
  { epoch, nextNumber }: View,
  survivors: readonly ViewMember[],
  author: number,
): number {
  const gone = nextNumber - 1 - survivors.length;
  const place = survivors.findIndex(({ number }) => number === author);
  return epoch + recoveryEpochs * (1 + gone) + Math.floor((recoveryEpochs * place) / survivors.length);
}

/**
 * A recovery cannot go back, and no node can join before its end. So it moves as little as possible, and keeps fewer copies where the
 * survivors lack the memory.
 */
function fittingLayout(view: View, owners: readonly ViewMember[], heartbeats: Heartbeats): Layout {
  const layoutWith = (factor: number): Layout =>
    nextLayout(view.layout, owners, factor, { isGrouped: false });
  let next = layoutWith(view.layout.replicationFactor);
  while (next.copies > 1 && shortagesOf({ view, next }, heartbeats).length > 0)
    next = layoutWith(next.copies - 1);
  return next;
}

/**
 * The survivors from which the partition is merged. A standby, or a new owner that has finished its transfer, is only added where too
 * few owners are left. Otherwise a merge could take its copy in the place of an owner's, which may be newer.
 */
function holdersOf(view: View, partition: number, heartbeats: Heartbeats): number[] {
  const { layout, next = layout } = view;
  const hasCopy = (member: number): boolean => {
    const heartbeat = heartbeats.get(member);
    return heartbeat !== undefined && !(heartbeat.hasLostDisk && heartbeat.suspects.has(partition));
  };
  const owners = ownerLists(layout)[partition]!.filter(hasCopy);
  const spares = [
    ...ownerLists(next)[partition]!.filter((member) => heartbeats.get(member)?.partitionsLeft === 0),
    ...[...heartbeats.keys()].filter((member) => isStandby(view, member)),
  ].filter((member) => hasCopy(member) && !owners.includes(member));
  // A damaged only owner merges the standby's copy into its own.
  const isRefused = owners.some((owner) => heartbeats.get(owner)?.refused?.has(partition));
  const standby = spares.find((member) => isStandby(view, member));
  if (isRefused && standby !== undefined) return [standby];
  return [...owners, ...spares.slice(0, Math.max(0, sourcesNeeded(layout) - owners.length))];
}

/**
 * Returns whether every write quorum of these owners includes a survivor that has lost nothing, and one of
 * the survivors missed no transfer.
 */
function keepsAllWrites(layout: Layout, partition: number, heartbeats: Heartbeats): boolean {
  const survivors = ownerLists(layout)
    [partition]!.flatMap((owner) => heartbeats.get(owner) ?? [])
    .filter(({ hasLostDisk, isAdmitted }) => isAdmitted || !hasLostDisk);
  const whole = survivors.filter(({ suspects }) => !suspects.has(partition));
  const intact = survivors.filter((survivor) => survivor.isIntact || whole.includes(survivor));
  return whole.length > 0 && intact.length >= sourcesNeeded(layout);
}

/** Returns N - W + 1, the number of copies that is sure to overlap every write quorum. */
function sourcesNeeded({ copies }: Layout): number {
  return copies - majorityOf({ length: copies }) + 1;
}
