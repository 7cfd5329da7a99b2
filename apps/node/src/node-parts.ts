import { createClockFence, createHybridLogicalClock, physicalMs } from '@kv/hlc';
import {
  createCoordinator,
  createLocalReplica,
  createTimestampIssuer,
  soundDecisions,
} from '@kv/replication';
import { openEngine, type StorageEngine } from '@kv/storage';

import { createBackgroundWork } from './background.js';
import { fetchShape } from './cluster/fetch-shape.js';
import { openMemberMemory } from './cluster/member-memory.js';
import { dataDirectoryFailure, openDataDirectory } from './cluster/open-data-directory.js';
import { fixedPlacement } from './cluster/placement.js';
import { MembershipStatus, rulesKnown } from './cluster/membership-status.js';
import type { NodeComposition } from './composition.js';
import { instantClock } from './instant-clock.js';
import { createMemberChannel } from './peers/member-channel.js';
import { defaults, memoryDirectory, type NodeOptions, timingOf } from './options.js';
import type { NodePorts } from './ports.js';
import { fixedEpoch, type HeaderOptions } from './messages/message-header.js';
import { connectPeers } from './peers/peers.js';
import type { Teardown } from './teardown.js';

export type NodeParts = Awaited<ReturnType<typeof openNodeParts>>;

/** Everything of a node but what answers to others. */
export async function openNodeParts(
  options: NodeOptions,
  ports: NodePorts,
  { composition, teardown }: { readonly composition: NodeComposition; readonly teardown: Teardown },
) {
  const { clock, timers } = ports;
  const { observer, remainderBytesMax } = composition;
  const decisions = { ...soundDecisions, ...composition.decisions };
  const { identity, engine, memory } = await openStores(options, ports, { composition, teardown });

  const placement = fixedPlacement(identity);
  const { maxDriftMs, leadDecisions } = composition;
  const lead = {
    members: identity.peers.length,
    reachedMs: physicalMs(engine.ceiling),
    isKnownToAll: () => memory.rules >= rulesKnown,
    decisions: leadDecisions,
  };
  const fence = createClockFence({ maxDriftMs, lead }, { clock: instantClock(clock) });
  const hlc = createHybridLogicalClock({ maxDriftMs, ceiling: engine.ceiling }, { clock: fence });
  observer?.opened?.({ engine, hlc, placement });
  const { directoryId, replicationFactor, partitions } = identity;
  const openingId = Math.max(1, ports.random.uint32());
  const membership = new MembershipStatus(
    { self: placement.self, members: identity.peers.length, directoryId, openingId },
    { engine, memory, logger: ports.logger },
  );
  const header: HeaderOptions = {
    clusterId: Buffer.from(identity.clusterId, 'hex'),
    self: () => membership.node(),
    incarnations: () => membership.incarnations(),
    purgeFloor: () => engine.purging.durableFloor,
  };
  const peers = connectPeers(identity, header, {
    ...{ ...ports, hlc, fence, membership },
    onAnswer: (member, floor): void => background.purger.answered(member, floor),
  });
  teardown.defer(() => peers.close());

  const view = {
    epoch: () => fixedEpoch,
    owns: (partition: number) => placement.owns(partition),
    incarnations: () => membership.incarnations(),
    isAdmitted: () => membership.isAdmitted(),
  };
  const replicaPorts = { engine, hlc, view, observer };
  const replica = (composition.localReplica ?? createLocalReplica)(replicaPorts);
  const own = createMemberChannel({ member: placement.self, isLocal: true }, replica, { ...ports, hlc });
  const requestTimeoutMs = options.requestTimeoutMs ?? defaults.requestTimeoutMs;
  const coordinator = createCoordinator(
    { node: () => membership.node(), replicationFactor, partitions, requestTimeoutMs },
    {
      ...{ clock, timers, hlc, placement, decisions, observer },
      replica: (member) => (member === placement.self ? own : peers.replica(member)),
      peek: (key) => engine.peek(key),
      purgeFloor: () => engine.purging.floor,
      timestamps: createTimestampIssuer({
        ...{ hlc, fence, ceilings: engine, decisions },
        isAdmitted: () => membership.isAdmitted(),
      }),
    },
  );
  teardown.defer(() => coordinator.close());
  const background = createBackgroundWork(
    timingOf(options),
    {
      engine,
      hlc,
      fence,
      membership,
      placement,
      replicationFactor,
      peers,
      decisions,
      observer,
      remainderBytesMax,
    },
    ports,
  );
  teardown.defer(() => background.stop());
  const parts = { identity, placement, engine, hlc, fence, header, membership, peers, replica };
  return { ...parts, coordinator, background };
}

async function openStores(
  options: NodeOptions,
  ports: NodePorts,
  { composition, teardown }: { readonly composition: NodeComposition; readonly teardown: Teardown },
) {
  const directory = await openDataDirectory(options, {
    fileSystem: ports.fileSystem,
    fetchShape: (address) => fetchShape(address, ports),
    random: ports.random,
  });
  teardown.defer(() => directory.release());
  const { identity } = directory;
  const opened = await openStorage(options, ports, {
    directory: directory.engineDirectory,
    partitions: identity.partitions,
    retainTombstones: composition.retainTombstones ?? true,
  });
  teardown.defer(() => opened.close());
  const engine = composition.engine?.(opened) ?? opened;
  const place = options.dataDirectory === memoryDirectory ? undefined : options.dataDirectory;
  const memory = await openMemberMemory(place, ports);
  teardown.defer(() => memory.close());
  return { identity, engine, memory };
}

async function openStorage(
  options: NodeOptions,
  { fileSystem, clock, timers, bootId, logger, onFatal }: NodePorts,
  place: { readonly directory: string; readonly partitions: number; readonly retainTombstones: boolean },
): Promise<StorageEngine> {
  try {
    return await openEngine(
      {
        ...place,
        durability: options.durability ?? defaults.durability,
        durabilityIntervalMs: options.durabilityIntervalMs,
        snapshotIntervalMs: options.snapshotIntervalMs,
        memoryBytesMax: options.memoryBytesMax,
        damage: 'rebuild',
      },
      { fileSystem, clock, timers, bootId, logger, onFatal },
    );
  } catch (error) {
    throw dataDirectoryFailure(options.dataDirectory, error);
  }
}
