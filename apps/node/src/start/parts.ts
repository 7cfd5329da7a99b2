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

import type { Epochs } from '../epochs/epochs.js';
import type { ViewChanger } from '../membership/changes/view-changer.js';
import type { HealthMonitor } from '../membership/liveness/health-monitor.js';
import type { PeerStates } from '../membership/liveness/peer-state.js';
import type { HeaderOptions } from '../messages/message-header.js';
import type { Peers } from '../peers/peers.js';
import type { NodePorts } from '../ports.js';
import type { WorkLimit } from '../server/work-limit.js';
import type { Clocks } from './create-clocks.js';
import type { Stores } from './open-stores.js';

/** The parts of a node that its services work with. All of them exist before the node listens. */
export interface NodeParts extends Stores, Clocks {
  readonly header: HeaderOptions;
  readonly peers: Peers;
  readonly peerStates: PeerStates;
  readonly health: HealthMonitor;
  readonly workLimit: WorkLimit;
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
