import { join } from 'node:path';

import { startGateway } from '@kv/redis';

import { prepareDirectory, readShape, requireSameShape } from './data-directory.js';
import { createLocalNode, type LocalNode } from './node-process.js';
import { type LocalClusterOptions, resolveOptions } from './options.js';
import { chooseHttpPort, findFreePorts, portsFrom, requireFreePorts } from './ports.js';

export interface LocalCluster {
  /** The nodes in the order of their ids: node1, node2 and so on. */
  readonly nodes: readonly LocalNode[];
  /** The `host:port` of each node, to pass to a client. */
  readonly endpoints: readonly string[];
  /** The URL of each node's console. The list is empty unless `httpPort` was given. */
  readonly consoleUrls: readonly string[];
  /** The gateway's URL, `redis://127.0.0.1:PORT`, if `redis` was given. */
  readonly redisUrl?: string | undefined;
  /**
   * Stops the gateway and then all nodes: with SIGTERM, and with SIGKILL after 10 seconds. The data stays.
   */
  stop(): Promise<void>;
}

/**
 * Starts node processes on 127.0.0.1, and resolves when all of them serve. If one fails, none is left
 * running.
 *
 * @throws KvError `invalid-argument` for bad options, or for data of another node count or base port.
 * @throws KvError `unavailable` if a port is busy, or if a node ends. The message has the end of its log.
 * @throws KvError `internal` if the directory is not writable, or `timeout` if a node does not serve in time.
 * @throws The reason of `signal`, if that is aborted.
 *
 * @example
 * const cluster = await startLocalCluster({ dataDirectory: 'kv-data', basePort: 0 });
 * console.log(cluster.endpoints);
 * await cluster.stop();
 */
export async function startLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const { signal } = options;
  const resolved = resolveOptions(options);
  const { dataDirectory, nodes: count } = resolved;
  const old = await readShape(dataDirectory);
  const basePort =
    resolved.basePort === 0 ? (old?.basePort ?? (await findFreePorts(count))) : resolved.basePort;
  const shape = { nodes: count, basePort };
  requireSameShape(dataDirectory, old, shape);
  await requireFreePorts(basePort, count);
  if (options.redis?.port) await requireFreePorts(options.redis.port, 1, '--redis-port');
  const httpPorts =
    options.httpPort === undefined ? [] : portsFrom(await chooseHttpPort(options.httpPort, shape), count);
  const httpFlags = httpPorts.map((port) => ['--http-port', String(port)]);

  const members = portsFrom(basePort, count).map((port, index) => ({ id: `node${index + 1}`, port }));
  await prepareDirectory(
    dataDirectory,
    members.map(({ id }) => id),
    shape,
  );
  const peers = members.map(({ id, port }) => `${id}@127.0.0.1:${port}`).join(',');
  const nodes = members.map(({ id, port }, index) =>
    createLocalNode({
      id,
      port,
      dataDirectory: join(dataDirectory, id),
      arguments: ['--peers', peers, ...(httpFlags[index] ?? []), ...resolved.nodeArguments],
      execArguments: resolved.execArguments,
    }),
  );
  const endpoints = nodes.map(({ address }) => address);
  const gateway = options.redis && (await startGateway({ ...options.redis, endpoints }));
  const cluster: LocalCluster = {
    nodes,
    endpoints,
    redisUrl: gateway && `redis://${gateway.host}:${gateway.port}`,
    consoleUrls: httpPorts.map((port) => `http://127.0.0.1:${port}/`),
    async stop() {
      await gateway?.stop();
      await Promise.all(nodes.map((node) => node.stop()));
    },
  };
  try {
    signal?.throwIfAborted();
    for (const node of nodes) node.start();
    const wait = { timeoutMs: resolved.readyTimeoutMs, ...(signal === undefined ? {} : { signal }) };
    await Promise.all(nodes.map((node) => node.waitUntilServing(wait)));
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}
