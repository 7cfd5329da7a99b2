/**
 * The time of `kv-redis import`, divided by that of `kv import` of the same strings. They run in turns, each into three new nodes, and a
 * time is that of the whole process. A first copy of a tenth of the keys shows whether the memory grows with their number.
 *
 *     node benchmarks/dist/move-in/main.js [--keys 1000000] [--value-bytes 100] [--turns 3]
 */
import { execFile } from 'node:child_process';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { startLocalCluster } from '@kv/local-cluster';
import { Command } from 'commander';
import { Redis } from 'ioredis';

import { wholeNumber } from '../harness/arguments.js';
import { inTurns, megabytes, print, printRatio, temporaryDirectory } from '../harness/index.js';
import { startRedis } from '../peers/redis-servers.js';
import { dataOf } from '../size/steps.js';

const options = new Command('move-in')
  .option('--keys <N>', 'the number of keys', wholeNumber, 1_000_000)
  .option('--value-bytes <N>', 'the size of each value', wholeNumber, 100)
  .option('--turns <N>', 'how often each command runs', wholeNumber, 3)
  .parse()
  .opts<{ keys: number; valueBytes: number; turns: number }>();
const { keys, keyOf, valueOf } = dataOf(options);
const printsPeak =
  'data:text/javascript,process.on("exit", () => console.log(process.resourceUsage().maxRSS))';

const file = join(temporaryDirectory(), 'strings.ndjson');
const server = await startRedis('interval', 0);
const url = `redis://${server.endpoints[0]}`;
const redis = new Redis(url);
await redis.config('SET', 'appendonly', 'no');
let filled = 0;

await fillTo(Math.ceil(keys / 10));
await timeImport('redis', url);
await fillTo(keys);
const [ours, theirs] = await inTurns(
  [() => timeImport('redis', url), () => timeImport('cli', file)],
  options.turns,
);
printRatio('time of kv-redis import ÷ kv import', [ours!, theirs!], (seconds) => `${seconds.toFixed(1)} s`);
redis.disconnect();
await server.stop();

async function fillTo(count: number): Promise<void> {
  while (filled < count) {
    const numbers = Array.from({ length: Math.min(1_000, count - filled) }, () => filled++);
    const records = numbers.map((number) => ({ key: keyOf(number), value: valueOf(number) }));
    await redis.mset(records.flatMap(({ key, value }) => [key, value]));
    appendFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  }
}

/** Returns the seconds that the import of this app takes. It throws unless every key was imported. */
async function timeImport(app: 'redis' | 'cli', source: string): Promise<number> {
  const dataDirectory = temporaryDirectory();
  const cluster = await startLocalCluster({ dataDirectory, basePort: 0 });
  try {
    const main = join(import.meta.dirname, `../../../apps/${app}/dist/main.js`);
    const words = ['--import', printsPeak, main, 'import', source, '--endpoints', cluster.endpoints.join()];
    const beganAtMs = performance.now();
    const { stdout } = await promisify(execFile)(process.execPath, words);
    const seconds = (performance.now() - beganAtMs) / 1_000;
    if (!stdout.startsWith(`imported ${filled},`)) throw new Error(`the import printed ${stdout}`);
    const peak = megabytes(1024 * Number(stdout.split('\n')[1]));
    print(
      `${app === 'cli' ? 'kv' : 'kv-redis'} import of ${filled} keys: ${seconds.toFixed(1)} s, at most ${peak}`,
    );
    return seconds;
  } finally {
    await cluster.stop();
    rmSync(dataDirectory, { recursive: true });
  }
}
