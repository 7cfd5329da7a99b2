import { KvClient } from '@kv/client';

import type { OpenConnection } from './system.js';

/** A machine that is too slow for a load should show long latencies, and not time-outs. */
const timeoutMs = 30_000;
const read = { consistency: 'quorum' } as const;
const write = { consistency: 'quorum', previous: false } as const;

export const openKv: OpenConnection = async (endpoints) => {
  const client = new KvClient(endpoints, { timeoutMs });
  await client.ready();
  return {
    get: (key) => client.get(key, read),
    put: (key, value) => client.put(key, value, write),
    close: () => client.close(),
  };
};
