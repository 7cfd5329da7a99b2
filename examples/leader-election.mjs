/** One process leads, and another takes over when it ends: `npm start`, and in two other terminals `node examples/leader-election.mjs`. */
import { setTimeout } from 'node:timers/promises';

import { KvClient } from '@kv/client';

/**
 * Waits to be elected and runs `lead(lock)`, which has to stop when `lock.signal` aborts. If it stopped because the lock was lost, this
 * process stands for election again. Otherwise this gives what `lead` gave. `client.watchLock('leader:NAME')` shows the leader's `label`.
 */
export async function whileLeader(client, name, lead, { label } = {}) {
  for (;;) {
    const lock = await elected(client, name, label);
    try {
      const result = await lead(lock);
      if (!lock.signal.aborted) return result;
    } catch (error) {
      if (!lock.signal.aborted) throw error;
    } finally {
      await lock.release();
    }
  }
}

/** A leader loses its lock in an outage of the cluster, so it has to outlast one. */
async function elected(client, name, label) {
  for (;;) {
    try {
      return await client.lock(`leader:${name}`, { label });
    } catch (error) {
      if (error.code !== 'unavailable' && error.code !== 'timeout') throw error;
      await setTimeout(1_000);
    }
  }
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051');
  await whileLeader(client, 'scheduler', async ({ token, signal }) => {
    for (let job = 1; job <= Number(process.env.JOBS ?? 10); job += 1) {
      // A leader that was paused may wake up after its successor. Guard writes to this store with the lock's `requireIn`.
      // Send the token with each write to another database, and let that refuse lower ones.
      console.log(`process ${process.pid} runs job ${job} with token ${token}`);
      await setTimeout(500, undefined, { signal });
    }
  });
  await client.close();
}
