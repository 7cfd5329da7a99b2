/**
 * Deposits on one key, on three nodes at durability `always`. Each deposit stores a marker with its id, as in the guide. One side adds by
 * `tx.increment`, and the other reads the balance and puts the sum. Four clients share the deposits in flight.
 *
 *     node benchmarks/transactions/deposits.bench.mjs [turns, 9] [nodes, 3]
 *
 * @quick 1
 */
import assert from 'node:assert/strict';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { compareRates, temporaryDirectory } from '../dist/harness/index.js';

const [turns = 9, nodes = 3] = process.argv.slice(2).map(Number);
const inFlight = 64;
/** A deposit that reads its balance waits for all others in flight, so a shorter turn would mostly measure its own end. */
const turnMs = 2_000;

const cluster = await startLocalCluster({
  nodes,
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  durability: 'always',
});
const clients = Array.from(
  { length: 4 },
  () => new KvClient(cluster.endpoints, { timeoutMs: 60_000, valueEncoding: 'json' }),
);
try {
  const sides = [
    depositsOn('incremented', (tx, key) => tx.increment(key)),
    depositsOn('read', async (tx, key) => tx.put(key, ((await tx.get(key)) ?? 0) + 1)),
  ];
  const title = `deposits on one key by tx.increment ÷ by tx.get and tx.put, ${inFlight} in flight, rate`;
  await compareRates(title, sides, turns, turnMs);
  for (const { key, count } of sides) assert.equal(await clients[0].get(key), count);
} finally {
  await Promise.all(clients.map((client) => client.close()));
  await cluster.stop();
}

function depositsOn(key, add) {
  const side = { key, count: 0, inFlight, operation };
  function operation() {
    const marker = `${key}:${(side.count += 1)}`;
    return clients[side.count % clients.length].transaction(async (tx) => {
      if (await tx.has(marker)) return;
      tx.put(marker, 1, { ttlMs: 86_400_000 });
      await add(tx, key);
    });
  }
  return side;
}
