/**
 * The delay and the rate of pub/sub through two gateways, beside Redis. One ioredis client publishes messages of 100 bytes at one gateway,
 * and another receives them at the other. Redis has no replicas. Then the nodes are frozen in turn. The last part runs for longer than the messages stay in the cluster, and
 * then measures how long the first subscription of a gateway takes.
 *
 *     node benchmarks/redis/pubsub.bench.mjs [turns, 5] [seconds of the last part, 40] [durability, always]
 *
 * @quick 1 1
 * @needs redis-server
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { startLocalCluster } from '@kv/local-cluster';
import { Redis } from 'ioredis';

import {
  inTurns,
  print,
  printRatio,
  quantile,
  steadyLoad,
  temporaryDirectory,
} from '../dist/harness/index.js';
import { startRedis } from '../dist/peers/redis-servers.js';
import { startGateway } from './programs.mjs';

const turns = Number(process.argv[2] ?? 5);
const sustainedMs = 1_000 * Number(process.argv[3] ?? 40);
const durability = process.argv[4] ?? 'always';
const turnMs = 3_000;
const inMs = (ms) => `${ms.toFixed(1)} ms`;

const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0, durability });
const stops = [() => cluster.stop()];
try {
  const gateways = [];
  for (let count = 0; count < 2; count += 1) {
    const { port, stop } = await startGateway(`${import.meta.dirname}/../..`, cluster.endpoints);
    stops.push(stop);
    gateways.push(port);
  }
  const redis = await startRedis('interval', 0);
  stops.push(() => redis.stop());
  const redisPort = Number(redis.endpoints[0].split(':')[1]);
  const sides = [await pairOn(...gateways), await pairOn(redisPort, redisPort)];

  // V8 needs this load to compile the code of the nodes and the gateways.
  for (const side of sides) await side(2_000, turns * turnMs);
  for (const perSecond of [50, 1_000, 10_000]) {
    const results = await inTurns(
      sides.map((side) => () => side(perSecond, turnMs)),
      turns,
    );
    for (const [name, share] of [
      ['median', 0.5],
      ['p99', 0.99],
    ]) {
      const delays = results.map((runs) => runs.map((run) => quantile(run.delays, share)));
      printRatio(`${perSecond} a second, ${name} delay, gateways ÷ Redis`, delays, inMs);
    }
  }
  for (const { id, pid } of cluster.nodes.slice(0, turns)) {
    const run = sides[0](200, 2 * turnMs);
    await sleep(turnMs / 3);
    process.kill(pid, 'SIGSTOP');
    const { delays } = await run.finally(() => process.kill(pid, 'SIGCONT'));
    const median = inMs(quantile(delays, 0.5));
    const longest = inMs(quantile(delays, 1));
    print(`200 a second while ${id} freezes: median delay ${median}, longest ${longest}`);
    await sleep(turnMs);
  }
  for (const perSecond of [10_000, 30_000]) {
    const { delays, rate } = await sides[0](perSecond, sustainedMs);
    const [median, p99] = [0.5, 0.99].map((share) => inMs(quantile(delays, share)));
    print(
      `${perSecond} a second offered for ${sustainedMs} ms: ${Math.round(rate)} delivered, median ${median}, p99 ${p99}`,
    );
  }
  const startMs = performance.now();
  await connect(gateways[0]).subscribe('other');
  print(`the first subscription of a gateway after that: ${inMs(performance.now() - startMs)}`);
} finally {
  for (const stop of stops.reverse()) await stop();
}

function connect(port) {
  const client = new Redis({ host: '127.0.0.1', port, retryStrategy: () => null });
  stops.push(() => client.disconnect());
  return client;
}

/** Returns a function that publishes at a steady rate. It throws unless every message arrives once and in order. */
async function pairOn(publisherPort, subscriberPort) {
  const [publisher, subscriber] = [connect(publisherPort), connect(subscriberPort)];
  await subscriber.subscribe('news');
  return async (perSecond, forMs) => {
    const sentAt = [];
    const delays = [];
    let misplaced = 0;
    subscriber.removeAllListeners('message').on('message', (_, message) => {
      if (Number(message) !== delays.length) misplaced += 1;
      delays.push(performance.now() - sentAt[Number(message)]);
    });
    const load = steadyLoad((number) => {
      sentAt.push(performance.now());
      return publisher.publish('news', String(number).padEnd(100));
    }, perSecond);
    await sleep(forMs);
    load.stop();
    for (let count = -1; delays.length < sentAt.length && delays.length > count; await sleep(1_000))
      count = delays.length;
    const { failures } = load.take();
    if (misplaced > 0 || delays.length !== sentAt.length)
      throw new Error(`${delays.length} of ${sentAt.length} arrived, ${misplaced} out of order`, {
        cause: failures[0],
      });
    return { delays, rate: (1_000 * delays.length) / (sentAt.at(-1) + delays.at(-1) - sentAt[0]) };
  };
}
