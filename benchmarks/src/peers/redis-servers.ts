import { findFreePorts } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import { type RunningProgram, startProgram } from './program.js';
import type { Durability, Servers } from './system.js';

const appendFsync = { always: 'always', interval: 'everysec' } as const;

/** Starts a primary and its replicas, each with an append-only file and without snapshots. The primary alone acknowledges a write. */
export async function startRedis(durability: Durability, replicas = 2): Promise<Servers & RunningProgram> {
  const firstPort = await findFreePorts(1 + replicas);
  const { pids, stop } = await startProgram('redis-server', {
    count: 1 + replicas,
    argumentsOf: (index, directory) => [
      ...['--port', String(firstPort + index), '--bind', '127.0.0.1', '--dir', directory, '--save', ''],
      ...['--appendonly', 'yes', '--appendfsync', appendFsync[durability], '--daemonize', 'no'],
      // Otherwise the primary waits five seconds before it serves its replicas.
      ...['--repl-diskless-sync-delay', '0'],
      ...(index === 0 ? [] : ['--replicaof', '127.0.0.1', String(firstPort)]),
    ],
    isReady: async () => (await replicasOnline({ host: '127.0.0.1', port: firstPort })) === replicas,
  });
  return { endpoints: [`127.0.0.1:${firstPort}`], pids, stop };
}

interface Address {
  readonly host: string;
  readonly port: number;
}

export async function replicasOnline(primary: Address): Promise<number> {
  return [...(await infoOf(primary, 'replication')).matchAll(/state=online/g)].length;
}

export async function infoOf(server: Address, section: string): Promise<string> {
  const redis = new Redis({ ...server, lazyConnect: true, retryStrategy: () => null });
  redis.on('error', () => undefined);
  try {
    await redis.connect();
    return await redis.info(section);
  } finally {
    redis.disconnect();
  }
}
