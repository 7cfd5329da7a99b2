import type { Durability } from '@kv/storage';
import { type ConnectionTableLimits, portDefault } from '@kv/streams';

import type { Peer } from './configuration/peer-list.js';
import { StartFailure } from './errors.js';
import {
  clientAllowanceBytes,
  clientRequestsMaxDefault,
  connectionBytesMax,
  connectionsMaxDefault,
  handshakeTimeoutMsDefault,
  idleTimeoutMsDefault,
} from './limits.js';

/** Security is off by default, and the node then listens only on loopback. The files are read again when they change. */
export interface SecurityOptions {
  /** A PEM file with the certificate and its chain. It turns TLS on for clients, members and HTTP. */
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  /** The authorities that sign for members and clients. By default those that Node trusts are used, and only for servers. */
  readonly tlsCaFile?: string | undefined;
  /** Turns mutual TLS on, so that clients need a certificate. */
  readonly tlsClientAuth?: boolean | undefined;
  /** A file of users and their rights. With it, clients need the token of one of these users. */
  readonly usersFile?: string | undefined;
  /** A file with one secret on each line. The first is sent to other members, and all are accepted. */
  readonly clusterSecretFile?: string | undefined;
  /** Also accepts plain text and unauthenticated callers, and calls members without TLS in plain text. */
  readonly transition?: boolean | undefined;
  /** Lets a node with neither users nor mutual TLS serve keys beyond loopback. It turns no check off. */
  readonly openAccess?: boolean | undefined;
}

/**
 * The settings of a node. An absent one comes from the data directory, or else has its default. So a member of an existing
 * cluster needs only its data directory.
 */
export interface NodeOptions extends SecurityOptions {
  /** The node's name. It defaults to the one in the data directory, or else `node1`. A first start with `join` has no default. */
  readonly id?: string | undefined;
  /** The address to listen on. The default is 127.0.0.1. */
  readonly host?: string | undefined;
  /**
   * The port to listen on, or 0 for any free one. It defaults to this node's port in the list of peers, or else 50051. A
   * port that differs from the list needs `advertise` too.
   */
  readonly port?: number | undefined;
  /** The `host:port` at which others reach this node. It defaults to its entry in the list of peers, or else `host` and `port`. */
  readonly advertise?: string | undefined;
  /** A directory, or `:memory:` for a node that forgets everything when it stops. */
  readonly dataDirectory: string;
  /**
   * The members whose cluster a node with an empty directory joins. If they have no cluster and the list names this node
   * too, the node creates one. The default is a cluster of one.
   */
  readonly peers?: readonly Peer[] | undefined;
  /** The `host:port` of a member whose cluster this node joins. It is used only while the data directory is empty. */
  readonly join?: string | undefined;
  /** The number of copies of each key, from 1 to 9. The default is 3, or the number of peers if there are fewer. */
  readonly replicationFactor?: number | undefined;
  /** The number of partitions: a power of two from 1 to 65,536. It is fixed when the cluster is created. The default is 1,024. */
  readonly partitions?: number | undefined;
  /**
   * Names a group of nodes that fail together. Copies are spread over zones. By default the node keeps its zone, or is a
   * zone of its own.
   */
  readonly zone?: string | undefined;
  /** The node's relative share of the partitions, from 0.001 to 1,000,000. By default the node keeps its weight, or has 1. */
  readonly weight?: number | undefined;
  /** When a write counts as durable on this node. The default is `always`, which means after an fsync. */
  readonly durability?: Durability | undefined;
  /** The time between two fsyncs at durability `interval`, from 1 ms to a minute. The default is 100. */
  readonly durabilityIntervalMs?: number | undefined;
  /** The time between two checkpoints, or 0 for none. The default is 300,000. */
  readonly snapshotIntervalMs?: number | undefined;
  /**
   * Above this limit puts are refused with `memory-full`. The default is 60 % of the memory of the machine or container.
   * A limit above 24 GiB is cut to that.
   */
  readonly memoryBytesMax?: number | undefined;
  /**
   * From 70 % of the memory limit on, keys with these prefixes that were not used lately are deleted. All members need the same
   * prefixes. By default no key is evicted.
   */
  readonly evictPrefixes?: readonly string[] | undefined;
  /**
   * The most memory that the keys with a prefix may take on this node, in bytes by prefix. At its quota, writes that add data fail
   * with `memory-full`. All members need the same quotas. By default there are none.
   */
  readonly quotas?: Readonly<Record<string, number>> | undefined;
  /**
   * Serves what is left of a partition whose copies were damaged or lost, instead of refusing it until `kv recover`. Older values
   * and deleted keys can then return. All members need the same setting. The default is false.
   */
  readonly acceptDataLoss?: boolean | undefined;
  /** The longest time that a client's request may take. The default is 5,000. */
  readonly requestTimeoutMs?: number | undefined;
  /** The most client connections to the gRPC port. The default is 10,000. */
  readonly connectionsMax?: number | undefined;
  /** The most requests in flight on one connection. The default is 32,768. */
  readonly clientRequestsMax?: number | undefined;
  /** The time that a connection has for its TLS and HTTP handshakes. The default is 10,000. */
  readonly handshakeTimeoutMs?: number | undefined;
  /** A connection without calls is closed after this time. The default is 300,000. */
  readonly idleTimeoutMs?: number | undefined;
  /** Whether busy streams of clients and members may move to a TCP or TLS connection of their own. The default is true. */
  readonly tcpFrames?: boolean | undefined;
  /** The port for metrics, health checks and the console, or 0 for any free one. By default it is off. */
  readonly httpPort?: number | undefined;
  /** The address on which the HTTP port listens. The default is 127.0.0.1, whatever `host` is. */
  readonly httpHost?: string | undefined;
  /** Operations that take longer than this are logged, and 0 turns that off. The default is 1,000. */
  readonly slowOperationMs?: number | undefined;
  /** The time between two comparisons with the other copies, varied at random by a fifth. The default is 10,000. */
  readonly antiEntropyIntervalMs?: number | undefined;
  /** The shortest time between two purge rounds. The default is 10,000. */
  readonly purgeIntervalMs?: number | undefined;
  /**
   * How old a delete or an expiry must be before it is purged. Older writes are refused. It must exceed 1,000, and the
   * default is 10,000.
   */
  readonly purgeDelayMs?: number | undefined;
  /** A change of members is given up if its new owners have no quorum for this long. The default is 5,000. */
  readonly changeNoQuorumMs?: number | undefined;
  /** A change of members stops waiting for new owners that make no progress for this long. The default is 60,000. */
  readonly changeNoProgressMs?: number | undefined;
  /** The pause before a rebuild retries partitions for which too few owners answered. The default is 1,000. */
  readonly rebuildPauseMs?: number | undefined;
  /** The time between two probes of a peer. The default is 1,000. */
  readonly probeIntervalMs?: number | undefined;
  /** The time between two probes of a peer until the node serves, and while it leads a change of members. The default is 100. */
  readonly probeIntervalAtStartMs?: number | undefined;
  /** How long the node waits for the answer to a probe. The default is 1,000. */
  readonly probeTimeoutMs?: number | undefined;
  /** The time between two checks of the clocks, within which a jump of the wall clock is noticed. The default is 1,000. */
  readonly clockSampleIntervalMs?: number | undefined;
}

export const defaults = {
  id: 'node1',
  host: '127.0.0.1',
  port: portDefault,
  replicationFactor: 3,
  partitions: 1_024,
  zone: '',
  durability: 'always',
  durabilityIntervalMs: 100,
  snapshotIntervalMs: 300_000,
  requestTimeoutMs: 5_000,
  connectionsMax: connectionsMaxDefault,
  clientRequestsMax: clientRequestsMaxDefault,
  handshakeTimeoutMs: handshakeTimeoutMsDefault,
  idleTimeoutMs: idleTimeoutMsDefault,
  tcpFrames: true,
  httpHost: '127.0.0.1',
  slowOperationMs: 1_000,
  antiEntropyIntervalMs: 10_000,
  purgeIntervalMs: 10_000,
  purgeDelayMs: 10_000,
  changeNoQuorumMs: 5_000,
  changeNoProgressMs: 60_000,
  rebuildPauseMs: 1_000,
  probeIntervalMs: 1_000,
  probeIntervalAtStartMs: 100,
  probeTimeoutMs: 1_000,
  clockSampleIntervalMs: 1_000,
} as const satisfies Partial<NodeOptions>;

/** Every data directory that a node has used holds this file. */
export const nodeFileName = 'node.json';

export function defaultDataDirectory(id: string = defaults.id): string {
  return `.data/${id}`;
}

const timings = [
  'antiEntropyIntervalMs',
  'purgeIntervalMs',
  'purgeDelayMs',
  'changeNoQuorumMs',
  'changeNoProgressMs',
  'rebuildPauseMs',
  'probeIntervalMs',
  'probeIntervalAtStartMs',
  'probeTimeoutMs',
  'clockSampleIntervalMs',
] as const;

/** The intervals and time-outs of background work, in milliseconds. A simulation shortens them. */
export type Timing = Readonly<Record<(typeof timings)[number], number>>;

/** @throws StartFailure `usage` for a value that is below 1 or not finite */
export function timingOf(options: NodeOptions): Timing {
  const timing = timings.map((name) => {
    const value = options[name] ?? defaults[name];
    if (Number.isFinite(value) && value >= 1) return [name, value];
    throw new StartFailure('usage', `${name}: expected milliseconds from 1, got ${value}`);
  });
  return Object.fromEntries(timing) as Timing;
}

export function connectionLimitsOf(options: Partial<NodeOptions>): ConnectionTableLimits {
  return {
    connectionsMax: options.connectionsMax ?? defaults.connectionsMax,
    handshakeMs: options.handshakeTimeoutMs ?? defaults.handshakeTimeoutMs,
    idleMs: options.idleTimeoutMs ?? defaults.idleTimeoutMs,
    heldBytesMax: connectionBytesMax,
    allowanceBytes: clientAllowanceBytes,
  };
}

export const memoryDirectory = ':memory:';
