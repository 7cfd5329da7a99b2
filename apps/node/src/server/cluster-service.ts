import {
  type DescribeResponse,
  type ExplainResponse,
  MemberState,
  type PartitionOwners,
  type VitalsResponse,
} from '@kv/proto';
import type { ClockFence, HybridLogicalClock } from '@kv/hlc';
import type { Purger } from '@kv/replication';
import type { Durability, StorageEngine } from '@kv/storage';

import type { Member } from '../cluster/members.js';
import type { NodeIdentity } from '../cluster/node-file.js';
import type { Clock } from '../ports.js';
import { fixedEpoch } from '../messages/message-header.js';
import { authorize, localPrincipal } from '../security/principal.js';
import type { ClusterService } from '../transport.js';

export interface ClusterServiceOptions {
  readonly identity: NodeIdentity;
  readonly durability: Durability;
  /** Of the software. */
  readonly version: string;
  /** Index = partition. */
  readonly owners: readonly (readonly number[])[];
}

export interface ClusterServicePorts {
  readonly engine: StorageEngine;
  readonly hlc: HybridLogicalClock;
  readonly fence: ClockFence;
  readonly clock: Clock;
  readonly purger: Pick<Purger, 'blockers'>;
  /** As this node sees them now. */
  readonly members: () => readonly Member[];
  /** Takes reads and writes: not while its clock is wrong, since clients take their time from those who serve. */
  readonly isServing: () => boolean;
  readonly vitals: () => VitalsResponse;
  readonly explain: (key: Uint8Array) => Promise<ExplainResponse>;
}

const stateOf = { up: MemberState.UP, down: MemberState.DOWN } as const;

export function createClusterService(
  { identity, durability, version, owners }: ClusterServiceOptions,
  { engine, hlc, fence, clock, purger, members, isServing, vitals, explain }: ClusterServicePorts,
): ClusterService {
  const startedMs = clock.monotonicMs();
  const partitions = owners.map((list): PartitionOwners => ({ members: [...list] }));
  const shift = 32 - Math.log2(identity.partitions);
  return {
    vitals: () => Promise.resolve(vitals()),
    explain: async ({ key }, { principal = localPrincipal }) => {
      authorize(principal.identity(), 'explain', key);
      return explain(key);
    },
    describe: () =>
      Promise.resolve<DescribeResponse>({
        epoch: fixedEpoch,
        clusterId: identity.clusterId,
        replicationFactor: identity.replicationFactor,
        members: members().map((member) => ({ ...member, state: stateOf[member.state] })),
        partitions,
        keyHash: { algorithm: 'xxh32', seed: 0, shift },
      }),
    status: () =>
      Promise.resolve({
        id: identity.id,
        version,
        // No clock, however broken, may make of this a number that no reader decodes.
        uptimeMs: Math.max(0, Math.floor(clock.monotonicMs() - startedMs)),
        serving: isServing(),
        durability,
        ...engine.stats(),
        damagedPartitions: [...engine.suspectPartitions],
        serverTime: hlc.wallTime(),
        leadMs: Math.round(fence.leadMs()),
        purging: {
          remainderBytes: engine.purging.remainderBytes,
          purgedRecords: engine.purging.purgedRecords,
          blockers: purger
            .blockers()
            .map(({ member, ...blocker }) => ({ id: identity.peers[member - 1]!.id, ...blocker })),
        },
      }),
  };
}
