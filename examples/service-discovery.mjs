/** Instances of a service are found while they live: `npm start`, and in another terminal `node examples/service-discovery.mjs`. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';

import { KvClient } from '@kv/client';

/** Each instance holds one permit of its service's lock. No lock has more permits, so a further instance waits until one leaves. */
const permits = 64;

/** Announces an address until the signal aborts. If the process dies, the address goes after `ttlMs`. */
export async function announce(client, service, address, { signal, ttlMs }) {
  while (!signal.aborted) {
    try {
      const lock = await client.lock(`service:${service}`, { permits, label: address, signal, ttlMs });
      const ended = AbortSignal.any([signal, lock.signal]);
      if (!ended.aborted) await once(ended, 'abort');
      await lock.release();
    } catch (error) {
      if (signal.aborted || error.code === 'closed') return;
      // An instance loses its permit in an outage of the cluster, so it has to outlast one.
      if (error.code !== 'unavailable' && error.code !== 'timeout') throw error;
      await setTimeout(1_000);
    }
  }
}

/** Gives the addresses of a service, and again whenever they may have changed. A new holder has no label for a moment. */
export async function* addressesOf(client, service) {
  for await (const { holders } of client.watchLock(`service:${service}`))
    yield [...new Set(holders.flatMap(({ label }) => label ?? []))].sort();
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051');
  const leaving = new AbortController();
  const instances = ['10.0.0.1:8080', '10.0.0.2:8080'].map((address) =>
    announce(client, 'search', address, { signal: leaving.signal }),
  );
  for await (const addresses of addressesOf(client, 'search')) {
    console.log('search runs at', addresses);
    if (addresses.length >= instances.length) leaving.abort();
    if (addresses.length === 0 && leaving.signal.aborted) break;
  }
  await Promise.all(instances);
  await client.close();
}
