/**
 * The rates of the embedded store in this checkout, divided by those in another one that is built. Each turn
 * is a new process, which runs a part of that checkout's `bench --storage` at durability `os`.
 *
 *     node benchmarks/release/storage.bench.mjs OTHER_CHECKOUT [--keys 500000] [--turns 9]
 *
 * @quick --keys 2000 --turns 1
 */
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

import { inTurns, printRatio, temporaryDirectory } from '../dist/harness/index.js';
import { startWorker } from '../dist/harness/worker-process.js';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { keys: { type: 'string', default: '500000' }, turns: { type: 'string', default: '9' } },
});
const [keyCount, turns] = [options.keys, options.turns].map(Number);
if (positionals.length !== 1 || ![keyCount, turns].every((n) => Number.isInteger(n) && n > 0)) {
  console.error('usage: storage.bench.mjs OTHER_CHECKOUT [--keys N] [--turns N]');
  process.exit(2);
}
const checkouts = [resolve(import.meta.dirname, '../..'), resolve(positionals[0])];
const directory = join(temporaryDirectory(), 'store');

for (const keys of ['bytes', 'strings']) {
  for (const part of ['primitives', 'writers']) {
    const sides = checkouts.map((checkout) => () => measure(checkout, part, keys));
    const results = await inTurns(sides, turns);
    for (const name of Object.keys(results[0][0])) {
      const columns = results.map((rounds) => rounds.map((figures) => figures[name]));
      printRatio(`keys as ${keys}, ${name}`, columns, (figure) => figure.toFixed(2));
    }
  }
}

async function measure(checkout, part, keys) {
  const module = pathToFileURL(join(checkout, 'benchmarks/dist/storage/worker.js'));
  const worker = startWorker(module, ['--expose-gc']);
  const task = { system: 'kv', directory, durability: 'os', keys, keyCount, valueBytes: 100, seconds: 1 };
  const figures = await worker.call(part, task).finally(() => worker.stop());
  await rm(directory, { recursive: true });
  return figures;
}
