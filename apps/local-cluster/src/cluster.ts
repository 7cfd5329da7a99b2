import { checkNoOptions, detachable } from '@kv/arguments';
import { startGateway } from '@kv/redis';

import { type LocalClusterOptions, resolveOptions } from './options.js';
import { requireFreePorts } from './ports.js';
import { type LocalCluster, startNodes } from './start-nodes.js';

export type { LocalCluster };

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
  // Bad options are refused before any port is tried.
  resolveOptions(options);
  const { redis } = options;
  if (redis?.port) await requireFreePorts(redis.port, 1, '--redis-port');
  const cluster = await startNodes(options);
  if (!redis) return cluster;
  try {
    const gateway = await startGateway({ ...redis, endpoints: cluster.endpoints });
    const stop = detachable(async (rest) => {
      checkNoOptions(rest);
      await gateway.stop();
      await cluster.stop();
    });
    return { ...cluster, redisUrl: `redis://${gateway.host}:${gateway.port}`, stop };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}
