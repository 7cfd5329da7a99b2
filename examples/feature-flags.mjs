/** Flags that every process reads from its own memory: `npm start`, and in another terminal `node examples/feature-flags.mjs`. */
import { createHash } from 'node:crypto';

import { KvClient } from '@kv/client';

const prefix = 'flag:';

/** Turns a feature on for so many percent of the users. The client needs `valueEncoding: 'json'`. */
export function setFlag(client, name, { percent }) {
  return client.put(prefix + name, { percent });
}

/** Resolves once all flags are here. In an outage of the cluster the last known flags stay in force. */
export async function openFlags(client) {
  const mirror = await client.mirror({ prefix });
  return {
    /** It sends no request, so it can be called anywhere. A flag that does not exist is off. */
    isOn: (name, user) => bucketOf(name, user) < (mirror.get(prefix + name)?.percent ?? 0),
    /** For a health page. It is undefined while the flags are current. */
    staleSinceMs: () => mirror.staleSinceMs,
    onChange: (listener) => mirror.onChange(listener),
    close: () => mirror.close(),
  };
}

/** A user has the same bucket in every process, and keeps a feature while its percentage grows. */
function bucketOf(name, user) {
  return createHash('sha256').update(`${name}/${user}`).digest().readUInt32BE() % 100;
}

if (process.argv[1] === import.meta.filename) {
  const client = new KvClient(process.env.KV_ENDPOINTS ?? '127.0.0.1:50051', { valueEncoding: 'json' });
  await setFlag(client, 'new-checkout', { percent: 0 });
  const flags = await openFlags(client);
  const users = ['ada', 'alan', 'barbara', 'edsger', 'grace', 'leslie'];
  for (const percent of [50, 100]) {
    const changed = new Promise((resolve) => flags.onChange(({ type }) => type === 'put' && resolve()));
    await setFlag(client, 'new-checkout', { percent });
    await changed;
    console.log(`at ${percent} %:`, users.filter((user) => flags.isOn('new-checkout', user)).join(', '));
  }
  await client.close();
}
