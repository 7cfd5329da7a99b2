/** The one schema of flags, environment variables and the configuration file. */
import type { Durability } from '@kv/storage';
import { portMax } from '@kv/streams';

import { replicationFactorMax } from '../limits.js';
import { defaults } from '../options.js';
import { expectEvictPrefixes } from './evict-prefixes.js';
import {
  expectAddress,
  expectBoolean,
  expectDirectory,
  expectFile,
  expectHost,
  expectId,
  expectMemoryLimit,
  expectPartitions,
  expectPeers,
  expectWeight,
  expectZone,
  oneOf,
  type Parsed,
  whole,
} from './parsers.js';
import { expectQuotas } from './quotas.js';

export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
export type LogLevel = (typeof logLevels)[number];

const durabilities = ['always', 'interval', 'os'] as const satisfies readonly Durability[];

export interface Setting<T> {
  /** The flag without its dashes, which is also the setting's name in the configuration file. */
  readonly flag: string;
  /**
   * Names the value in `--help`. A `BOOLEAN` flag without a value means true. A `FILE` or `DIR` in a configuration file is
   * relative to that file. A `PREFIXES` or `QUOTAS` flag may be repeated.
   */
  readonly placeholder: string;
  readonly description: string;
  /** The default as `--help` and `--print-config` show it. It is never parsed. */
  readonly byDefault: string | undefined;
  parse(text: string): Parsed<T>;
}

export function environmentName({ flag }: Pick<Setting<unknown>, 'flag'>): string {
  return `KV_${flag.toUpperCase().replaceAll('-', '_')}`;
}

export const configurationVariable = environmentName({ flag: 'config' });

export function isPath(placeholder: string): boolean {
  return placeholder === 'FILE' || placeholder === 'DIR';
}

export function mayBeRepeated(placeholder: string): boolean {
  return placeholder === 'PREFIXES' || placeholder === 'QUOTAS';
}

/** All settings, in the order in which `--help` lists them. */
export const settings = {
  id: setting(
    'id ID',
    'name of this node: up to 64 letters, digits, dots, dashes or underscores',
    expectId,
    'node1; none with --join',
  ),
  port: setting(
    'port PORT',
    'port to listen on; 0 picks a free one',
    whole(0, portMax),
    'as in --peers, else 50051',
  ),
  host: setting(
    'host HOST',
    'address to listen on; 0.0.0.0 or :: means all interfaces',
    expectHost,
    defaults.host,
  ),
  advertise: setting(
    'advertise HOST:PORT',
    'address at which clients and other nodes reach this node; a new address moves the node',
    expectAddressWithPort,
    'as in --peers',
  ),
  dataDirectory: setting(
    'data-dir DIR',
    'data directory, which no other node may use',
    expectDirectory,
    '.data/ID',
  ),
  peers: setting('peers LIST', 'nodes of the cluster, as id@host:port,...', expectPeers, 'a cluster of one'),
  join: setting(
    'join HOST:PORT',
    'join the cluster of the node at this address, instead of --peers',
    expectAddress,
  ),
  replicationFactor: setting(
    'replication-factor N',
    `number of copies of each key, 1 to ${replicationFactorMax}; by default no more than there are --peers`,
    whole(1, replicationFactorMax),
    defaults.replicationFactor,
  ),
  partitions: setting(
    'partitions N',
    'number of partitions of a new cluster, a power of two; it cannot be changed later',
    expectPartitions,
    defaults.partitions,
  ),
  zone: setting(
    'zone ZONE',
    'failure domain, such as a rack; the copies of a key are spread over zones',
    expectZone,
  ),
  weight: setting(
    'weight N',
    "this node's share of the data, relative to the other nodes' weights",
    expectWeight,
    '1',
  ),
  durability: setting(
    'durability LEVEL',
    'when to fsync: always (before each reply), interval, or os (left to the system)',
    oneOf(durabilities),
    defaults.durability,
  ),
  durabilityIntervalMs: setting(
    'durability-interval-ms MS',
    'time between fsyncs with --durability interval',
    whole(1, 60_000),
    defaults.durabilityIntervalMs,
  ),
  checkpointIntervalS: setting(
    'snapshot-interval SECONDS',
    'time between checkpoints, which shorten the next start; 0 turns them off',
    whole(0, 86_400),
    defaults.snapshotIntervalMs / 1_000,
  ),
  memoryBytesMax: setting(
    'memory-limit BYTES',
    'memory use at which puts are rejected, such as 2GiB; at most 24 GiB',
    expectMemoryLimit,
    '60 % of the memory',
  ),
  evictPrefixes: setting(
    'evict-prefix PREFIXES',
    'evict unused keys with this prefix when memory runs short; repeat the flag, or use commas',
    expectEvictPrefixes,
  ),
  quotas: setting(
    'quota QUOTAS',
    'limit the memory of a prefix, as in logs:=2G; repeat the flag, or use commas',
    expectQuotas,
  ),
  acceptDataLoss: setting(
    'accept-data-loss BOOLEAN',
    'keep serving after data was lost, instead of waiting for kv recover; meant for caches',
    expectBoolean,
    false,
  ),
  requestTimeoutMs: setting(
    'request-timeout-ms MS',
    'timeout of a request, or of one page of a scan',
    whole(1, 600_000),
    defaults.requestTimeoutMs,
  ),
  tlsCertFile: setting('tls-cert FILE', 'certificate of this node in PEM; turns TLS on', expectFile),
  tlsKeyFile: setting('tls-key FILE', 'private key of the certificate, without a passphrase', expectFile),
  tlsCaFile: setting(
    'tls-ca FILE',
    "CAs that sign the certificates of nodes and clients; without it, Node's own CAs verify servers",
    expectFile,
  ),
  tlsClientAuth: setting(
    'tls-client-auth BOOLEAN',
    'require a certificate from clients (mutual TLS)',
    expectBoolean,
    false,
  ),
  usersFile: setting('users FILE', 'users file from kv users add; clients then need a token', expectFile),
  clusterSecretFile: setting(
    'cluster-secret FILE',
    'shared secret that authenticates nodes whose certificate does not',
    expectFile,
  ),
  transition: setting(
    'transition BOOLEAN',
    'also accept unencrypted and unauthenticated clients, while you secure a running cluster',
    expectBoolean,
    false,
  ),
  openAccess: setting(
    'open-access BOOLEAN',
    'allow a --host beyond loopback without --users or --tls-client-auth',
    expectBoolean,
    false,
  ),
  connectionsMax: setting(
    'max-connections N',
    'limit of client connections; those of other nodes do not count',
    whole(1, 1_000_000),
    defaults.connectionsMax,
  ),
  clientRequestsMax: setting(
    'max-client-requests N',
    'limit of requests in flight on one connection',
    whole(1, 1_000_000),
    defaults.clientRequestsMax,
  ),
  handshakeTimeoutMs: setting(
    'handshake-timeout-ms MS',
    'timeout for the handshake of a new connection',
    whole(1, 600_000),
    defaults.handshakeTimeoutMs,
  ),
  idleTimeoutMs: setting(
    'idle-timeout-ms MS',
    'close a connection that is idle for this long',
    whole(1, 86_400_000),
    defaults.idleTimeoutMs,
  ),
  tcpFrames: setting(
    'tcp-frames BOOLEAN',
    'let busy gRPC streams bypass HTTP/2 on a second connection, which is faster',
    expectBoolean,
    defaults.tcpFrames,
  ),
  httpPort: setting(
    'http-port PORT',
    'serve metrics, health checks and the console on this port; 0 picks a free one',
    whole(0, portMax),
  ),
  httpHost: setting('http-host HOST', 'address that the HTTP port listens on', expectHost, defaults.httpHost),
  slowOperationMs: setting(
    'slow-operation-ms MS',
    'log operations that take longer than this; 0 turns that off',
    whole(0, 600_000),
    defaults.slowOperationMs,
  ),
  logLevel: setting('log-level LEVEL', logLevels.join(', '), oneOf(logLevels), 'info'),
} as const;

function setting<T>(
  usage: `${string} ${string}`,
  description: string,
  parse: (text: string) => Parsed<T>,
  byDefault?: string | number | boolean,
): Setting<T> {
  const [flag = '', placeholder = ''] = usage.split(' ');
  return { flag, placeholder, description, parse, byDefault: byDefault?.toString() };
}

/** Requires a port, because the default port would hide that this node listens on another one. */
function expectAddressWithPort(text: string): Parsed<string> {
  return expectAddress(text, 0);
}
