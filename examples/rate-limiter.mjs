/** One limit for all processes of an application: `npm start`, and in another terminal `node examples/rate-limiter.mjs`. */
import { KvClient } from '@kv/client';

/** Allows each user `limit` requests in a window that begins with their first one. */
export function createRateLimiter(store, { limit, windowMs }) {
  return async function isAllowed(user) {
    // The time to live applies only when the counter is created, so later requests do not prolong the window.
    const requests = await store.increment(`rate:${user}`, 1, { ttlMs: windowMs });
    return requests <= limit;
  };
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051');
  const isAllowed = createRateLimiter(client, { limit: 3, windowMs: 10_000 });
  for (let request = 1; request <= 5; request += 1) {
    console.log(`request ${request}:`, (await isAllowed('ada')) ? 'allowed' : 'too many requests');
  }
  await client.close();
}
