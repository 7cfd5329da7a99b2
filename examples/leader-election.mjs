/** One process leads, and another takes over when it ends: `npm start`, and in two other terminals `node examples/leader-election.mjs`. */
import { setTimeout } from 'node:timers/promises';

import { KvClient } from '@kv/client';

/**
 * Waits to be elected and runs `lead({ token, signal })`, which has to stop when the signal aborts. If it stopped because the lock
 * was lost, this process stands for election again. Otherwise this gives what `lead` gave.
 */
export async function whileLeader(client, name, lead) {
  for (;;) {
    const lock = await elected(client, name);
    try {
      const result = await lead({ token: lock.token, signal: lock.signal });
      if (!lock.signal.aborted) return result;
    } catch (error) {
      if (!lock.signal.aborted) throw error;
    } finally {
      await lock.release();
    }
  }
}

/** A leader loses its lock in an outage of the cluster, so it has to outlast one. */
async function elected(client, name) {
  for (;;) {
    try {
      return await client.lock(`leader:${name}`);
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
      // A leader that was paused may wake up after its successor. Send the token with each write, and let the database refuse lower ones.
      console.log(`process ${process.pid} runs job ${job} with token ${token}`);
      await setTimeout(500, undefined, { signal });
    }
  });
  await client.close();
}
