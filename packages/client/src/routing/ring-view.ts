import type { DescribeResponse, PartitionOwners } from '@kv/proto';
import { sharedLists } from '@kv/ring/shared-lists';

import { mayBeCalled } from '../discovery/health.js';

/** Who owns what, as a node told. Members are named by their places in `addresses`. */
export interface RingView {
  readonly epoch: number;
  /** So many owners are a majority of a key's. */
  readonly quorum: number;
  readonly replicaSets: number;
  /** Every owner knows the time to live of a write that it is given directly (protocol rule 25). */
  readonly takesExpiringWrites: boolean;
  /** Of all members but those that wait for their first partitions. */
  readonly addresses: readonly string[];
  /** Number of the member at this address; 0 = of none that is known. */
  memberAt(address: string): number;
  /** Places of the owners of a key's partition, ascending: one object for each replica set. @param hash xxh32 of the key, seed 0 */
  ownersOf(hash: number): readonly number[];
  /** The same in order of preference, with those that leave. The first that answers keeps the key's queue of updates. */
  preferenceListOf(hash: number): readonly number[];
}

/** Undefined if this client cannot tell a key's partition from it. */
export function ringViewOf(response: DescribeResponse): RingView | undefined {
  const { epoch, partitions, keyHash, replicationFactor } = response;
  const members = response.members.filter(mayBeCalled);
  if (keyHash?.algorithm !== 'xxh32' || keyHash.seed !== 0) return undefined;
  if (members.length === 0 || partitions.length === 0) return undefined;
  const { shift } = keyHash;
  if (partitions.length !== 2 ** (32 - shift)) return undefined;
  const placeOf = new Map(members.map(({ number }, place) => [number, place]));
  const numbers = new Map(members.map(({ number, address }) => [address, number]));
  // A cluster of three has one list, not a thousand.
  const owners = sharedLists(
    partitions.map((partition) =>
      coordinatorsOf(partition)
        .flatMap((number) => placeOf.get(number) ?? [])
        .sort((a, b) => a - b),
    ),
  );
  const preferenceLists = sharedLists(
    partitions.map(({ members = [] }: Partial<PartitionOwners>) =>
      members.flatMap((number) => placeOf.get(number) ?? []),
    ),
  );
  const partitionOf = (hash: number): number => (shift === 32 ? 0 : hash >>> shift);
  return {
    epoch,
    quorum: Math.floor(replicationFactor / 2) + 1,
    replicaSets: new Set(owners).size,
    takesExpiringWrites: response.takesExpiringWrites === true,
    addresses: members.map(({ address }) => address),
    memberAt: (address) => numbers.get(address) ?? 0,
    ownersOf: (hash) => owners[partitionOf(hash)]!,
    preferenceListOf: (hash) => preferenceLists[partitionOf(hash)]!,
  };
}

/**
 * Owners that stay are still the right ones when the change has ended, which this client hears seconds later. An application's own
 * transport may not know `leaving`.
 */
function coordinatorsOf({ members = [], leaving = [] }: Partial<PartitionOwners>): readonly number[] {
  return leaving.length === members.length ? members : members.filter((member) => !leaving.includes(member));
}
