import { expect } from '@jest/globals';
import type { KvClient } from '@kv/client';

import { range } from './in-flight.js';

const counterCount = 12;

/** Each client adds to every counter by `tx.increment`, alone and with a marker. */
export async function depositByIncrements(clients: readonly KvClient[], prefix: string): Promise<void> {
  const client = clients[0]!;
  const counters = range(counterCount).map((index) => `${prefix}/counter/${index}`);
  const deposits = counters.flatMap((counter) =>
    clients.map(async (each, index) => {
      await each.transaction((tx) => tx.increment(counter, 1, { ttlMs: 3_600_000 }));
      await each.transaction(async (tx) => {
        expect(await tx.has(`${counter}/${index}`)).toBe(false);
        tx.put(`${counter}/${index}`, 'text');
        tx.increment(counter, 10);
      });
    }),
  );
  await Promise.all(deposits);
  for (const counter of counters) {
    const entry = { value: String(11 * clients.length), expiresAtMs: expect.any(Number) };
    expect(await client.getEntry(counter)).toMatchObject(entry);
    const key = `${counter}/0`;
    const failure = { reason: 'not-a-counter', outcome: 'not-applied', key };
    await expect(client.transaction((tx) => tx.increment(key))).rejects.toMatchObject(failure);
  }
}

/** Sends commits with an increment while their keys are held, and reads their effects at one instant. */
export async function commitIncrements(client: KvClient, prefix: string): Promise<void> {
  const commits = range(counterCount).map(async (index) => {
    const [key, other] = [`${prefix}/${index}`, `${prefix}/${index}/other`];
    await client.put(key, '1');
    const hold = await client.holdKeys([key, other]);
    const writes = [{ type: 'put', key: other, value: 'new' } as const, { type: 'increment', key } as const];
    expect(await client.commit({ writes })).toMatchObject({ applied: true });
    hold.release();
    expect(await client.getAtomic([key, other])).toMatchObject([{ value: '2' }, { value: 'new' }]);
  });
  await Promise.all(commits);
}
