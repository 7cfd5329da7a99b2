/** Instances of a service are found while they live: `npm start`, and in another terminal `node examples/service-discovery.mjs`. */
import { setTimeout } from 'node:timers/promises';

import { KvClient } from '@kv/client';

const prefixOf = (service) => `service:${service}/`;

/** Announces an address until `leave()` is called. If the process dies, the key expires. */
export async function register(client, service, address, { ttlMs = 10_000 } = {}) {
  const key = prefixOf(service) + address;
  const left = new AbortController();
  const announce = () => client.put(key, address, { ttlMs });
  async function keepAlive() {
    while (await setTimeout(ttlMs / 3, true, { signal: left.signal }).catch(() => false)) {
      try {
        // After an outage that was longer than its time to live, the key has to be written again.
        if (!(await client.touch(key, { ttlMs }))) await announce();
      } catch (error) {
        // The next round tries again, unless the client was closed.
        if (error.code === 'closed') return;
      }
    }
  }
  await announce();
  const keptAlive = keepAlive();
  return {
    async leave() {
      left.abort();
      // A renewal that is in flight could write the key again.
      await keptAlive;
      await client.delete(key);
    },
  };
}

/** Gives the addresses of a service, and again whenever they change. An instance that died goes about two seconds after its expiry. */
export async function* addressesOf(client, service) {
  const addresses = new Map();
  let isSynced = false;
  let given;
  for await (const event of client.watch({ prefix: prefixOf(service) })) {
    if (event.type === 'put') addresses.set(event.key, event.value);
    else if (event.type === 'gone') addresses.delete(event.key);
    else isSynced = event.type === 'synced';
    // Before `synced` the list may be incomplete.
    if (!isSynced) continue;
    const list = [...addresses.values()].sort();
    // A renewal is a `put` that changes no address.
    if (list.join() === given) continue;
    given = list.join();
    yield list;
  }
}

if (process.argv[1] === import.meta.filename) {
  const endpoints = process.env.KV_ENDPOINTS ?? '127.0.0.1:50051';
  const [client, dying] = [new KvClient(endpoints), new KvClient(endpoints)];
  const instance = await register(client, 'search', '10.0.0.1:8080');
  await register(dying, 'search', '10.0.0.2:8080', { ttlMs: 1_000 });
  for await (const addresses of addressesOf(client, 'search')) {
    console.log('search runs at', addresses);
    if (addresses.length === 0) break;
    // One instance ends without a word, and then the other leaves in order.
    await dying.close();
    if (!addresses.includes('10.0.0.2:8080')) await instance.leave();
  }
  await client.close();
}
