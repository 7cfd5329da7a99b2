/**
 * The time of a restore from a follower's directory, divided by that of loading the same keys through the client, and the memory of
 * both commands. Each load and each restore gets three new nodes. The values have 100 bytes. The restored files are made without a
 * cluster: a base, and a day of files in which nine tenths of the keys change. With more changes a follower would begin a new base.
 * It does so after an hour at the earliest, and `--changes-per-second` restores such an hour instead of the day.
 *
 *     node benchmarks/backup/restore.bench.mjs [--keys 1000000] [--turns 3] [--changes-per-second N]
 *
 * @quick --keys 2000 --turns 1
 */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';

import { KvClient } from '@kv/client';
import { startLocalCluster } from '@kv/local-cluster';

import { fileLengthMax, SeriesWriter } from '../../apps/cli/dist/backup/files.js';
import { closedLoop, inTurns, printRatio, temporaryDirectory, until } from '../dist/harness/index.js';

const { values: options } = parseArgs({
  options: {
    keys: { type: 'string', default: '1000000' },
    turns: { type: 'string', default: '3' },
    'changes-per-second': { type: 'string' },
  },
});
const keys = Number(options.keys);
const turns = Number(options.turns);
const rate = options['changes-per-second'];
if (![keys, turns, Number(rate ?? 1)].every((n) => Number.isInteger(n) && n > 0)) {
  console.error('usage: restore.bench.mjs [--keys N] [--turns N] [--changes-per-second N]');
  process.exit(2);
}
const destination = temporaryDirectory();
const valueOf = (number) => (Math.imul(number, 0x9e3779b1) >>> 0).toString(36).padEnd(100, String(number));
const markCount = rate === undefined ? Math.min(8_640, Math.ceil(keys / 100)) : 360;
const changeCount = rate === undefined ? 0.9 * keys : 3_600 * Number(rate);
let hasFollowed = false;

await writeSeries();
const times = await inTurns([() => withCluster(timeLoad), () => withCluster(timeRestore)], turns);
printRatio('restore ÷ load, time', times.toReversed(), (ms) => `${(ms / 1_000).toFixed(1)} s`);

async function writeSeries() {
  const beganMs = Date.now() - 10_000 * markCount;
  const writer = new SeriesWriter('changes', { beganMs, cluster: 'benchmark', uuid: randomUUID() });
  const store = () =>
    writer
      .seal({ leadMs: 0, skewMs: 0, origin: [] })
      .then(({ name, bytes }) => writeFileSync(join(destination, name), bytes));
  for (let number = 0; number < keys; number += 1) {
    writer.add({ key: `key:${number}`, value: valueOf(number) });
    if (writer.length >= fileLengthMax) await store();
  }
  for (let file = 1, changes = 0; file <= markCount; file += 1) {
    for (; changes < (changeCount * file) / markCount; changes += 1) {
      writer.add({ key: `key:${(changes * 7_919) % keys}`, value: valueOf(changes) });
      if (writer.length >= fileLengthMax) await store();
    }
    writer.marks = { atMs: beganMs + 10_000 * file, fromMs: beganMs + 10_000 * file };
    writer.add(writer.marks);
    await store();
  }
}

/** After the first load, a follower stores a base and an export. */
async function timeLoad(client, endpoints) {
  const startMs = performance.now();
  const put = (number) => client.put(`key:${number}`, valueOf(number), { previous: false });
  await closedLoop(put, 1_024, (started) => started < keys);
  const loadMs = performance.now() - startMs;
  if (hasFollowed) return loadMs;
  const follower = startKv(endpoints, 'backup', temporaryDirectory(), '--follow');
  for (const step of ['base', 'export']) await until(() => follower.output.includes(`stored the ${step}`));
  follower.child.kill();
  console.log(`the follower: ${await follower.ended}`);
  hasFollowed = true;
  return loadMs;
}

async function timeRestore(_, endpoints) {
  const startMs = performance.now();
  const restore = startKv(endpoints, 'import', destination);
  console.log(`the restore: ${await restore.ended}`);
  if (!restore.output.includes(`imported ${keys},`)) throw new Error(`kv import printed ${restore.output}`);
  return performance.now() - startMs;
}

/** `ended` resolves to a text with the most resident memory that the process had. */
function startKv(endpoints, ...words) {
  const cli = resolve(import.meta.dirname, '../../apps/cli/dist/main.js');
  const child = spawn(process.execPath, [cli, ...words, '--endpoints', endpoints.join()], {
    stdio: ['ignore', 'pipe', 2],
  });
  let kibibytes = 0;
  const timer = setInterval(() => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    kibibytes = Number(
      /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'latin1'))?.[1] ?? kibibytes,
    );
  }, 100);
  const ended = once(child, 'close').then(() => {
    clearInterval(timer);
    return `${Math.round(kibibytes / 1_024)} MiB at most`;
  });
  const started = { child, ended, output: '' };
  child.stdout.on('data', (text) => (started.output += text));
  return started;
}

async function withCluster(use) {
  const dataDirectory = temporaryDirectory();
  const cluster = await startLocalCluster({ dataDirectory, basePort: 0 });
  const client = new KvClient(cluster.endpoints, { timeoutMs: 60_000 });
  try {
    return await use(client, cluster.endpoints);
  } finally {
    await client.close();
    await cluster.stop();
    rmSync(dataDirectory, { recursive: true });
  }
}
