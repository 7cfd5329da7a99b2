import type { ClockFence, HybridLogicalClock } from '@kv/hlc';
import type { Heartbeat, ViewDecisions } from '@kv/membership';
import type {
  Coordinator,
  Evictor,
  ExportPage,
  ExportRequest,
  Images,
  KeyUsage,
  Notifier,
  Watches,
} from '@kv/replication';
import type { FileSystem, StorageEngine } from '@kv/storage';

import type { Epochs } from '../epochs/epochs.js';
import type { LoadShedder } from '../load/load-shedder.js';
import type { LeadFile } from '../files/lead-file.js';
import type { BallotLimit } from '../load/ballot-limit.js';
import type { WorkLimit } from '../load/work-limit.js';
import type { MembershipStatus } from '../membership/admission/membership-status.js';
import type { ChangeRequests } from '../membership/changes/change-requests.js';
import type { ViewChanger } from '../membership/changes/view-changer.js';
import type { NodeIdentity } from '../membership/identity/node-file.js';
import type { HealthMonitor } from '../membership/liveness/health-monitor.js';
import type { PeerStates } from '../membership/liveness/peer-state.js';
import type { Member } from '../membership/views/members.js';
import type { ViewKeeper } from '../membership/views/view-keeper.js';
import type { HeaderOptions } from '../messages/message-header.js';
import type { CallMeter } from '../monitoring/call-meter.js';
import type { SyncMeter } from '../monitoring/sync-meter.js';
import type { UserMeter } from '../monitoring/user-meter.js';
import type { Peers } from '../peers/peers.js';
import type { Clock, NodePorts } from '../ports.js';
import type { Security } from '../security/security.js';
import type { ClusterService, NodeServices } from '../transport.js';
import type { Quotas } from '../usage/quotas.js';

export interface Stores {
  /** Every file in the data directory is written through this file system, which stays with that directory. */
  readonly fileSystem: FileSystem;
  readonly leadFile: LeadFile;
  readonly identity: NodeIdentity;
  readonly engine: StorageEngine;
  readonly syncs: SyncMeter;
  /** A node without `--quota` has none. */
  readonly quotas: Quotas | undefined;
  readonly views: ViewKeeper;
  readonly membership: MembershipStatus;
}

export interface Clocks {
  readonly clockFence: ClockFence;
  readonly instantClock: Clock;
  readonly hlc: HybridLogicalClock;
}

/** The parts of a node that its services work with. All of them exist before the node listens. */
export interface NodeParts extends Stores, Clocks {
  readonly header: HeaderOptions;
  readonly peers: Peers;
  readonly peerStates: PeerStates;
  readonly health: HealthMonitor;
  readonly workLimit: WorkLimit;
  readonly ballotLimit: BallotLimit;
  readonly epochs: Epochs;
  readonly coordinator: Coordinator;
  /** A node without `--evict-prefix` has no evictor. */
  readonly evictor: Evictor | undefined;
  readonly usage: KeyUsage | undefined;
  readonly changer: ViewChanger;
  readonly heartbeat: () => Heartbeat;
  readonly viewDecisions: ViewDecisions;
  readonly notifier: Notifier;
  readonly watches: Watches;
  readonly endWatches: () => void;
  readonly images: Images;
  readonly runExport: (request: ExportRequest, signal: AbortSignal) => AsyncIterable<ExportPage>;
}

/** What a step of the start builds on: the ports, the stores, the clocks, and the named parts of earlier steps. */
export type Sources<Name extends keyof NodeParts> = NodePorts & Stores & Clocks & Pick<NodeParts, Name>;

export interface ServiceSources {
  readonly parts: NodeParts;
  readonly security: Security;
  readonly members: () => readonly Member[];
  /** Returns the address at which others reach this node. */
  readonly address: () => string;
  /** Returns whether the node takes reads and writes. */
  readonly isServing: () => boolean;
}

export interface Served {
  readonly services: NodeServices;
  /** The Cluster service without the meter, so that the node's own requests are not counted as calls. */
  readonly cluster: ClusterService;
  readonly shedder: LoadShedder;
  readonly changes: ChangeRequests;
  readonly meter: CallMeter;
  readonly users: UserMeter;
}
