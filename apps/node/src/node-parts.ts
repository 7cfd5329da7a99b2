import { createClockFence, createHybridLogicalClock, physicalMs } from '@kv/hlc';
import { type Heartbeat, soundViewDecisions } from '@kv/membership';
import {
  type Coordinator,
  createCoordinator,
  createTimestampIssuer,
  type Decisions,
  Notifier,
  soundDecisions,
  Watches,
} from '@kv/replication';
import {
  DiskReserve,
  drawingOnReserve,
  type EngineOptions,
  openEngine,
  type Reserves,
  type StorageEngine,
} from '@kv/storage';

import { describeAt, findCluster } from './cluster/find-cluster.js';
import { openMemberMemory } from './cluster/member-memory.js';
import { memberNumberOf } from './cluster/members.js';
import { MembershipStatus } from './cluster/membership-status.js';
import { dataDirectoryFailure, openDataDirectory } from './cluster/open-data-directory.js';
import type { NodeComposition } from './composition.js';
import { createInstantClock } from './instant-clock.js';
import type { HeaderOptions } from './messages/message-header.js';
import { defaults, memoryDirectory, type NodeOptions, timingOf } from './options.js';
import { Peers } from './peers/peers.js';
import type { NodePorts } from './ports.js';
import type { Teardown } from './teardown.js';
import { Epochs } from './views/epochs.js';
import { FillWatch } from './views/fill-watch.js';
import { ownHeartbeat } from './views/own-heartbeat.js';
import { ViewChanger } from './views/view-changer.js';
import { writeViewFile } from './views/view-file.js';
import { ViewKeeper } from './views/view-keeper.js';

export type NodeParts = Awaited<ReturnType<typeof openNodeParts>>;

type Stores = Awaited<ReturnType<typeof openStores>>;

/** What coordinators and watches are made of. */
type Foundation = NodePorts & Stores & ReturnType<typeof createClocks> & { readonly peers: Peers };

/** Everything of a node but what answers to others. Parts hear of a new view in the order in which they are made. */
export async function openNodeParts(
  options: NodeOptions,
  ports: NodePorts,
  { composition, teardown }: { readonly composition: NodeComposition; readonly teardown: Teardown },
) {
  const { observer } = composition;
  const timing = timingOf(options);
  const decisions = { ...soundDecisions, ...composition.decisions };
  const viewDecisions = { ...soundViewDecisions, ...composition.viewDecisions };
  const stores = await openStores(options, ports, { composition, teardown });
  const { engine, views, membership } = stores;
  const clocks = createClocks(stores, ports, composition);
  const header = headerOptionsOf(stores);
  const shared = { ...ports, ...stores, ...clocks };
  const peers: Peers = new Peers(
    { ...header, timeoutMs: timing.probeTimeoutMs },
    {
      ...shared,
      onAnswer: (member, floor) => {
        epochs.headroom.answered(member);
        epochs.current.background.purger.answered(member, floor);
      },
      onSilence: (member) => epochs.current.background.purger.missed(member),
      onRival: (address) => changer.giveWay(address),
    },
  );
  teardown.defer(() => peers.close());
  const epochs = new Epochs(timing, { ...shared, peers, decisions, observer }, composition);
  observer?.opened?.({ engine, hlc: clocks.hlc, placement: epochs.current.placement });
  observer?.adopted?.(views.view);
  views.listen({ onView: (view) => observer?.adopted?.(view) });

  const coordinator = coordinatorOf(options, { ...shared, peers, epochs, decisions, observer });
  teardown.defer(() => coordinator.close());
  views.listen({ onView: () => coordinator.enter(epochs.current.coordinated) });
  views.listen({ onView: () => membership.reconsider() });

  const fillWatch = new FillWatch(timing.changeNoProgressMs, { ...shared, peers });
  const heartbeat = (): Heartbeat => ownHeartbeat(options, { ...stores, epochs, fillWatch });
  const changer: ViewChanger = new ViewChanger(timing, {
    ...shared,
    peers,
    heartbeat,
    decisions: viewDecisions,
  });
  teardown.defer(() => {
    changer.stop();
    epochs.current.background.stop();
    return views.close();
  });
  const watching = createWatching({ ...shared, peers, coordinator });
  return {
    ...stores,
    ...clocks,
    ...watching,
    header,
    peers,
    epochs,
    coordinator,
    changer,
    heartbeat,
    viewDecisions,
  };
}

function coordinatorOf(
  { requestTimeoutMs = defaults.requestTimeoutMs }: NodeOptions,
  parts: Foundation &
    Pick<NodeComposition, 'observer'> & { readonly epochs: Epochs; readonly decisions: Decisions },
): Coordinator {
  const { identity, engine, membership, clock, timers, random, hlc, fence, decisions, observer } = parts;
  const { replicationFactor, ...coordinated } = parts.epochs.current.coordinated;
  return createCoordinator(
    { node: () => membership.node(), replicationFactor, partitions: identity.partitions, requestTimeoutMs },
    {
      ...{ ...coordinated, clock, timers, random, hlc, decisions, observer },
      forwarder: parts.peers,
      updatesRefusal: () => membership.updatesRefusal(),
      peek: (key) => engine.peek(key),
      purgeFloor: () => engine.purging.floor,
      timestamps: createTimestampIssuer({
        ...{ hlc, fence, ceilings: engine, decisions },
        isAdmitted: () => membership.isAdmitted(),
      }),
    },
  );
}

/** The watches that this node serves, and the notices that it gives to those of all nodes. */
function createWatching(parts: Foundation & { readonly coordinator: Coordinator }) {
  const { views, peers, membership, coordinator, timers } = parts;
  const notifier = new Notifier(parts);
  const watches = new Watches({
    ...{ coordinator, timers },
    askForNotices: async (member, request, timeoutMs) =>
      member === views.self
        ? { ...(await notifier.answer(request)), epoch: views.epoch }
        : peers.askForNotices(member, request, timeoutMs),
    silentMembers: () => peers.silent(),
    epoch: () => views.epoch,
    refusal: () => membership.updatesRefusal(),
  });
  views.listen({ onView: () => watches.onView() });
  const endWatches = (): void => {
    watches.close();
    notifier.close();
  };
  return { notifier, watches, endWatches };
}

function headerOptionsOf({ identity, engine, views, membership }: Stores): HeaderOptions {
  return {
    clusterId: Buffer.from(identity.clusterId, 'hex'),
    epoch: () => views.epoch,
    self: () => membership.node(),
    incarnations: () => membership.incarnations(),
    purgeFloor: () => engine.purging.durableFloor,
    olderMemberRefusal: (member) => membership.rules.olderMemberRefusal(member),
  };
}

function createClocks(
  { engine, views, membership }: Stores,
  { clock }: NodePorts,
  { maxDriftMs, leadDecisions }: NodeComposition,
) {
  const lead = {
    get members() {
      return new Set([...views.view.layout.members, views.self]).size;
    },
    reachedMs: physicalMs(engine.ceiling),
    isKnownToAll: () => membership.areRulesShared(),
    decisions: leadDecisions,
  };
  const instantClock = createInstantClock(clock);
  const fence = createClockFence({ maxDriftMs, lead }, { clock: instantClock });
  return {
    fence,
    instantClock,
    hlc: createHybridLogicalClock({ maxDriftMs, ceiling: engine.ceiling }, { clock: fence }),
  };
}

async function openStores(
  options: NodeOptions,
  ports: NodePorts,
  { composition, teardown }: { readonly composition: NodeComposition; readonly teardown: Teardown },
) {
  const { random, logger } = ports;
  const place = options.dataDirectory === memoryDirectory ? undefined : options.dataDirectory;
  const reserves = reservesOf(place, ports, composition);
  // The lock and the small files are written on a full disk too.
  const fileSystem = drawingOnReserve(ports.fileSystem, reserves.disk);
  const directory = await openDataDirectory(options, {
    fileSystem,
    random,
    findCluster: (told) => findCluster(told, ports),
    describeAt: (address) => describeAt(address, ports.transport),
  });
  teardown.defer(() => directory.release());
  const { identity } = directory;
  const opened = await openStorage(options, ports, {
    directory: directory.engineDirectory,
    partitions: identity.partitions,
    retainTombstones: composition.retainTombstones ?? true,
    reserves,
  });
  teardown.defer(() => opened.close());
  const engine = composition.engine?.(opened) ?? opened;
  const memory = await openMemberMemory(place, { ...ports, fileSystem });
  teardown.defer(() => memory.close());
  const self = memberNumberOf(identity);
  const isStored = composition.viewDecisions?.isStored ?? soundViewDecisions.isStored;
  const views = new ViewKeeper(self, directory.state, {
    engine,
    store: async (state) => {
      if (isStored(state.view)) await writeViewFile(options.dataDirectory, state, fileSystem);
    },
  });
  const membership = new MembershipStatus(
    {
      self,
      view: () => views.view,
      directoryId: identity.directoryId,
      openingId: Math.max(1, random.uint32()),
    },
    { engine, memory, logger },
  );
  await views.markDoubtful({ wasAdmitted: membership.wasAdmitted() });
  return { identity, engine, views, membership };
}

function reservesOf(
  directory: string | undefined,
  { fileSystem }: NodePorts,
  { memoryReserveBytes: memoryBytes, diskReserveBytesMax: bytesMax }: NodeComposition,
): Reserves {
  const hasDisk = directory !== undefined && bytesMax !== 0;
  return { memoryBytes, disk: hasDisk ? new DiskReserve({ directory, bytesMax }, fileSystem) : undefined };
}

async function openStorage(
  options: NodeOptions,
  { fileSystem, clock, timers, bootId, logger, onFatal }: NodePorts,
  place: Pick<EngineOptions, 'directory' | 'partitions' | 'retainTombstones' | 'reserves'>,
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
