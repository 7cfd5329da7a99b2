import { startEtcd } from './etcd.js';
import { startKv, startKvWithGateway } from './kv.js';
import { startRedis } from './redis.js';

/** A peer's `program` must be on the PATH. */
export const systems = {
  kv: { start: () => startKv({ hasZones: false }), program: undefined },
  'kv-zone': { start: () => startKv({ hasZones: true }), program: undefined },
  gateway: { start: startKvWithGateway, program: undefined },
  etcd: { start: () => startEtcd({ electionTimeoutMs: 1_000 }), program: 'etcd' },
  'etcd-250': { start: () => startEtcd({ electionTimeoutMs: 250 }), program: 'etcd' },
  redis: { start: startRedis, program: 'redis-server' },
};

export type SystemName = keyof typeof systems;
