import { type DescribeResponse, type Member, nextOwnersOf, type StatusResponse } from '@kv/proto';

import type { ConsistencyLevel } from '../../options.js';

/** Whether a client's operations can succeed now, on all keys and at the client's consistency level. */
export interface ClusterHealth {
  readonly canRead: boolean;
  readonly canWrite: boolean;
  /** Says what is wrong, for people to read. It is `undefined` if reads and writes can succeed. */
  readonly reason: string | undefined;
}

export interface Findings {
  readonly cluster: DescribeResponse;
  /** The answers of the cluster's nodes, of which there is at least one. */
  readonly statuses: readonly StatusResponse[];
  /** Returns whether a member that has not answered the client counts as up all the same. */
  readonly isPresumedUp: (member: Member) => boolean;
}

/** Returns why a member is of no use for a partition, or `undefined` if it can be used. */
type FaultOf = (member: Member, partition: number) => string | undefined;

/** Counts the usable replicas of every partition, as a coordinator would. */
export function verdictOf(
  { cluster, statuses, isPresumedUp }: Findings,
  level: ConsistencyLevel,
): ClusterHealth {
  const statusOf = new Map(statuses.map((status) => [status.id, status]));
  const readFault: FaultOf = (member, partition) => {
    const status = statusOf.get(member.id);
    if (status === undefined) return isPresumedUp(member) ? undefined : 'does not answer';
    if (!status.serving) return 'is starting or stopping, or its clock is wrong or unconfirmed';
    if (status.sick === true && level !== 'one') return 'is cut off from its peers, or its disk is slow';
    const refused = status.refused?.partitions ?? [];
    // An application that takes itself out of service over a few refused partitions would lose all the others too.
    if (refused.includes(partition))
      return refused.length < cluster.partitions.length ? undefined : 'is damaged';
    return status.damagedPartitions.includes(partition) ? 'is rebuilding its data' : undefined;
  };
  const writeFault: FaultOf = (member, partition) => {
    // A member that the client cannot ask is taken to be as full as one that it can.
    const status = statusOf.get(member.id) ?? statuses[0]!;
    return readFault(member, partition) ?? lackOfRoom(status);
  };
  const readShortage = shortageOf(cluster, level, readFault);
  if (readShortage !== undefined) return unhealthy(readShortage);
  if (!statuses.some(({ serving }) => serving))
    return unhealthy(
      'no node that answers is ready: they are starting or stopping, or their clocks are wrong or unconfirmed',
    );
  const reason = shortageOf(cluster, level, writeFault);
  return { canRead: true, canWrite: reason === undefined, reason };
}

export function unhealthy(reason: string): ClusterHealth {
  return { canRead: false, canWrite: false, reason };
}

function lackOfRoom({ diskFull, memoryBytes, memoryBytesMax, eviction }: StatusResponse): string | undefined {
  if (diskFull) return 'has a full disk';
  const canEvict = eviction !== undefined && !eviction.isExhausted;
  return memoryBytes >= memoryBytesMax && !canEvict ? 'has reached its memory limit' : undefined;
}

/** Describes the partitions that have too few usable replicas, or returns `undefined` if there are none. */
function shortageOf(
  cluster: DescribeResponse,
  level: ConsistencyLevel,
  faultOf: FaultOf,
): string | undefined {
  const { partitions, replicationFactor } = cluster;
  const members = new Map(cluster.members.map((member) => [member.number, member]));
  const required = level === 'one' ? 1 : level === 'all' ? replicationFactor : majorityOf(replicationFactor);
  const faults = new Set<string>();
  const isShort = (owners: readonly number[], needed: number, partition: number): boolean => {
    const found: string[] = [];
    for (const number of owners) {
      const member = members.get(number);
      const fault = member === undefined ? 'is gone' : faultOf(member, partition);
      if (fault !== undefined) found.push(`${member?.id ?? number} ${fault}`);
    }
    if (owners.length - found.length >= needed) return false;
    for (const fault of found) faults.add(fault);
    return true;
  };
  const short = partitions.filter((owners, partition) => {
    if (isShort(owners.members, required, partition)) return true;
    // While a partition moves, an operation also needs a majority of its next owners (protocol rule *Joint quorums*).
    const isMoving = cluster.isChanging && owners.joining.length + owners.leaving.length > 0;
    if (!isMoving) return false;
    const next = nextOwnersOf(owners);
    return isShort(next, majorityOf(next.length), partition);
  });
  if (short.length === 0) return undefined;
  const keys = short.length === partitions.length ? 'all keys' : 'some keys';
  return `${keys} have too few replicas for consistency '${level}': ${[...faults].sort().join('; ')}`;
}

function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}
