import type { KvClient } from '@kv/client';
import type { SeededRandom } from '@kv/testing';

import type { SendCommand } from './gateway.js';
import type { Load, Operation } from './load.js';

export interface ApplicationClients {
  readonly client: KvClient;
  /** This client has the layout's short timeout. */
  readonly impatient: KvClient;
  readonly redis: SendCommand;
}

export const value = 'v'.repeat(100);

/** Adds the load that all scenes share: 113 operations a second, as a web application with a cache and counters makes them. */
export function startApplication(load: Load, { client, impatient, redis }: ApplicationClients): void {
  const page = (random: SeededRandom): string => popularKey('page', random);
  const counter = (random: SeededRandom): string => popularKey('count', random);
  const expiry = { ttlMs: 60_000 };

  load.add('get', 30, (random) => client.get(page(random)));
  load.add('get-one', 20, (random) => client.get(page(random), { consistency: 'one' }));
  load.add('put', 8, (random) => client.put(page(random), value, expiry));
  load.add('increment', 5, (random) => client.increment(counter(random)));
  load.add('lock', 1.5, (random) => lockAndRelease(client, rareKey('job', random)));
  load.add('transaction', 1.5, (random) => swap(client, [rareKey('left', random), rareKey('right', random)]));
  load.add('watch', 2, watchedPut(client));

  load.add('short-get', 25, (random) => impatient.get(page(random)));
  load.add('short-put', 5, (random) => impatient.put(page(random), value, expiry));
  load.add('short-increment', 5, (random) => impatient.increment(counter(random)));

  load.add('GET', 6, (random) => redis('GET', page(random)));
  load.add('SET', 2, (random) => redis('SET', page(random), value, 'EX', '60'));
  load.add('INCR', 2, (random) => redis('INCR', counter(random)));
}

/** Picks among a thousand keys with a Zipf distribution. */
function popularKey(prefix: string, random: SeededRandom): string {
  return `${prefix}:${Math.floor(1_000 ** random.float())}`;
}

/** Picks among so many keys that two operations hardly ever meet. */
export function rareKey(prefix: string, random: SeededRandom): string {
  return `${prefix}:${random.below(100_000)}`;
}

async function lockAndRelease(client: KvClient, key: string): Promise<void> {
  const lock = await client.lock(key, { timeoutMs: 5_000 });
  await lock.release();
}

export function swap(client: KvClient, [left, right]: readonly [string, string]): Promise<unknown> {
  return client.transaction(async (transaction) => {
    const values = await Promise.all([transaction.get(left), transaction.get(right)]);
    transaction.put(left, values[1] ?? '0');
    transaction.put(right, values[0] ?? '0');
  });
}

/** The returned operation lasts from a put until its event has reached a watch. */
export function watchedPut(client: KvClient): Operation {
  const prefix = 'setting:';
  const listeners = new Map<string, () => void>();
  const listen = async (): Promise<void> => {
    for await (const event of client.watch({ prefix })) if ('key' in event) listeners.get(event.key)?.();
  };
  void listen();
  return async () => {
    const key = `${prefix}${listeners.size}`;
    const heard = new Promise<void>((resolve) => listeners.set(key, resolve));
    await client.put(key, value);
    await heard;
  };
}
