/** A repeated request is carried out once: `npm start`, and in another terminal `node examples/idempotency-key.mjs`. */
import { randomUUID } from 'node:crypto';

import { KvClient } from '@kv/client';

const dayMs = 86_400_000;
const pending = { state: 'pending' };

/**
 * `once(id, work, recover)` gives `{ state: 'done', result }`, or `{ state: 'pending' }` while another call has the id. It runs `work` at
 * most once a day for each id. If `work` throws, the next call runs `recover`. If its process dies, so does the first call ten seconds later.
 *
 * No store can know whether the interrupted work took effect, or still will. So `recover` has to finish it in a way that is safe to repeat,
 * as by sending the payment provider the same idempotency key again. Without `recover`, such an id stays pending for the day.
 *
 * @param store with `valueEncoding: 'json'`
 */
export function createOnce(store) {
  return async function once(id, work, recover) {
    const key = `request:${id}`;
    // The lock lasts as long as this process works, which tells slow work from interrupted work.
    const lock = await store.tryLock(`lock:${key}`);
    if (lock === undefined) return (await store.get(key)) ?? pending;
    try {
      const claim = await store.put(key, pending, { ifAbsent: true, ttlMs: dayMs });
      const { value, version } = claim.applied ? claim : claim.current;
      const finish = claim.applied ? work : recover;
      if (value?.state === 'done' || finish === undefined) return value;
      const done = { state: 'done', result: (await finish(id)) ?? null };
      // A process that was frozen must not replace the result of its recovery.
      const stored = await store.put(key, done, { ifVersion: version, keepTtl: true });
      return stored.current?.value ?? done;
    } finally {
      // If the release fails, the lock expires by itself.
      await lock.release().catch(() => undefined);
    }
  };
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051', { valueEncoding: 'json' });
  const once = createOnce(client);
  // This stands for a payment provider, which charges once for each idempotency key.
  const receipts = new Map();
  const charge = async (idempotencyKey) => {
    if (!receipts.has(idempotencyKey)) {
      console.log('charging the card');
      receipts.set(idempotencyKey, { receipt: randomUUID() });
    }
    return receipts.get(idempotencyKey);
  };
  const chargeAndFail = async (idempotencyKey) => {
    await charge(idempotencyKey);
    throw new Error('the answer of the provider was lost');
  };
  const id = randomUUID();
  await once(id, chargeAndFail, charge).catch((error) => console.log(error.message));
  console.log(await once(id, charge, charge));
  await client.close();
}
