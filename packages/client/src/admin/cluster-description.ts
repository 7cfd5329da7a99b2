import {
  type DescribeResponse,
  MemberState as StateMessage,
  type PartitionOwners,
  type StatusResponse,
} from '@kv/proto';
import { isTimestamp, physicalMs } from '@kv/hlc';

/** The cluster as one node sees it. */
export interface ClusterDescription {
  readonly epoch: number;
  readonly clusterId: string;
  /** How many replicas each key has. */
  readonly replicationFactor: number;
  readonly members: readonly ClusterMember[];
  /** Index = partition; member numbers in order of preference, the primary first. */
  readonly partitions: readonly (readonly number[])[];
  /** The partition of a key is `hash(key, seed) >>> shift`, and 0 where the shift is 32. */
  readonly keyHash: { readonly algorithm: string; readonly seed: number; readonly shift: number };
  /** Partitions are moving, or about to; `partitions` names their old owners until that has ended. */
  readonly isChanging?: true;
  /** During a change: the owners that the partitions will have, in no particular order. */
  readonly nextPartitions?: readonly (readonly number[])[];
  /** The change is a recovery from a lost majority. */
  readonly isRecovery?: true;
}

export interface ClusterMember {
  readonly id: string;
  /** Assigned once, never reused; upper 16 bits of a version's node. */
  readonly number: number;
  /** host:port */
  readonly address: string;
  readonly zone: string;
  /** As the answering node sees it. */
  readonly state: 'up' | 'down' | 'unknown';
  /** Absent for an ordinary member. Else `joining`, `leaving`, `waiting`, or `standby`: a second member, until a third is there. */
  readonly role?: string;
  /** That it has yet to merge in the change under way, if any. */
  readonly partitionsLeft?: number;
  /** It votes on changes of the members. */
  readonly isVoter?: true;
}

/** Figures of one node. */
export interface NodeStatus {
  readonly id: string;
  /** Empty for a node of an earlier release. */
  readonly clusterId?: string;
  /** Of its software. */
  readonly version: string;
  readonly uptimeMs: number;
  readonly serving: boolean;
  /** `always`, `interval` or `os`. */
  readonly durability: string;
  /** Without tombstones. */
  readonly keys: number;
  readonly tombstones: number;
  /** The figure that the limit applies to: puts are refused once it has reached `memoryBytesMax`. */
  readonly memoryBytes: number;
  readonly memoryBytesMax: number;
  readonly logBytes: number;
  /** Puts are refused for want of room on the disk. */
  readonly diskFull?: boolean;
  /** Not served, because their stored data failed its checksum. */
  readonly damagedPartitions: readonly number[];
  /** Of its clock, Unix milliseconds. */
  readonly serverTimeMs: number;
  /** By how much that is ahead of its wall clock, since the clocks of most members were ahead and were put right. */
  readonly leadMs?: number;
  /** Undefined: the node is of a release that purges nothing. */
  readonly purging?: PurgingStatus | undefined;
  /** Whether its copies count in quorums. This and the next are explained in `kv/v1/cluster.proto`; earlier releases tell neither. */
  readonly standing?: StatusResponse['standing'];
  /** What keeps the members from changing. */
  readonly changeObstacles?: StatusResponse['changeObstacles'];
}

/** How deleted and expired records are freed; `tombstones` counts those that wait for it. */
export interface PurgingStatus {
  /** Memory that they take. */
  readonly remainderBytes: number;
  /** Freed since the node started. */
  readonly purgedRecords: number;
  /** Members that purging waits for (`away`, `older-release`, `no-report`), or goes on without (`left-out`). */
  readonly blockers: readonly { readonly id: string; readonly reason: string; readonly durationMs: number }[];
}

export function clusterDescriptionOf(response: DescribeResponse): ClusterDescription {
  const { epoch, clusterId, replicationFactor, members, partitions, keyHash } = response;
  return {
    epoch,
    clusterId,
    replicationFactor,
    members: members.map(({ id, number, address, zone, state, role, partitionsLeft, isVoter }) => ({
      id,
      number,
      address,
      zone,
      state: state === StateMessage.UP ? 'up' : state === StateMessage.DOWN ? 'down' : 'unknown',
      ...(role ? { role } : {}),
      ...(partitionsLeft ? { partitionsLeft } : {}),
      ...(isVoter ? { isVoter } : {}),
    })),
    ...(response.isChanging ? { isChanging: true, nextPartitions: partitions.map(nextOwnersOf) } : {}),
    ...(response.isRecovery ? { isRecovery: true } : {}),
    partitions: partitions.map((owners) => owners.members),
    keyHash: { algorithm: keyHash?.algorithm ?? '', seed: keyHash?.seed ?? 0, shift: keyHash?.shift ?? 0 },
  };
}

/** An application's own transport may know neither `leaving` nor `joining`. */
function nextOwnersOf({ members = [], leaving = [], joining = [] }: Partial<PartitionOwners>): number[] {
  return [...members.filter((member) => !leaving.includes(member)), ...joining];
}

export function nodeStatusOf({ serverTime, ...figures }: StatusResponse): NodeStatus {
  return { ...figures, serverTimeMs: isTimestamp(serverTime) ? physicalMs(serverTime) : 0 };
}
