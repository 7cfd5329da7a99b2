/**
 * What an export of one moment costs: its time, its pause, and the memory of its images.
 * There are three nodes, and the values have 100 bytes. A time is that of the whole process.
 *
 *     node benchmarks/backup/export.bench.mjs [--keys 1000000] [--turns 3] [--per-second 5000]
 *
 * @quick --keys 20000 --turns 1 --per-second 500
 */
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import {
  fill,
  formatSpread,
  inTurns,
  median,
  megabytes,
  messageOf,
  metricOfEach,
  steadyLoad,
  temporaryDirectory,
} from '../dist/harness/index.js';

const { values: options } = parseArgs({
  options: {
    keys: { type: 'string', default: '1000000' },
    turns: { type: 'string', default: '3' },
    'per-second': { type: 'string', default: '5000' },
  },
});
const [keys, turns, perSecond] = [options.keys, options.turns, options['per-second']].map(Number);
if (![keys / 1_000, turns, perSecond].every((n) => Number.isInteger(n) && n > 0)) {
  console.error('usage: export.bench.mjs [--keys MULTIPLE_OF_1000] [--turns N] [--per-second N]');
  process.exit(2);
}
const cli = resolve(import.meta.dirname, '../../apps/cli/dist/main.js');
const file = join(temporaryDirectory(), 'backup.ndjson');
const keyOf = (number) => `key:${number % 1_000}:${number}`;
const value = 'v'.repeat(100);
const all = { count: keys, flags: [] };
const narrow = { count: keys / 1_000, flags: ['--prefix', 'key:7:'] };
const none = { count: 0, flags: ['--prefix', 'absent'] };
/** A member pauses for at most one export in five seconds. */
const exportIntervalMs = 5_100;
let lastMomentMs = 0;

const cluster = await startLocalCluster({ dataDirectory: temporaryDirectory(), basePort: 0, httpPort: 0 });
const client = new KvClient(cluster.endpoints);
try {
  await compareTimes();
  await underLoad('exports of a prefix', measurePauses);
  await underLoad('an export of all keys', measureImages);
} finally {
  await client.close();
  await cluster.stop();
}

async function compareTimes() {
  const tenth = keys / 10;
  await fill(client, tenth, (number) => [keyOf(number), value]);
  const ofTenth = await medianSeconds({ ...all, count: tenth });
  const ofNone = await medianSeconds(none);
  await fill(client, keys - tenth, (number) => [keyOf(tenth + number), value]);
  const ofAll = await medianSeconds(all);
  console.log(`time for ${all.count} of ${keys} keys: ${format(ofAll)}`);
  console.log(`time for ${narrow.count} of ${keys} keys: ${format(await medianSeconds(narrow))}`);
  const ratioWithout = (seconds) => ((ofAll - seconds) / (ofTenth - seconds) / 10).toFixed(2);
  console.log(`time for each key, ${keys} keys ÷ ${tenth}: ${ratioWithout(0)}`);
  console.log(`  without the ${format(ofNone)} that an export of no keys takes: ${ratioWithout(ofNone)}`);
}

async function medianSeconds(selection) {
  const [times] = await inTurns([() => secondsOfMoment(selection)], turns);
  return median(times);
}

/** Half of the load are gets, and half are puts that overwrite one key after the other. */
async function underLoad(title, measure) {
  let puts = 0;
  const operation = (number) =>
    number % 2 === 0 ? client.get(keyOf(number % keys)) : client.put(keyOf(puts++ % keys), value);
  const load = steadyLoad(operation, perSecond);
  console.log(`${title} beside ${perSecond} gets and puts a second:`);
  await measure(() => puts).finally(load.stop);
  const { times, failures, p99Ms } = load.take();
  console.log(
    `  ${failures.length} operations failed, and ${times.length} succeeded with a p99 of ${p99Ms.toFixed(1)} ms`,
  );
  if (failures.length > 0) console.log(`  the first failure: ${messageOf(failures[0])}`);
}

async function measurePauses() {
  const longestPauseMs = async () => {
    const before = await metricOfEach(cluster, 'kv_export_pause_seconds_total');
    await secondsOfMoment(narrow);
    const after = await metricOfEach(cluster, 'kv_export_pause_seconds_total');
    return 1_000 * Math.max(...after.map((seconds, node) => seconds - before[node]));
  };
  const [pauses] = await inTurns([longestPauseMs], 3 * turns);
  console.log(`  the longest pause among the nodes, in ${pauses.length} exports: ${formatSpread(pauses)} ms`);
}

async function measureImages(putsSoFar) {
  const imageBytes = async () => Math.max(...(await metricOfEach(cluster, 'kv_export_image_bytes')));
  const samples = [];
  let putsBefore = 0;
  const ended = secondsOfMoment(all).then(() => true);
  while (!(await Promise.race([ended, sleep(200, false)]))) {
    const bytes = await imageBytes();
    if (bytes === 0) putsBefore = putsSoFar();
    else samples.push({ bytes, written: Math.min(keys, putsSoFar() - putsBefore) });
  }
  for (const { bytes, written } of [samples[samples.length >> 1], samples.at(-1)].filter(Boolean))
    console.log(
      `  an image after about ${written} keys were written: ${megabytes(bytes)}, ${Math.round(bytes / written)} bytes each`,
    );
  console.log(`  images after the export: ${await imageBytes()} bytes`);
}

/** Times one `kv export`, without the wait after the last moment. It throws unless the command has exported `count` keys. */
async function secondsOfMoment({ count, flags }) {
  await sleep(Math.max(0, lastMomentMs + exportIntervalMs - Date.now()));
  const words = [
    'export',
    file,
    ...flags,
    '--consistent',
    '--json',
    '--endpoints',
    cluster.endpoints.join(','),
  ];
  const startMs = performance.now();
  const { stdout } = await promisify(execFile)(process.execPath, [cli, ...words]);
  const { exported, moment } = JSON.parse(stdout);
  if (exported !== count) throw new Error(`kv ${words.join(' ')} printed ${stdout}`);
  lastMomentMs = Date.parse(moment);
  return (performance.now() - startMs) / 1_000;
}

function format(seconds) {
  return `${seconds.toFixed(2)} s`;
}
