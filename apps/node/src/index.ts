// A cluster member.
export { createNode } from './start/create-node.js';
export type { Node } from './node.js';
export { defaults, memoryDirectory, type NodeOptions, type SecurityOptions } from './options.js';
export { isStartFailure, StartFailure, type StartFailureReason } from './errors.js';
export type { Member, MemberLiveness } from './membership/views/members.js';
export type { Dismissal } from './membership/views/view-file.js';
export { formatPeerList, parsePeerList, type Peer } from './configuration/peer-list.js';
export { softwareVersion } from './version.js';

// For simulators.
export { memberMemoryIntervalMs } from './limits.js';
export { scatteredFounding } from './membership/identity/cluster-identity.js';
export { writeNodeFile } from './membership/identity/node-file.js';
export type { NodeComposition, NodeObserver, NodeWatchesPorts, OpenedEvent } from './simulator-hooks.js';
export type { FixedPlacement } from './membership/views/placement.js';

// The ports of a node: their interfaces, which simulators implement, and the real implementations.
export type { Clock, Logger, LoopDelay, NodePorts, Random, Timers } from './ports.js';
export type {
  CallContext,
  ClusterService,
  KvService,
  Listener,
  NodeServices,
  NodeTransport,
  PeerConnection,
  ReplicaService,
} from './transport.js';
export { systemPorts } from './system/system-ports.adapter.js';
export { systemRandom } from './system/random.adapter.js';
export { grpcTransport } from './system/grpc-transport.adapter.js';

// The exit codes of `kv-node`.
export { type ExitCode, exitCodes } from './process/exit-codes.js';
