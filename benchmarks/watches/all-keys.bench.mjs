/**
 * What one watch of all keys costs. There are three nodes, the values have 100 bytes, and the watch runs in a process of its own.
 * The steady load is 1,000 writes and 1,000 gets a second.
 *
 *     node benchmarks/watches/all-keys.bench.mjs [--keys 1000000] [--turns 3] [--seconds 5] [--at-once] [--checkout DIRECTORY] [load] [idle] [restart]
 *
 * Beside a load the watch is batched, unless `--at-once` is given. `--checkout` measures the nodes, the client and the command of another built checkout.
 *
 * @quick --keys 5000 --turns 1 --seconds 1
 */
import { execFile, fork } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';

import {
  fill,
  formatSpread,
  importFrom,
  inTurns,
  printRatio,
  rateOf,
  steadyLoad,
  temporaryDirectory,
  until,
  usageOf,
} from '../dist/harness/index.js';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    keys: { type: 'string', default: '1000000' },
    turns: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '5' },
    'at-once': { type: 'boolean', default: false },
    checkout: { type: 'string', default: resolve(import.meta.dirname, '../..') },
  },
});
const parts = { load: besideLoad, idle: besideExport, restart: acrossRestarts };
const names = positionals.length > 0 ? positionals : Object.keys(parts);
const keys = Number(options.keys);
const turns = Number(options.turns);
const seconds = Number(options.seconds);
if (![keys, turns, seconds].every((n) => Number.isInteger(n) && n > 0) || !names.every((n) => n in parts)) {
  console.error('usage: all-keys.bench.mjs [--keys N] [--turns N] [--seconds N] [load] [idle] [restart]');
  process.exit(2);
}
const { KvClient } = await importFrom(options.checkout, 'packages/client');
if (process.send !== undefined) await followAllKeys();

const { startLocalCluster } = await importFrom(options.checkout, 'apps/local-cluster');
const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0 });
const client = new KvClient(cluster.endpoints, { timeoutMs: 30_000 });
const value = 'v'.repeat(100);
const anyKey = () => `key:${Math.floor(Math.random() * keys)}`;
const peaks = [];
try {
  await fill(client, keys, (number) => [`key:${number}`, value]);
  // The first listing makes the nodes sort their keys.
  await watched(() => undefined);
  for (const name of names) await parts[name]();
  console.log(`the most resident memory of the watching process, MiB: ${formatSpread(peaks)}`);
} finally {
  await client.close();
  await cluster.stop();
}

/** This runs in the watching process, which tells its parent of each mark. */
async function followAllKeys() {
  process.on('disconnect', () => process.exit());
  const watcher = new KvClient(process.env.KV_ENDPOINTS, { routing: false });
  for await (const { type } of watcher.watch({ prefix: '', ...(!options['at-once'] && { batched: true }) }))
    if (type === 'synced' || type === 'stale')
      process.send({ type, mebibytes: process.resourceUsage().maxRSS / 1024 });
}

/** Runs the work once a new watch, which the first node serves, is synced. */
async function watched(work, { isBatched = !options['at-once'] } = {}) {
  const env = { ...process.env, KV_ENDPOINTS: cluster.endpoints[0] };
  const words = ['--checkout', options.checkout, ...(isBatched ? [] : ['--at-once'])];
  const child = fork(import.meta.filename, words, { env });
  const watch = { marksAtMs: [], stales: 0, mebibytes: 0 };
  child.on('message', ({ type, mebibytes }) => {
    if (type === 'synced') watch.marksAtMs.push(performance.now());
    else watch.stales += 1;
    watch.mebibytes = mebibytes;
  });
  try {
    await until(() => watch.marksAtMs.length > 0);
    return await work(watch);
  } finally {
    peaks.push(watch.mebibytes);
    child.disconnect();
    await once(child, 'exit');
  }
}

function startLoad() {
  const writes = steadyLoad(
    (number) => (number % 10 > 0 ? client.put(anyKey(), value) : client.delete(anyKey())),
    1_000,
  );
  const gets = steadyLoad(() => client.get(anyKey()), 1_000);
  return { takeP99Ms: () => writes.take().p99Ms, stop: () => [writes, gets].forEach(({ stop }) => stop()) };
}

async function besideLoad() {
  const cpuSeconds = () => usageOf(cluster.nodes.map(({ pid }) => pid)).cpuSeconds;
  const steadyAndFlood = async (load) => {
    const before = cpuSeconds();
    await sleep(seconds * 1_000);
    const figures = { cores: (cpuSeconds() - before) / seconds, p99Ms: load.takeP99Ms() };
    load.stop();
    const flood = { inFlight: 256, forMs: seconds * 1_000 };
    return { ...figures, rate: await rateOf(() => client.put(anyKey(), value), flood) };
  };
  const alone = () => steadyAndFlood(startLoad());
  const followed = () => {
    const load = startLoad();
    const startMs = performance.now();
    return watched(async (watch) => {
      const listing = { p99Ms: load.takeP99Ms(), listingSeconds: (performance.now() - startMs) / 1_000 };
      const figures = await steadyAndFlood(load);
      const endMs = performance.now();
      const marks = watch.marksAtMs.length;
      await until(() => watch.marksAtMs.length >= marks + 2);
      return { ...figures, ...listing, lagSeconds: (watch.marksAtMs.at(-1) - endMs) / 1_000 };
    }).finally(load.stop);
  };
  await alone();
  const sides = await inTurns([followed, alone], turns);
  const only = (name) => sides.map((side) => side.map((figures) => figures[name]));
  printRatio('CPU time of the nodes ÷ no watch', only('cores'), (cores) => `${cores.toFixed(2)} cores`);
  printRatio('puts with 256 in flight ÷ no watch, rate', only('rate'));
  printRatio('p99 of writes during the listing ÷ no watch', only('p99Ms'), (ms) => `${ms.toFixed(1)} ms`);
  console.log(`the listing beside the steady load, s: ${formatSpread(only('listingSeconds')[0])}`);
  console.log(`from the end of the puts to the second mark, s: ${formatSpread(only('lagSeconds')[0])}`);
}

/** Both times include the start of a process. */
async function besideExport() {
  const cli = resolve(options.checkout, 'apps/cli/dist/main.js');
  const words = ['export', join(temporaryDirectory(), 'all.ndjson'), '--endpoints', cluster.endpoints.join()];
  const untilSynced = () => {
    const startMs = performance.now();
    return watched(({ marksAtMs }) => marksAtMs[0] - startMs, { isBatched: false });
  };
  const untilExported = async () => {
    // An export waits until five seconds after the one before it, which must not count as its time.
    await sleep(5_000);
    const startMs = performance.now();
    await promisify(execFile)(process.execPath, [cli, ...words]);
    return performance.now() - startMs;
  };
  const times = await inTurns([untilSynced, untilExported], turns);
  printRatio('until the first synced ÷ kv export, time', times, (ms) => `${(ms / 1_000).toFixed(1)} s`);
}

/** The two nodes that do not serve the watch are killed and started in turn, beside the steady load. */
async function acrossRestarts() {
  const gaps = [];
  await watched(async (watch) => {
    const load = startLoad();
    for (let turn = 0; turn < turns; turn += 1) {
      const node = cluster.nodes[1 + (turn % 2)];
      // The node that returned last has to catch up before it can stand in for another one.
      if (turn > 0) await sleep(3 * seconds * 1_000);
      const first = watch.marksAtMs.length - 1;
      await node.kill();
      node.start();
      await node.waitUntilServing({ timeoutMs: 120_000 });
      const marks = watch.marksAtMs.length;
      await until(() => watch.marksAtMs.length >= marks + 5);
      const times = watch.marksAtMs.slice(first);
      gaps.push(Math.max(...times.slice(1).map((atMs, index) => atMs - times[index])) / 1_000);
    }
    load.stop();
    console.log(
      `the longest time without synced at a restart, s: ${formatSpread(gaps)}; ${watch.stales} stale`,
    );
  });
}
