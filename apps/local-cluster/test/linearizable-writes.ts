import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from '@jest/globals';
import { compareVersions, type KvClient, type Version } from '@kv/client';

import { range } from './in-flight.js';

const options = { consistency: 'linearizable' } as const;
const ttlMs = 3_600_000;

/**
 * The clients take turns to put and delete a key at LINEARIZABLE, one write at a time. Their reserved versions are then often too old,
 * so they also ask two owners for tickets. Versions must rise, and the next client must read each write.
 */
export async function writeLinearizably(clients: readonly KvClient[], name: string): Promise<void> {
  const key = `linearizable/${name}`;
  let last: Version | undefined;
  for (const round of range(24)) {
    const [writer, reader] = [clients[round % clients.length]!, clients[(round + 1) % clients.length]!];
    const kind = (['put', 'expiring put', 'delete'] as const)[round % 3]!;
    const value = `${kind} ${round}`;
    const beganAtMs = Date.now();
    const { version } = await (kind === 'delete'
      ? writer.delete(key, options)
      : writer.put(key, value, kind === 'put' ? options : { ...options, ttlMs }));
    if (last !== undefined) expect(compareVersions(version, last)).toBeGreaterThan(0);
    last = version;
    const entry = await reader.getEntry(key);
    if (kind === 'delete') expect(entry).toBeUndefined();
    else expect(entry).toMatchObject({ value, version });
    if (kind === 'expiring put') expect(entry!.expiresAtMs).toBeGreaterThanOrEqual(beganAtMs + ttlMs - 500);
    else expect(entry?.expiresAtMs).toBeUndefined();
  }
}

/** Today's client writes new keys without a pause while the task runs. No put may fail, and each must be stored. */
export async function putDuring(client: KvClient, prefix: string, task: () => Promise<void>): Promise<void> {
  const keys: string[] = [];
  let isOver = false;
  const write = async (): Promise<void> => {
    while (!isOver) {
      const key = `${prefix}/${keys.length}`;
      keys.push(key);
      await client.put(key, key);
      await sleep(5);
    }
  };
  await Promise.all([task(), write(), write()].map((work) => work.finally(() => (isOver = true))));
  expect(await client.getMany(keys)).toEqual(keys);
}
