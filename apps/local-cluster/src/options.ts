import { resolve } from 'node:path';

import { checkNames, namesOf } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { GatewayOptions } from '@kv/redis';

import { nodesMax, portMax, readyTimeoutMs } from './limits.js';

export interface LocalClusterOptions {
  /**
   * The directory in which each node keeps its data, in a folder named by its id. It is created if needed.
   */
  readonly dataDirectory: string;
  /** The number of nodes. The default is 3. Their ids are node1, node2 and so on. */
  readonly nodes?: number;
  /** The port of node1. The other nodes take the next ports. The default is 50051, and 0 picks free ports. */
  readonly basePort?: number;
  /**
   * The port of node1 for the console and metrics. The other nodes take the next ports, and 0 picks free
   * ones. By default HTTP is off.
   */
  readonly httpPort?: number | undefined;
  /** Also starts a gateway for Redis clients on 127.0.0.1, in this process. Port 0 picks a free port. */
  readonly redis?:
    ({ readonly port: number } & Pick<GatewayOptions, 'keyPrefix' | 'allowNonAtomic'>) | undefined;
  /** The number of copies of each key. The default is 3, or the number of nodes if that is smaller. */
  readonly replicationFactor?: number;
  /** The nodes' `--durability`. The default is `always`. */
  readonly durability?: 'always' | 'interval' | 'os';
  /** The nodes' `--evict-prefix`. By default no key is evicted. */
  readonly evictPrefixes?: readonly string[] | undefined;
  /** The nodes' `--quota`, each as `PREFIX=BYTES`. By default there are none. */
  readonly quotas?: readonly string[] | undefined;
  /** Extra command-line arguments for every node, for example `['--snapshot-interval', '1']`. */
  readonly extraArguments?: readonly string[];
  /** Command-line arguments for Node itself, for example `['--import', 'file:///...']`. */
  readonly execArguments?: readonly string[];
  /** The time within which all nodes must serve, in milliseconds. The default is 60,000. */
  readonly readyTimeoutMs?: number;
  /** Aborts the start, and stops the nodes that are already running. */
  readonly signal?: AbortSignal;
}

export interface ResolvedOptions {
  readonly dataDirectory: string;
  readonly nodes: number;
  readonly basePort: number;
  readonly nodeArguments: readonly string[];
  readonly execArguments: readonly string[];
  readonly readyTimeoutMs: number;
}

const optionNames = namesOf<LocalClusterOptions>({
  dataDirectory: true,
  nodes: true,
  basePort: true,
  httpPort: true,
  redis: true,
  replicationFactor: true,
  durability: true,
  evictPrefixes: true,
  quotas: true,
  extraArguments: true,
  execArguments: true,
  readyTimeoutMs: true,
  signal: true,
});

/**
 * Applies the defaults.
 * @throws KvError `invalid-argument` if an option is unknown or out of range.
 */
export function resolveOptions(options: LocalClusterOptions): ResolvedOptions {
  checkNames(options, optionNames);
  const { nodes = 3, basePort = 50_051, replicationFactor = Math.min(3, nodes), durability } = options;
  checkRange('nodes', nodes, 1, nodesMax);
  if (basePort !== 0) checkRange('base-port', basePort, 1, portMax - nodes + 1);
  checkRange('http-port', options.httpPort ?? 0, 0, portMax - nodes + 1);
  checkRange('redis-port', options.redis?.port ?? 0, 0, portMax);
  if (options.dataDirectory === '') {
    throw new KvError('invalid-argument', '--data-dir must name a directory, it is empty');
  }
  checkRange('replication-factor', replicationFactor, 1, nodes);
  return {
    dataDirectory: resolve(options.dataDirectory),
    nodes,
    basePort,
    nodeArguments: [
      ...['--replication-factor', String(replicationFactor)],
      ...(durability === undefined ? [] : ['--durability', durability]),
      ...(options.evictPrefixes ?? []).map((prefix) => `--evict-prefix=${prefix}`),
      ...(options.quotas ?? []).map((quota) => `--quota=${quota}`),
      ...(options.extraArguments ?? []),
    ],
    execArguments: options.execArguments ?? [],
    readyTimeoutMs: options.readyTimeoutMs ?? readyTimeoutMs,
  };
}

function checkRange(name: string, value: number, least: number, most: number): void {
  if (Number.isInteger(value) && value >= least && value <= most) return;
  throw new KvError(
    'invalid-argument',
    `--${name} must be a whole number from ${least} to ${most}, not ${value}`,
  );
}
