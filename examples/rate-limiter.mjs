/** One limit for all processes of an application: `npm start`, and in another terminal `node examples/rate-limiter.mjs`. */
import { KvClient } from '@kv/client';

const slicesPerWindow = 10;

/**
 * `isAllowed(user, cost)` lets each user spend at most `limit` in any span of `windowMs`. A refused request spends nothing.
 *
 * Each tenth of the window has a counter, so a cost counts for up to a tenth longer than the window. The clocks of your processes
 * must agree to within that tenth. Give each limiter a namespace of its own.
 */
export function createRateLimiter(store, { limit, windowMs, nowMs = Date.now }) {
  // The further second covers a key that expires a little early.
  const expiry = { ttlMs: 2 * windowMs + 1_000 };

  return async function isAllowed(user, cost = 1) {
    if (!Number.isSafeInteger(cost) || cost < 0)
      throw new RangeError(`the cost must be a whole number of at least 0, but is ${cost}`);
    if (cost > limit) return false;
    const slice = Math.floor((nowMs() * slicesPerWindow) / windowMs);
    const keyAt = (offset) => `rate:${user}:${slice + offset}`;
    const earlierKeys = Array.from({ length: slicesPerWindow }, (_, index) => keyAt(-1 - index));

    // A request counts itself before it reads, so of two concurrent requests at least one sees the other.
    const inSlice = await store.increment(keyAt(0), cost, expiry);
    // The other request may be in the next slice already.
    const others = await store.getMany([...earlierKeys, keyAt(1)]);
    const spent = others.reduce((sum, count) => sum + Number(count ?? 0), inSlice);
    if (spent <= limit) return true;
    await store.increment(keyAt(0), -cost, expiry);
    return false;
  };
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051');
  const isAllowed = createRateLimiter(client, { limit: 10, windowMs: 10_000 });
  for (const cost of [4, 4, 4, 2, 1]) {
    console.log(`a request that costs ${cost}:`, (await isAllowed('ada', cost)) ? 'allowed' : 'refused');
  }
  await client.close();
}
