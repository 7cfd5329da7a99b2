/**
 * The cost of watches and mirrors on three nodes at durability `always`. A ratio is the median of short turns, since a machine's speed
 * changes from second to second. Where `etcd` or `redis-server` is not on the PATH, the part that needs it is left out.
 *
 *     node benchmarks/watches/watches.bench.mjs [latency] [get] [puts] [reads] [sync]     (default: all)
 *
 * @quick get
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import {
  fill,
  inTurns,
  median,
  megabytes,
  metricOfEach,
  rateOf,
  printRatio,
  temporaryDirectory,
  until,
} from '../dist/harness/index.js';
import { startEtcd } from '../dist/peers/etcd-servers.js';
import { openEtcd, watchEtcd } from '../dist/peers/etcd.js';
import { openIoredis } from '../dist/peers/ioredis.js';
import { versionOf } from '../dist/peers/program.js';
import { startRedis } from '../dist/peers/redis-servers.js';

const parts = {
  latency: latencyBesideEtcd,
  get: getBesideRedis,
  puts: putsBesideWatches,
  reads: readsOfOneChange,
  sync: untilSynced,
};
const turns = 9;
const watchers = 1_000;
/** On two cores V8 needs this long to compile the nodes' code, and slows the load down meanwhile. */
const compileMs = 8_000;
/** A node reads a key for its watches at most every 10 ms. Changes that come faster would measure that rest. */
const changePauseMs = 25;
const value = 'v'.repeat(100);
const plain = { previous: false };

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts);
const unknownName = names.find((name) => !Object.hasOwn(parts, name));
if (unknownName !== undefined) {
  console.error(`there is no part "${unknownName}": choose among ${Object.keys(parts).join(', ')}`);
  process.exit(2);
}

const cluster = await startLocalCluster({
  dataDirectory: temporaryDirectory(),
  basePort: 0,
  httpPort: 0,
  durability: 'always',
});
const client = new KvClient(cluster.endpoints, { timeoutMs: 30_000 });
try {
  for (const name of names) await parts[name]();
} finally {
  await client.close();
  await cluster.stop();
}

/** In both systems the writer and the watcher have connections of their own, and one put is in flight. */
async function latencyBesideEtcd() {
  if (versionOf('etcd') === undefined) return console.log('etcd is not installed');
  const servers = await startEtcd();
  const watcher = new KvClient(cluster.endpoints);
  try {
    const etcd = await openEtcd(servers.endpoints);
    const [ours, theirs] = [(...entry) => client.put(...entry, plain), etcd.put].map(eventTimer);
    await follow(watcher.watch({ prefix: 'latency/' }), ours.onValue);
    const endWatch = await watchEtcd(servers.endpoints, 'latency/0', theirs.onValue);
    // A change every 25 ms would leave the code of a watch uncompiled for minutes.
    for (const { put } of [ours, theirs])
      await rateOf((number) => put(`latency/${number % 1_000}`, value), {
        inFlight: 16,
        forMs: compileMs / 2,
      });
    const figures = await compare([ours.medianMs, theirs.medianMs]);
    printRatio(
      "from the start of a put to its event ÷ etcd's, median time",
      figures,
      (ms) => `${ms.toFixed(2)} ms`,
    );
    endWatch();
    await etcd.close();
  } finally {
    await watcher.close();
    await servers.stop();
  }
}

function eventTimer(put) {
  let awaited;
  let count = 0;
  async function timeMs() {
    const told = new Promise(
      (resolve) => (awaited = { value: `${count++}`.padEnd(value.length, 'v'), resolve }),
    );
    const startMs = performance.now();
    const [toldAtMs] = await Promise.all([told, put('latency/0', awaited.value)]);
    return toldAtMs - startMs;
  }
  return {
    put,
    onValue: (told) => told === awaited?.value && awaited.resolve(performance.now()),
    async medianMs() {
      const times = [];
      while (times.length < 31) times.push(await sleep(changePauseMs).then(timeMs));
      return median(times);
    },
  };
}

async function getBesideRedis() {
  if (versionOf('redis-server') === undefined) return console.log('redis-server is not installed');
  const keys = Array.from({ length: 10_000 }, (_, number) => `get/${number}`);
  const servers = await startRedis('always');
  try {
    const redis = await openIoredis(servers.endpoints);
    await Promise.all(keys.map((key) => redis.put(key, value)));
    await fill(client, keys.length, (number) => [keys[number], value]);
    const mirror = await client.mirror({ prefix: 'get/' });
    const mirrorRate = () => {
      const startMs = performance.now();
      let count = 0;
      for (; performance.now() - startMs < 300; count += keys.length)
        for (const key of keys) check(mirror.get(key));
      return (count * 1_000) / (performance.now() - startMs);
    };
    const redisGet = async (number) => check(await redis.get(keys[number % keys.length]));
    const redisRate = () => rateOf(redisGet, { inFlight: 1, forMs: 500 });
    printRatio('mirror.get ÷ an awaited ioredis GET, rate', await compare([mirrorRate, redisRate]));
    mirror.close();
    await redis.close();
  } finally {
    await servers.stop();
  }
}

/** Using the result also keeps V8 from leaving the look-up out. */
function check(read) {
  if (read?.length !== value.length) throw new Error(`a key was read as ${read}`);
}

/** A turn lasts whole seconds, because each watch gets a mark every second. This process reads the marks, too. */
async function putsBesideWatches() {
  const put = (number) => client.put(`put/${number % 10_000}`, value, plain);
  const rate = (forMs = 2_000) => rateOf(put, { inFlight: 256, forMs });
  await rate(compileMs);
  const watched = () => whileWatched((number) => `other/${number}/`, undefined, rate);
  printRatio(
    `puts with ${watchers} watches on other prefixes ÷ without, rate`,
    await compare([watched, rate]),
  );
}

/** The coordinator of a put decides when each owner gets it, and so when the notices arrive. Both kinds of coordinator are measured. */
async function readsOfOneChange() {
  const told = new Map();
  const onValue = (change) => told.set(change, (told.get(change) ?? 0) + 1);
  const measure = async () => {
    for (const coordinating of [true, false]) {
      const writer = new KvClient(cluster.endpoints, { coordinating });
      const counts = await readsOfChanges(writer, told).finally(() => writer.close());
      const mean = counts.reduce((sum, count) => sum + count, 0) / counts.length;
      console.log(
        `quorum reads of a node for one change that ${watchers} watchers follow, coordinating ${coordinating}:` +
          ` ${mean.toFixed(2)} (${Math.min(...counts)} to ${Math.max(...counts)} in ${counts.length} counts)`,
      );
    }
  };
  await whileWatched(() => 'reads/', onValue, measure);
}

/** Returns one count for each change and node. `told` has the number of events for each value. */
async function readsOfChanges(writer, told) {
  const counts = [];
  for (let round = 0; round < 20; round += 1) {
    const change = String(told.size);
    const before = await metricOfEach(cluster, 'kv_watch_reads_total');
    await writer.put('reads/key', change, plain);
    await until(() => told.get(change) >= watchers);
    // The notice of the slowest owner may still cause a read.
    await sleep(200);
    const after = await metricOfEach(cluster, 'kv_watch_reads_total');
    // A put whose first attempt was too slow is written again with another version, which makes two changes.
    if (told.get(change) === watchers) counts.push(...after.map((reads, node) => reads - before[node]));
  }
  return counts;
}

async function untilSynced() {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc');
  const usedBytes = () => {
    // The first collection leaves the memory of buffers to a sweep, which the second awaits.
    collectGarbage();
    collectGarbage();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };
  const sides = [];
  for (const count of [100_000, 10_000]) {
    const prefix = `sync/${count}/`;
    await fill(client, count, (number) => [`${prefix}${number}`, value]);
    sides.push(async () => {
      const [bytesBefore, startMs] = [usedBytes(), performance.now()];
      const mirror = await client.mirror({ prefix });
      const cost = { ms: performance.now() - startMs, bytes: usedBytes() - bytesBefore };
      if (mirror.size !== count) throw new Error(`the mirror has ${mirror.size} of ${count} keys`);
      mirror.close();
      // Its memory must be free before the next turn begins.
      await untilNoWatches();
      return cost;
    });
  }
  const costs = await compare(sides);
  const only = (name) => costs.map((side) => side.map((cost) => cost[name]));
  const title = 'a mirror of 100,000 keys ÷ one of 10,000, until synced';
  printRatio(`${title}, time`, only('ms'), (ms) => `${Math.round(ms)} ms`);
  printRatio(`${title}, memory that the client keeps`, only('bytes'), megabytes);
}

/** Runs the work while the watchers, spread evenly over the nodes, are synced. */
async function whileWatched(prefixOf, onValue, work) {
  const clients = cluster.endpoints.map((endpoint) => new KvClient(endpoint, { routing: false }));
  try {
    const watchOf = (_, number) => clients[number % clients.length].watch({ prefix: prefixOf(number) });
    await Promise.all(Array.from({ length: watchers }, watchOf).map((watch) => follow(watch, onValue)));
    const result = await work();
    if ((await watchesServed()) !== watchers)
      throw new Error('some watches have ended during the measurement');
    return result;
  } finally {
    await Promise.all(clients.map((each) => each.close()));
    await untilNoWatches();
  }
}

/** Resolves once the watch is synced, and reads on until its client is closed. */
function follow(watch, onValue) {
  return new Promise((resolve, reject) => {
    const read = async () => {
      for await (const event of watch) {
        if (event.type === 'put') onValue(event.value);
        if (event.type === 'synced') resolve();
      }
    };
    read().catch(reject);
  });
}

function untilNoWatches() {
  return until(async () => (await watchesServed()) === 0);
}

async function watchesServed() {
  return (await metricOfEach(cluster, 'kv_watches')).reduce((sum, count) => sum + count);
}

/** The first run of each side only warms up. */
async function compare(sides) {
  for (const side of sides) await side();
  return inTurns(sides, turns);
}
