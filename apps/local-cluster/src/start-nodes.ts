import { join } from 'node:path';

import { checkNoOptions, detachable } from '@kv/arguments';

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

/** Does what `startLocalCluster` does, but starts no gateway. */
export async function startNodes(options: Omit<LocalClusterOptions, 'redis'>): Promise<LocalCluster> {
  const { signal } = options;
  const resolved = resolveOptions(options);
  const { dataDirectory, nodes: count } = resolved;
  const old = await readShape(dataDirectory);
  const basePort =
    resolved.basePort === 0 ? (old?.basePort ?? (await findFreePorts(count))) : resolved.basePort;
  const shape = { nodes: count, basePort };
  requireSameShape(dataDirectory, old, shape);
  await requireFreePorts(basePort, count);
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
  const cluster: LocalCluster = {
    nodes,
    endpoints: nodes.map(({ address }) => address),
    consoleUrls: httpPorts.map((port) => `http://127.0.0.1:${port}/`),
    stop: detachable(async (rest) => {
      checkNoOptions(rest);
      await Promise.all(nodes.map((node) => node.stop()));
    }),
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
