import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import { messageOf } from '../../harness/index.js';
import { infoOf, replicasOnline } from '../../peers/redis-servers.js';
import { sentinelHost, serverHosts, startOn } from '../hosts.js';
import { type Client, repeated, type System } from './system.js';

const name = 'main';
const firstPrimary = { host: serverHosts[0]!, port: 6379 };
const sentinels = [26379, 26380, 26381].map((port) => ({ host: sentinelHost, port }));

/** The three Sentinels have a host of their own, which is their best case: no fault costs them a vote. */
export async function startRedis(): Promise<System> {
  const stopServers = await startOn(
    serverHosts,
    serverCommandOf,
    async () => (await replicasOnline(firstPrimary)) === 2,
  );
  const stopSentinels = await startOn(
    sentinels.map(({ host }) => host),
    sentinelCommandOf,
    async () => {
      const states = await Promise.all(sentinels.map((sentinel) => infoOf(sentinel, 'sentinel')));
      return states.every((state) => state.includes('slaves=2,sentinels=3'));
    },
  );
  // With these options ioredis leaves a frozen primary as soon as the Sentinels have replaced it.
  const options = {
    sentinels,
    name,
    failoverDetector: true,
    disconnectTimeout: 10,
    retryStrategy: () => 20,
    maxRetriesPerRequest: null,
  };
  return {
    findLeader: async () => /address=([\d.]+)/.exec(await infoOf(sentinels[0]!, 'sentinel'))![1]!,
    connect: () => clientOf(new Redis(options)),
    stop: () => stopSentinels().then(stopServers),
  };
}

/** ioredis itself resends commands after a lost connection. This client also repeats those that were refused. */
export function clientOf(redis: Redis): Client {
  redis.on('error', () => undefined);
  // `failoverDetector` ends a client for good if it fires during a reconnection.
  const reconnect = (): void => void redis.connect().catch(() => undefined);
  redis.on('end', reconnect);
  const isRefusal = (error: unknown): boolean =>
    /^(NOREPLICAS|READONLY|TRYAGAIN|Connection is closed)/.test(messageOf(error));
  return {
    get: (key) => repeated(() => redis.get(key), isRefusal),
    put: (key, value) => repeated(() => redis.set(key, value), isRefusal),
    increment: (key) => repeated(() => redis.incr(key), isRefusal),
    close: () => redis.off('end', reconnect).disconnect(),
  };
}

function serverCommandOf(index: number, directory: string): string[] {
  return [
    ...['redis-server', '--protected-mode', 'no', '--dir', directory, '--save', ''],
    ...['--appendonly', 'yes', '--appendfsync', 'always', '--repl-diskless-sync-delay', '0'],
    ...['--min-replicas-to-write', '1', '--min-replicas-max-lag', '1', '--shutdown-timeout', '0'],
    ...(index === 0 ? [] : ['--replicaof', firstPrimary.host, String(firstPrimary.port)]),
  ];
}

function sentinelCommandOf(index: number, directory: string): string[] {
  const file = join(directory, 'sentinel.conf');
  const lines = [
    `port ${sentinels[index]!.port}`,
    `sentinel monitor ${name} ${firstPrimary.host} ${firstPrimary.port} 2`,
    // Sentinels ping once a second, so at 1,000 ms they sometimes depose the new primary too.
    `sentinel down-after-milliseconds ${name} 1200`,
    `sentinel failover-timeout ${name} 3000`,
  ];
  writeFileSync(file, lines.join('\n'));
  return ['redis-server', file, '--sentinel'];
}
