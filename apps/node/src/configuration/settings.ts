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
  id: setting('id ID', 'id of this node', expectId, 'node1; none with --join'),
  port: setting('port PORT', 'port to listen on, 0 = any', whole(0, portMax), 'as in --peers, else 50051'),
  host: setting('host HOST', 'address to listen on', expectHost, defaults.host),
  advertise: setting(
    'advertise HOST:PORT',
    'where others reach this node',
    expectAddressWithPort,
    'as in --peers',
  ),
  dataDirectory: setting('data-dir DIR', 'directory of this node alone', expectDirectory, '.data/ID'),
  peers: setting('peers LIST', 'members as id@host:port,...', expectPeers, 'a cluster of one'),
  join: setting('join HOST:PORT', 'join the cluster of this member', expectAddress),
  replicationFactor: setting(
    'replication-factor N',
    'copies of each key',
    whole(1, replicationFactorMax),
    defaults.replicationFactor,
  ),
  partitions: setting(
    'partitions N',
    'number of partitions of a new cluster',
    expectPartitions,
    defaults.partitions,
  ),
  zone: setting('zone ZONE', 'failure zone; copies are spread over zones', expectZone),
  weight: setting('weight N', 'relative share of the partitions', expectWeight, '1'),
  durability: setting('durability LEVEL', 'always, interval or os', oneOf(durabilities), defaults.durability),
  durabilityIntervalMs: setting(
    'durability-interval-ms MS',
    'time between syncs at level interval',
    whole(1, 60_000),
    defaults.durabilityIntervalMs,
  ),
  checkpointIntervalS: setting(
    'snapshot-interval SECONDS',
    'time between snapshots, 0 = off',
    whole(0, 86_400),
    defaults.snapshotIntervalMs / 1_000,
  ),
  memoryBytesMax: setting(
    'memory-limit BYTES',
    'refuse puts above this size, such as 2GiB; at most 24 GiB',
    expectMemoryLimit,
    '60 % of the memory',
  ),
  evictPrefixes: setting(
    'evict-prefix PREFIXES',
    'evict unused keys with this prefix; repeat it, or use commas',
    expectEvictPrefixes,
  ),
  quotas: setting(
    'quota QUOTAS',
    'limit the memory of a prefix, as in logs:=2G; repeat it, or use commas',
    expectQuotas,
  ),
  acceptDataLoss: setting(
    'accept-data-loss BOOLEAN',
    'serve what is left after lost copies, as for a cache',
    expectBoolean,
    false,
  ),
  requestTimeoutMs: setting(
    'request-timeout-ms MS',
    'timeout of a request',
    whole(1, 600_000),
    defaults.requestTimeoutMs,
  ),
  tlsCertFile: setting('tls-cert FILE', 'certificate of this node; turns TLS on', expectFile),
  tlsKeyFile: setting('tls-key FILE', 'private key of the certificate', expectFile),
  tlsCaFile: setting('tls-ca FILE', 'CAs that sign for members and clients', expectFile),
  tlsClientAuth: setting('tls-client-auth BOOLEAN', 'clients need a certificate', expectBoolean, false),
  usersFile: setting('users FILE', 'users and their permissions; clients need a token', expectFile),
  clusterSecretFile: setting('cluster-secret FILE', 'secret that authenticates members', expectFile),
  transition: setting(
    'transition BOOLEAN',
    'also accept plain text and unauthenticated clients',
    expectBoolean,
    false,
  ),
  openAccess: setting(
    'open-access BOOLEAN',
    'without users, serve everybody also beyond loopback',
    expectBoolean,
    false,
  ),
  connectionsMax: setting(
    'max-connections N',
    'connections of clients to the port',
    whole(1, 1_000_000),
    defaults.connectionsMax,
  ),
  clientRequestsMax: setting(
    'max-client-requests N',
    'requests in flight on one connection',
    whole(1, 1_000_000),
    defaults.clientRequestsMax,
  ),
  handshakeTimeoutMs: setting(
    'handshake-timeout-ms MS',
    'time for the handshake of a connection',
    whole(1, 600_000),
    defaults.handshakeTimeoutMs,
  ),
  idleTimeoutMs: setting(
    'idle-timeout-ms MS',
    'close a connection that is idle for this long',
    whole(1, 86_400_000),
    defaults.idleTimeoutMs,
  ),
  tcpFrames: setting('tcp-frames BOOLEAN', 'busy streams bypass HTTP/2', expectBoolean, defaults.tcpFrames),
  httpPort: setting('http-port PORT', 'metrics, health and console, 0 = any', whole(0, portMax)),
  httpHost: setting('http-host HOST', 'address of the HTTP port', expectHost, defaults.httpHost),
  slowOperationMs: setting(
    'slow-operation-ms MS',
    'log operations that take longer, 0 = off',
    whole(0, 600_000),
    defaults.slowOperationMs,
  ),
  logLevel: setting('log-level LEVEL', 'trace to fatal, or silent', oneOf(logLevels), 'info'),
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
