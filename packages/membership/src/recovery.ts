/**
 * Plans how a cluster continues after it has permanently lost a majority, or refuses partitions. No vote decides this: the operator
 * does, and is told what it may cost.
 */
import { shortagesOf } from './capacity.js';
import type { Heartbeats } from './heartbeat.js';
import { type Layout, majorityOf, nextLayout, ownerLists, votersAmong } from './layout.js';
import { judgeQuorums, replicaSetsOf } from './quorum.js';
import { isStandby, type View, type ViewMember } from './view.js';

export interface Recovery {
  /** A joint view, in which the survivors share whatever copies they have. */
  readonly view: View;
  /** Partitions of which no copy is left. */
  readonly lostPartitions: number[];
  /** Partitions whose remaining copies may all have missed an acknowledged write. */
  readonly doubtfulPartitions: number[];
  /** The number of doubtful partitions that are refused. */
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
  const holders = ownerLists(view.layout).map((_, partition) => holdersOf(view, partition, heartbeats));
  const { members, layout, next } = isOnlyRefusing(view, heartbeats)
    ? withAllMembers(view, holders)
    : withSurvivors(view, holders, heartbeats);
  const partitions = [...holders.keys()];
  const isLost = (partition: number): boolean => holders[partition]!.length === 0;
  const isCertain = (partition: number): boolean =>
    [view.layout, view.next ?? view.layout].every((each) => keepsAllWrites(each, partition, heartbeats));
  const isRefused = (partition: number): boolean =>
    [...heartbeats.values()].some(({ refused }) => refused?.has(partition));
  const doubtfulPartitions = partitions.filter((partition) => !isLost(partition) && !isCertain(partition));
  const epoch = recoveryEpoch(view, members, author);
  return {
    view: { ...view, epoch, members, layout, next, planned: undefined, isRecovery: true },
    lostPartitions: partitions.filter(isLost),
    doubtfulPartitions,
    partitionsDamaged: doubtfulPartitions.filter(isRefused).length,
  };
}

/** Returns whether a recovery may lie between two epochs, or be the later one. Its own view need not reach every member. */
export function mayHaveRecovered(fromEpoch: number, { epoch, isRecovery }: View): boolean {
  return isRecovery || epoch - fromEpoch >= recoveryEpochs;
}

/** The members from which each partition is merged. */
type Holders = readonly (readonly number[])[];

type Membership = Pick<View, 'members' | 'layout' | 'next'>;

/**
 * Returns whether no partition moves,
 * and the members that answer restore every quorum once the losses are accepted (rule *Lost copies*).
 */
function isOnlyRefusing(view: View, heartbeats: Heartbeats): boolean {
  const { members, layout, next = layout } = view;
  if (next.owners.join() !== layout.owners.join()) return false;
  // A silent standby may hold the last whole copy, so the operator has to hear that it is given up.
  if (layout.copies === 1) return members.every(({ number }) => heartbeats.has(number));
  const accepting = [...heartbeats].map(
    ([member, each]) => [member, { ...each, refused: undefined }] as const,
  );
  return judgeQuorums({ ...replicaSetsOf(view), isRecovery: false }, new Map(accepting)).overall !== 'lost';
}

/**
 * Members, owners and the factor stay, and the owners finish their rebuilds. One that has lost its disk stays a source, because it
 * may have merged records from an owner that was lost later. Only a sole owner gives way to its standby.
 */
function withAllMembers({ members, layout, next = layout }: View, holders: Holders): Membership {
  const owners = layout.copies === 1 ? ownersOf(holders, layout) : layout.owners;
  return { members, layout: { ...layout, owners }, next };
}

/** The members that do not answer are given up, and the others share all partitions. */
function withSurvivors(view: View, holders: Holders, heartbeats: Heartbeats): Membership {
  const survivors = view.members.filter(({ number }) => heartbeats.has(number));
  const hasStandby = survivors.some(({ number }) => isStandby(view, number));
  const owners = hasStandby && survivors.length === 2 ? survivors.slice(0, 1) : survivors;
  const next = fittingLayout(view, owners, heartbeats);
  const layout: Layout = {
    ...view.layout,
    owners: ownersOf(holders, view.layout),
    members: next.members,
    voters: votersAmong(survivors),
  };
  return { members: survivors, layout, next };
}

/** Returns the holders in the form of `Layout.owners`, in which 0 marks a missing copy. */
function ownersOf(holders: Holders, { copies }: Layout): number[] {
  return holders.flatMap((list) => Array.from({ length: copies }, (_, place) => list[place] ?? 0));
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
