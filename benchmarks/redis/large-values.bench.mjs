/**
 * What large values cost other clients. A bystander starts 500 small gets and puts a second. Its p99 while a gateway writes and reads a
 * large value three times a second is divided by its p99 alone. Another built checkout, which must allow that size, is measured in turn.
 *
 *     node benchmarks/redis/large-values.bench.mjs [--against CHECKOUT] [--bytes 2500000] [--turns 5] [--turn-ms 5000]
 *
 * @quick --turns 1 --turn-ms 500
 */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { importFrom, inTurns, printRatio, steadyLoad, temporaryDirectory } from '../dist/harness/index.js';
import { serveParent, startWorker } from '../dist/harness/worker-process.js';
import { startGateway } from './programs.mjs';

const text = (byDefault) => ({ type: 'string', default: byDefault });
const { values: options } = parseArgs({
  options: { against: { type: 'string' }, bytes: text('2500000'), turns: text('5'), 'turn-ms': text('5000') },
});
const turnMs = Number(options['turn-ms']);
const intervalMs = 1_000 / 3;
const stops = [];

if (process.send === undefined) await compare();
else serveBystander();

async function compare() {
  const roots = [resolve(import.meta.dirname, '../..')];
  if (options.against !== undefined) roots.push(resolve(options.against));
  try {
    const sides = [];
    for (const root of roots) sides.push(await open(root));
    // V8 needs one turn to compile the code of the nodes and the gateway.
    await inTurns(sides, 1);
    const results = await inTurns(sides, Number(options.turns));
    for (const [index, turns] of results.entries())
      printRatio(
        `${roots[index]}: p99 beside ${options.bytes} bytes, against alone`,
        [turns.map(({ besideMs }) => besideMs), turns.map(({ aloneMs }) => aloneMs)],
        (ms) => `${ms.toFixed(1)} ms`,
      );
  } finally {
    for (const stop of stops.reverse()) await stop();
  }
}

/** Starts the programs of a checkout, and returns a function that measures one turn. */
async function open(root) {
  const { startLocalCluster } = await importFrom(root, 'apps/local-cluster');
  const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
  stops.push(() => cluster.stop());
  const gateway = await startGateway(root, cluster.endpoints);
  stops.push(gateway.stop);
  const redis = new Redis(gateway.port, '127.0.0.1');
  stops.push(() => redis.disconnect());
  const bystander = startWorker(new URL(import.meta.url));
  stops.push(() => bystander.stop());
  const value = randomBytes(Number(options.bytes));
  const p99Ms = () => bystander.call('p99Ms', { root, endpoints: cluster.endpoints, durationMs: turnMs });
  return async () => {
    const aloneMs = await p99Ms();
    const [besideMs] = await Promise.all([p99Ms(), writeAndRead(redis, value)]);
    return { aloneMs, besideMs };
  };
}

async function writeAndRead(redis, value) {
  const endMs = performance.now() + turnMs;
  while (performance.now() < endMs) {
    const interval = sleep(intervalMs);
    await redis.set('page', value);
    await redis.getBuffer('page');
    await interval;
  }
}

function serveBystander() {
  let client;
  serveParent({
    async p99Ms({ root, endpoints, durationMs }) {
      const { KvClient } = await importFrom(root, 'packages/client');
      client ??= new KvClient(endpoints);
      const load = steadyLoad((index) => {
        const key = `small:${index % 999}`;
        return index % 2 === 0 ? client.put(key, 'x') : client.get(key);
      }, 500);
      await sleep(durationMs);
      load.stop();
      const { p99Ms, failures } = load.take();
      if (failures.length > 0) throw failures[0];
      return p99Ms;
    },
  });
}
