/**
 * What the whole marks of a continuous backup cost beside a flood of commits, and whether they come at the memory limit. There are three nodes.
 *
 *     node benchmarks/backup/whole-marks.bench.mjs [--turns 3] [--seconds 22] [rate] [cache] [full]
 *
 * @quick --turns 1 --seconds 1 rate
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

import {
  importFrom,
  inTurns,
  printRatio,
  rateOf,
  temporaryDirectory,
  usageOf,
} from '../dist/harness/index.js';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { turns: { type: 'string', default: '3' }, seconds: { type: 'string', default: '22' } },
});
const parts = { rate: besideFlood, cache: () => atMemoryLimit(['key:']), full: () => atMemoryLimit([]) };
const names = positionals.length > 0 ? positionals : Object.keys(parts);
const turns = Number(options.turns);
const forMs = Number(options.seconds) * 1_000;
if (![turns, forMs].every((n) => Number.isInteger(n) && n > 0) || !names.every((n) => n in parts)) {
  console.error('usage: whole-marks.bench.mjs [--turns N] [--seconds N] [rate] [cache] [full]');
  process.exit(2);
}
const checkout = resolve(import.meta.dirname, '../..');
const { KvClient } = await importFrom(checkout, 'packages/client');
const { startLocalCluster } = await importFrom(checkout, 'apps/local-cluster');
const keys = 20_000;
const anyKey = () => `key:${Math.floor(Math.random() * keys)}`;

for (const name of names) await parts[name]();

function besideFlood() {
  return withCluster({}, async (client, cluster) => {
    const cpuSeconds = () => usageOf(cluster.nodes.map(({ pid }) => pid)).cpuSeconds;
    const flood = async () => {
      const before = cpuSeconds();
      const rate = await rateOf(() => commit(client, 'v'.repeat(100)), { inFlight: 32, forMs });
      return { rate, cpuMs: (1_000_000 * (cpuSeconds() - before)) / (rate * forMs) };
    };
    await flood();
    const watched = (wholeMarks) => () => whileWatching(client, wholeMarks, flood);
    const sides = await inTurns([watched({ mayPause: true }), watched(undefined)], turns);
    const only = (name) => sides.map((side) => side.map(({ result }) => result[name]));
    printRatio('commits with whole marks ÷ with a plain watch, rate', only('rate'));
    printRatio('CPU time of the nodes for a commit', only('cpuMs'), (ms) => `${ms.toFixed(2)} ms`);
    const marks = sides[0].reduce((sum, { wholeMarks }) => sum + wholeMarks, 0);
    console.log(`${marks} whole marks in ${(turns * forMs) / 1_000} s; ${await textOfPauses(cluster)}`);
  });
}

/** The keys need several times the limit. So a cache evicts, and any other cluster refuses most commits. */
function atMemoryLimit(evictPrefixes) {
  const value = 'v'.repeat(4_000);
  const extraArguments = ['--memory-limit', String(64 * 2 ** 20)];
  return withCluster({ evictPrefixes, extraArguments }, async (client, cluster) => {
    for (let round = 0; round < 150; round += 1)
      await Promise.allSettled(Array.from({ length: 100 }, () => client.put(anyKey(), value)));
    const outcomes = { applied: 0, refused: 0 };
    const step = async () => {
      await client.delete(anyKey());
      outcomes[await commit(client, value)] += 1;
    };
    const { wholeMarks } = await whileWatching(client, { mayPause: true }, () =>
      rateOf(step, { inFlight: 8, forMs }),
    );
    const title = evictPrefixes.length > 0 ? 'a cache' : 'a full cluster';
    console.log(`${title} has applied ${outcomes.applied} commits, and refused ${outcomes.refused}`);
    console.log(`${wholeMarks} whole marks in ${forMs / 1_000} s; ${await textOfPauses(cluster)}`);
  });
}

async function commit(client, value) {
  const first = anyKey();
  try {
    await client.commit({ writes: [first, `${first}:twin`].map((key) => ({ type: 'put', key, value })) });
    return 'applied';
  } catch (error) {
    if (error.code !== 'memory-full') throw error;
    return 'refused';
  }
}

/** Runs the work once a watch of all keys is synced, and counts the whole marks meanwhile. */
async function whileWatching(client, wholeMarks, work) {
  const outcome = { result: undefined, wholeMarks: 0 };
  let working;
  for await (const { type, isWhole } of client.watch({ prefix: '', batched: true, wholeMarks })) {
    if (outcome.result !== undefined) break;
    if (type !== 'synced') continue;
    if (working !== undefined && isWhole) outcome.wholeMarks += 1;
    working ??= work().then((result) => (outcome.result = result));
  }
  return outcome;
}

async function textOfPauses({ consoleUrls }) {
  const text = await (await fetch(new URL('/metrics', consoleUrls[0]))).text();
  const metric = (name) => Number(new RegExp(`^${name} (.*)`, 'm').exec(text)[1]);
  const totalMs = 1_000 * metric('kv_export_pause_seconds_total');
  return `the first node has paused ${metric('kv_export_pauses_total')} times, for ${totalMs.toFixed(1)} ms in all`;
}

async function withCluster(settings, use) {
  const cluster = await startLocalCluster({
    dataDirectory: temporaryDirectory(),
    basePort: 0,
    httpPort: 0,
    ...settings,
  });
  const client = new KvClient(cluster.endpoints, { timeoutMs: 30_000 });
  try {
    await use(client, cluster);
  } finally {
    await client.close();
    await cluster.stop();
  }
}
