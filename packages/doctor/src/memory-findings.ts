import type { NodeStatus } from '@kv/proto';

import { type Cluster, type Examined, type Finding, problem, warning } from './finding.js';
import { formatBytes } from './format.js';

export const memoryShareHigh = 0.85;
export const memoryShareFull = 0.99;

/** The memory that each member needs whose keys that may not be evicted exceed its limit, by its id. */
export type Overfilled = ReadonlyMap<string, number>;

export function* memoryFindings(status: NodeStatus, overfilled: Overfilled): Generator<Finding> {
  const { id, memoryBytes, memoryBytesMax, eviction } = status;
  const remedies = [{ action: 'add-memory', id }, { action: 'add-node' }] as const;
  const neededBytes = overfilled.get(id);
  if (neededBytes !== undefined) {
    const keys = eviction === undefined ? 'its keys' : 'its keys that may not be evicted';
    const [room, caution] = isRebuilding(status)
      ? ['no room for its rebuild', ' Restart no other node until it is rebuilt.']
      : ['no room', ''];
    yield problem(
      `${id} has ${room}: ${keys} do not fit. They need about ${formatBytes(neededBytes)} of memory, and its limit is ${formatBytes(memoryBytesMax)}`,
      `Puts are rejected, and waiting does not help. Restart ${id} with a higher --memory-limit, or delete keys.${caution}`,
      remedies,
    );
  } else if (isShortOfMemory(status)) {
    const isEvicting =
      eviction?.isExhausted === false && pinnedBytesOf(status) < memoryShareHigh * memoryBytesMax;
    yield (isFull(status) ? problem : warning)(
      `${id} uses ${formatBytes(memoryBytes)} of ${formatBytes(memoryBytesMax)} memory`,
      isEvicting
        ? 'Puts are rejected, because eviction or the purging of evicted keys does not keep up. Put fewer new keys, add a node, or raise --memory-limit.'
        : 'At the limit puts are rejected. Delete keys, add a node, or raise --memory-limit.',
      remedies,
    );
  }
  // The other owners evict for an overfilled member, and more memory for them would not help.
  const isOwnShortage = eviction?.isExhausted === true && overfilled.size === 0;
  if (eviction?.doPrefixesDiffer === true) {
    yield warning(
      `${id} cannot make room, because the replicas of its keys name different prefixes to evict`,
      'Give every node the same --evict-prefix.',
    );
  } else if (isOwnShortage) {
    yield warning(
      `keys that may not be evicted leave the cache of ${id} no room`,
      'Cached keys are evicted at once. Delete other keys, add a node, or raise --memory-limit.',
      remedies,
    );
  }
}

/** A cache that has keys left to evict is meant to be full, so it counts only at the limit itself. */
export function isShortOfMemory({ memoryBytes, memoryBytesMax, eviction }: NodeStatus): boolean {
  return (
    memoryBytes >= (eviction?.isExhausted === false ? memoryShareFull : memoryShareHigh) * memoryBytesMax
  );
}

export function overfilledAmong(cluster: Cluster, nodes: readonly Examined[]): Overfilled {
  const statuses = nodes.map(({ status }) => status);
  // If all members are full, none of them holds up the others.
  const hasAnyRoom = !statuses.every(isFull);
  const overfilled = new Map<string, number>();
  for (const status of statuses.filter(isFull)) {
    if (!isRebuilding(status) && (status.eviction === undefined || !hasAnyRoom)) continue;
    const neededBytes = isRebuilding(status)
      ? pinnedBytesAfterRebuild(status, cluster, statuses)
      : pinnedBytesOf(status);
    if (neededBytes > status.memoryBytesMax) overfilled.set(status.id, neededBytes);
  }
  return overfilled;
}

/** A member that is being rebuilt holds only a part of its keys, so their size is estimated from the complete members. */
function pinnedBytesAfterRebuild(
  rebuilding: NodeStatus,
  { members, partitions }: Cluster,
  statuses: readonly NodeStatus[],
): number {
  const shareOf = ({ id }: NodeStatus): number => {
    const { number } = members.find((member) => member.id === id)!;
    return partitions.filter((owners) => owners.includes(number)).length;
  };
  const complete = statuses.filter((status) => !isRebuilding(status) && shareOf(status) > 0);
  const bytesPerPartition = sumOf(complete.map(pinnedBytesOf)) / Math.max(1, sumOf(complete.map(shareOf)));
  return Math.round(bytesPerPartition * shareOf(rebuilding));
}

function isRebuilding({ damagedPartitions }: NodeStatus): boolean {
  return damagedPartitions.length > 0;
}

function pinnedBytesOf({ memoryBytes, purging, eviction }: NodeStatus): number {
  return eviction === undefined ? memoryBytes - (purging?.remainderBytes ?? 0) : (eviction.pinnedBytes ?? 0);
}

function isFull({ memoryBytes, memoryBytesMax }: NodeStatus): boolean {
  return memoryBytes >= memoryShareFull * memoryBytesMax;
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}
