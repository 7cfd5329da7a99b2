import type { Durability } from '@kv/storage';
import { type ConnectionTableLimits, portDefault } from '@kv/streams';

import type { Peer } from './configuration/peer-list.js';
import { StartFailure } from './errors.js';
import {
  clientRequestsMaxDefault,
  connectionBytesMax,
  connectionsMaxDefault,
  handshakeTimeoutMsDefault,
  idleTimeoutMsDefault,
} from './limits.js';

/** All of it is off by default. The files are read again when they change. */
export interface SecurityOptions {
  /** PEM, with its chain; turns TLS on for clients, members and HTTP. */
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  /** Authorities that sign for members and clients. Default: those that Node trusts, for servers only. */
  readonly tlsCaFile?: string | undefined;
  /** Mutual TLS: clients need a certificate. */
  readonly tlsClientAuth?: boolean | undefined;
  /** Clients need the token of one of these users. */
  readonly usersFile?: string | undefined;
  /** One secret a line: the first is sent to other members, and all are accepted. */
  readonly clusterSecretFile?: string | undefined;
  /** Also accepts plain text and callers without proof, and calls in plain text the members that speak no TLS. */
  readonly transition?: boolean | undefined;
}

/**
 * What a node is told at its start. What is absent comes from the data directory, or else from the default: a member of
 * an existing cluster needs only its data directory.
 */
export interface NodeOptions extends SecurityOptions {
  /** Default: the one in the data directory, else `node1`; a first start with `join` has no default. */
  readonly id?: string | undefined;
  /** Where to listen; default 127.0.0.1. */
  readonly host?: string | undefined;
  /**
   * Where to listen; 0 = any free one. Default: the port of this node in the list of peers, else 50051. Another one than
   * that in the list needs `advertise` too.
   */
  readonly port?: number | undefined;
  /** `host:port` under which others reach this node; default: its entry in the list of peers, else host and port. */
  readonly advertise?: string | undefined;
  /** A directory, or `:memory:` for a node that forgets everything when it stops. */
  readonly dataDirectory: string;
  /** Members whose cluster an empty directory joins. If they have none, a list that names this node too creates one. Default: a cluster of one. */
  readonly peers?: readonly Peer[] | undefined;
  /** `host:port` of a member whose cluster this node joins; used only while the data directory is empty. */
  readonly join?: string | undefined;
  /** Copies of each key, 1 to 9; default 3, or as many as there are peers if these are fewer. */
  readonly replicationFactor?: number | undefined;
  /** A power of two, 1 to 65,536; fixed when the cluster is created; default 1,024. */
  readonly partitions?: number | undefined;
  /** What fails together: the copies of a key are spread over zones. Default: as before, else a zone of its own. */
  readonly zone?: string | undefined;
  /** Its share of the partitions beside the others', 0.001 to 1,000,000. Default: as before, else 1. */
  readonly weight?: number | undefined;
  /** When a write counts as durable on this node; default `always`: after fsync. */
  readonly durability?: Durability | undefined;
  /** Durability `interval`: time between two fsyncs, 1 ms to a minute; default 100. */
  readonly durabilityIntervalMs?: number | undefined;
  /** Time between two snapshots; 0 = off; default 300,000. */
  readonly snapshotIntervalMs?: number | undefined;
  /** Above it puts are refused with `memory-full`; default: 60 % of the memory of the machine or container. */
  readonly memoryBytesMax?: number | undefined;
  /** Longest that a request of a client may take; default 5,000. */
  readonly requestTimeoutMs?: number | undefined;
  /** To the gRPC port; default 10,000. */
  readonly connectionsMax?: number | undefined;
  /** Under way on one connection; default 32,768. */
  readonly clientRequestsMax?: number | undefined;
  /** For TLS and the first words of HTTP; default 10,000. */
  readonly handshakeTimeoutMs?: number | undefined;
  /** A connection without calls is closed after it; default 300,000. */
  readonly idleTimeoutMs?: number | undefined;
  /** For metrics, health and the console; 0 = any free one. Default: none. */
  readonly httpPort?: number | undefined;
  /** Default 127.0.0.1, whatever `host` is. */
  readonly httpHost?: string | undefined;
  /** Operations that take longer are logged; 0 = none; default 1,000. */
  readonly slowOperationMs?: number | undefined;
  /** Between two comparisons with the other copies, spread by a fifth; default 10,000. */
  readonly antiEntropyIntervalMs?: number | undefined;
  /** Between two purge rounds, at least; default 10,000. */
  readonly purgeIntervalMs?: number | undefined;
  /** How long a delete or an expiry lies back before it is purged; older writes are refused. Above 1,000; default 10,000. */
  readonly purgeDelayMs?: number | undefined;
  /** A change whose new owners have no quorum for so long is given up; default 5,000. */
  readonly changeNoQuorumMs?: number | undefined;
  /** A change does not wait for new owners that make no progress for so long; default 60,000. */
  readonly changeNoProgressMs?: number | undefined;
  /** Before partitions are tried again of which too few owners could be merged from; default 1,000. */
  readonly rebuildPauseMs?: number | undefined;
  /** Between two questions to each peer whether it is there; default 1,000. */
  readonly probeIntervalMs?: number | undefined;
  /** The same until a quorum was seen; default 100. */
  readonly probeIntervalAtStartMs?: number | undefined;
  /** For the answer to one; default 1,000. */
  readonly probeTimeoutMs?: number | undefined;
  /** Between two looks at the clocks: a jump of the wall clock goes unnoticed no longer; default 1,000. */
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

/** What goes by itself, in milliseconds. A simulation shortens it. */
export type Timing = Readonly<Record<(typeof timings)[number], number>>;

/** @throws StartFailure `usage` for what is no time */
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
  };
}

export const memoryDirectory = ':memory:';
