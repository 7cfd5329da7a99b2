/** A repeated request is carried out once: `npm start`, and in another terminal `node examples/idempotency-key.mjs`. */
import { randomUUID } from 'node:crypto';

import { KvClient } from '@kv/client';

const dayMs = 86_400_000;

/**
 * `once(id, work)` gives `{ state: 'done', result }`, or `{ state: 'pending' }` while another call has the id. If `work` throws or
 * its process dies, the id stays pending for a day: nobody knows whether the work took effect, so it is not repeated.
 *
 * @param store with `valueEncoding: 'json'`
 */
export function createOnce(store) {
  return async function once(id, work) {
    const key = `request:${id}`;
    const claim = await store.put(key, { state: 'pending' }, { ifAbsent: true, ttlMs: dayMs });
    if (!claim.applied) return claim.current.value;
    const done = { state: 'done', result: (await work()) ?? null };
    await store.put(key, done, { ifVersion: claim.version, keepTtl: true });
    return done;
  };
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051', { valueEncoding: 'json' });
  const once = createOnce(client);
  const id = randomUUID();
  const charge = async () => {
    console.log('charging the card');
    return { receipt: randomUUID() };
  };
  console.log(await once(id, charge));
  console.log(await once(id, charge));
  await client.close();
}
