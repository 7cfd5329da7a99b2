/**
 * Judges whether partitions have a quorum, and whether they get one back without an operator. Changes of
 * members, `kv recover`, `kv doctor`, the console and `/safe-to-restart` all ask here. Otherwise two of them
 * could each send the operator to the other.
 */
import { majorityOf, ownerLists } from './layout.js';
import type { View } from './view.js';

/** The facts that decide whether a member's copies count in quorums. */
export interface Standing {
  /** Is true if the peers have accepted the member's data directory (rule *Incarnations*). */
  readonly isAdmitted: boolean;
  /** The partitions for which the member's copy does not count (rule *Suspects*). */
  readonly suspects: ReadonlySet<number>;
  /** The suspects that may have lost writes with damaged or lost copies (rule *Lost copies*). Only a recovery clears them. */
  readonly refused?: ReadonlySet<number> | undefined;
  /**
   * Is true if the member has lost no data: its suspect partitions only missed a transfer, or
   * were given away (rule *Transfer*).
   */
  readonly isIntact: boolean;
  /** Is true if the member's directory replaced a lost one and is not rebuilt yet. */
  readonly hasLostDisk: boolean;
  /**
   * Is true if the member has lost none of its votes, or has since merged those of the other
   * voters (rule *Voters*).
   */
  readonly areVotesWhole: boolean;
}

/** The standing of each member that answers, by member number. */
export type Standings = ReadonlyMap<number, Standing>;

/** The part of a view that quorums depend on. Clients can derive it from a description of the cluster. */
export interface ReplicaSets {
  readonly members: readonly number[];
  readonly voters: readonly number[];
  /** The number of replicas (N). During a change it is the old number. */
  readonly copies: number;
  /** The owners of each partition; during a change the old ones. */
  readonly owners: readonly (readonly number[])[];
  /** The new owners of each partition during a change. */
  readonly nextOwners?: readonly (readonly number[])[] | undefined;
  readonly isRecovery: boolean;
}

/**
 * With `healing`, the members that answer restore the quorum by themselves. With `lost`, that needs an absent
 * member or a recovery.
 */
export type QuorumState = 'present' | 'healing' | 'lost';

export interface Quorums {
  /** The state of each partition. */
  readonly partitions: readonly QuorumState[];
  /** Without a quorum of voters no change can be decided, and a member that restarts is not admitted. */
  readonly voters: QuorumState;
  /** The worst state among the partitions and the voters. */
  readonly overall: QuorumState;
}

export function judgeQuorums(sets: ReplicaSets, standings: Standings): Quorums {
  const { members, copies, nextOwners, isRecovery } = sets;
  const areAllThere = members.every((member) => standings.has(member));
  const voters = stateOf(votesOf(sets.voters, standings), { required: majorityOf(sets.voters), areAllThere });
  const partitions = sets.owners.map((owners, partition): QuorumState => {
    if (owners.some((owner) => standings.get(owner)?.refused?.has(partition))) return 'lost';
    const required = majorityOf({ length: copies });
    const old = stateOf(copiesOf(owners, partition, standings), { required, areAllThere });
    const next = nextOwners?.[partition] ?? owners;
    if (old === 'present' && counting(next, partition, standings).length >= majorityOf(next)) return old;
    // A recovery only goes forward. Any other change is given up if its new owners have no quorum.
    if (isRecovery) return areAllThere ? 'healing' : 'lost';
    return old === 'lost' || (old === 'present' && voters === 'lost') ? 'lost' : 'healing';
  });
  const worst = (['lost', 'healing'] as const).find(
    (state) => voters === state || partitions.includes(state),
  );
  return { partitions, voters, overall: worst ?? 'present' };
}

export function replicaSetsOf({ members, layout, next, isRecovery }: View): ReplicaSets {
  return {
    members: members.map(({ number }) => number),
    voters: layout.voters,
    copies: layout.copies,
    owners: ownerLists(layout),
    nextOwners: next && ownerLists(next),
    isRecovery,
  };
}

/** The owners whose copy of the partition counts in quorums now. */
export function counting(owners: readonly number[], partition: number, standings: Standings): number[] {
  return owners.filter((owner) => {
    const standing = standings.get(owner);
    return standing?.isAdmitted === true && !standing.suspects.has(partition);
  });
}

/** The fields of a member's `Status` that describe its standing. */
export interface StandingStatus {
  readonly serving: boolean;
  readonly damagedPartitions: readonly number[];
  /** Protobuf makes this field optional, although every node reports it. */
  readonly standing?: Omit<Standing, 'suspects' | 'refused'> | undefined;
  readonly refused?: { readonly partitions: readonly number[] } | undefined;
}

export function standingOf({ serving, damagedPartitions, standing, refused }: StandingStatus): Standing {
  const assumed = { isAdmitted: serving, isIntact: false, hasLostDisk: false, areVotesWhole: true };
  return {
    ...(standing ?? assumed),
    suspects: new Set(damagedPartitions),
    refused: refused && new Set(refused.partitions),
  };
}

/** One member's copy of a partition, or of the votes; undefined if the member does not answer. */
type Copy = (Omit<Standing, 'suspects' | 'areVotesWhole'> & { readonly isSuspect: boolean }) | undefined;

function copiesOf(owners: readonly number[], partition: number, standings: Standings): Copy[] {
  return owners.map((owner) => {
    const standing = standings.get(owner);
    return standing && { ...standing, isSuspect: standing.suspects.has(partition) };
  });
}

function votesOf(voters: readonly number[], standings: Standings): Copy[] {
  return voters.map((voter) => {
    const standing = standings.get(voter);
    return (
      standing && { ...standing, isSuspect: !standing.areVotesWhole, isIntact: false, hasLostDisk: false }
    );
  });
}

/**
 * Predicts the state after the rebuilds of the rules *Suspects* and *Transfer* have finished. If all members answer, each of them
 * is admitted eventually.
 */
function stateOf(
  copies: readonly Copy[],
  { required, areAllThere }: { readonly required: number; readonly areAllThere: boolean },
): QuorumState {
  const present = copies.filter((copy) => copy !== undefined);
  if (present.filter(({ isAdmitted, isSuspect }) => isAdmitted && !isSuspect).length >= required)
    return 'present';
  const admitted = present.filter(({ isAdmitted }) => isAdmitted || areAllThere);
  const whole = admitted.filter(({ isSuspect }) => !isSuspect).length;
  const sources = whole === 0 ? 0 : admitted.filter((copy) => !copy.isSuspect || copy.isIntact).length;
  const isOnlyCopyLost = copies.length === 1 && present[0]?.hasLostDisk === true && whole === 0;
  const areAllRebuilt =
    sources > copies.length - required || (present.length === copies.length && !isOnlyCopyLost);
  return (areAllRebuilt ? admitted.length : sources) >= required ? 'healing' : 'lost';
}
