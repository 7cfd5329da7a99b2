import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from '@jest/globals';
import type { KvClient } from '@kv/client';

/**
 * Every client holds a lock of its own until `work` is done, and competes with the others for a shared one. No lock may be lost, and
 * the shared one must have one holder at a time, with rising tokens.
 */
export async function lockDuring(clients: readonly KvClient[], work: () => Promise<void>): Promise<void> {
  const held = await Promise.all(clients.map((client, index) => client.lock(`lock/held by ${index}`)));
  const load = { isOver: false, holders: 0, token: 0 };
  const compete = async (client: KvClient): Promise<void> => {
    do {
      const lock = await client.lock('lock/shared');
      expect((load.holders += 1)).toBe(1);
      expect(lock.token).toBeGreaterThan(load.token);
      load.token = lock.token;
      await sleep(20);
      expect(lock.signal.reason).toBeUndefined();
      load.holders -= 1;
      await lock.release();
      await sleep(20);
    } while (!load.isOver);
  };
  await Promise.all(
    [work(), ...clients.map(compete)].map((each) => each.finally(() => (load.isOver = true))),
  );

  for (const [index, lock] of held.entries()) {
    expect(lock.signal.reason).toBeUndefined();
    for (const client of clients) expect(await client.tryLock(`lock/held by ${index}`)).toBeUndefined();
    await lock.release();
  }
}
