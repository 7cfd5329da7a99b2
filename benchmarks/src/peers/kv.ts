import { KvClient } from '@kv/client';

import type { Connection } from './system.js';

/** A machine that is too slow for a load should show long latencies, and not time-outs. */
const timeoutMs = 30_000;
const write = { previous: false };

/** Without a `consistency`, the client has its default levels. */
export async function openKv(endpoints: readonly string[], consistency?: 'quorum'): Promise<Connection> {
  const client = new KvClient(endpoints, { timeoutMs, consistency });
  await client.ready();
  return {
    get: (key) => client.get(key),
    put: (key, value) => client.put(key, value, write),
    close: () => client.close(),
  };
}
