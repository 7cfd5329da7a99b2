/** An application that checks its writes, until the key `load:stop` appears. It prints each failure, and its counts as the last line. */
import { setTimeout as sleep } from 'node:timers/promises';

import { KvClient } from '@kv/client';

const client = new KvClient(process.env.KV_ENDPOINTS, { tls: { caFile: '/etc/kv/ca.crt' } });
const acknowledged = [];
const counts = { operations: 0, slowestMs: 0, failed: 0, lost: 0 };

await client.ready();
console.log('started');
await Promise.all([0, 1].map(work));
for (let first = 0; first < acknowledged.length; first += 100) {
  const keys = acknowledged.slice(first, first + 100);
  const values = await Promise.all(keys.map((key) => client.get(key)));
  counts.lost += keys.filter((key, index) => values[index] !== key).length;
}
console.log(JSON.stringify(counts));
await client.close();

async function work(worker) {
  const [counter, left, right] = ['counter', 'left', 'right'].map((name) => `load:${name}:${worker}`);
  for (let round = 1; !(await counted(() => client.has('load:stop'))); round += 1) {
    const key = `load:key:${worker}:${round}`;
    await counted(() => client.put(key, key).then(() => acknowledged.push(key)));
    await counted(async () => expect(counter, await client.increment(counter), round));
    await counted(() =>
      client.transaction(async (transaction) => {
        for (const half of [left, right]) {
          expect(half, (await transaction.get(half)) ?? 0, round - 1);
          transaction.put(half, String(round));
        }
      }),
    );
    await sleep(200);
  }
}

function expect(key, value, expected) {
  if (Number(value) !== expected) throw new Error(`${key} is ${value} instead of ${expected}`);
}

async function counted(operation) {
  const startMs = Date.now();
  try {
    return await operation();
  } catch (error) {
    if (++counts.failed <= 20)
      console.log(`${new Date().toISOString()} ${error.code} ${error.outcome} ${error.message}`);
    return undefined;
  } finally {
    counts.operations += 1;
    counts.slowestMs = Math.max(counts.slowestMs, Date.now() - startMs);
  }
}
