/** Opens the clients that several tables use. */
import { EventEmitter } from 'node:events';

import type * as ClientPackage from '@kv/client';
import { type ChainableCommander, Redis } from 'ioredis';

import { importFrom } from '../harness/index.js';
import { type Order, orderSchema } from './inputs.js';
import type { BaseTools, Target } from './table.js';

export interface ClientTools extends BaseTools, Target {
  readonly client: ClientPackage.KvClient;
  readonly json: ClientPackage.KvClient<'utf8', 'json'>;
  readonly orders: ClientPackage.TypedClient<Order>;
  /** A listener passes its events to the operations through this. */
  readonly events: EventEmitter;
}

export interface RedisTools extends BaseTools, Target {
  readonly redis: Redis;
  readonly subscriber: Redis;
}

/** An expiry that no run reaches. */
export const ttlMs = 3_600_000;

/** A busy machine should show as a long turn, and not as a time-out. */
const timeoutMs = 60_000;

export async function openClient(target: Target): Promise<ClientTools> {
  const { KvClient } = (await importFrom(target.checkout, 'packages/client')) as typeof ClientPackage;
  const client = new KvClient(target.endpoints, { timeoutMs });
  const json = new KvClient(target.endpoints, { timeoutMs, valueEncoding: 'json' });
  return {
    ...target,
    client,
    json,
    orders: client.typed(orderSchema),
    events: new EventEmitter(),
    store: (key, text) => client.put(key, text, { previous: false }),
    close: () => Promise.all([client.close(), json.close()]),
  };
}

export function openRedis(target: Target): Promise<RedisTools> {
  const redis = new Redis(`redis://${target.endpoints[0]!}`);
  const subscriber = redis.duplicate();
  return Promise.resolve({
    ...target,
    redis,
    subscriber,
    store: (key, text) => redis.set(key, text),
    close: () => Promise.all([redis.quit(), subscriber.quit()]),
  });
}

/** Redis walks all its keys for a pattern, so it holds only those of one load. */
export async function openEmptyRedis(target: Target): Promise<RedisTools> {
  const tools = await openRedis(target);
  await tools.redis.flushall('SYNC');
  return tools;
}

/** Sends a pipeline or a transaction, and throws its first error. */
export async function execute(commands: ChainableCommander): Promise<void> {
  for (const [error] of (await commands.exec()) ?? []) if (error !== null) throw error;
}

export async function getJson(redis: Redis, key: string): Promise<object> {
  return JSON.parse((await redis.get(key))!) as object;
}
