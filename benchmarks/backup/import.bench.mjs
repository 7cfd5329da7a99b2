/**
 * The rates of `kv import` and `kv export` in this checkout, divided by those in another one that is built. Both commands run in
 * turns, with their default options, against three nodes of this checkout. Each import gets a new cluster. A time is that of the
 * whole process, so it includes the start and the check of the file.
 *
 *     node benchmarks/backup/import.bench.mjs OTHER_CHECKOUT [--records 1000000] [--value-bytes 100] [--turns 3]
 *
 * @quick --records 2000 --turns 1
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createReadStream, createWriteStream, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { createGzip } from 'node:zlib';

import { startLocalCluster } from '@kv/local-cluster';

import { inTurns, megabytes, printRatio, temporaryDirectory } from '../dist/harness/index.js';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    records: { type: 'string', default: '1000000' },
    'value-bytes': { type: 'string', default: '100' },
    turns: { type: 'string', default: '3' },
  },
});
const [records, valueBytes, turns] = [options.records, options['value-bytes'], options.turns].map(Number);
if (positionals.length !== 1 || ![records, valueBytes, turns].every((n) => Number.isInteger(n) && n > 0)) {
  console.error('usage: import.bench.mjs OTHER_CHECKOUT [--records N] [--value-bytes N] [--turns N]');
  process.exit(2);
}
const [here, other] = [resolve(import.meta.dirname, '../..'), resolve(positionals[0])];
const directory = temporaryDirectory();
const [plain, compressed, exported] = ['in.ndjson', 'in.gz', 'out'].map((name) => join(directory, name));

await pipeline(lines(), createWriteStream(plain));
await pipeline(createReadStream(plain), createGzip(), createWriteStream(compressed));
const [plainSize, compressedSize] = [plain, compressed].map((path) => megabytes(statSync(path).size));
console.log(
  `${records} records with values of ${valueBytes} bytes: ${plainSize}, ${compressedSize} with gzip`,
);

// The other checkout may know no gzip, so it always works with plain text.
for (const [title, file] of Object.entries({ import: plain, 'import of gzip': compressed })) {
  const sides = [
    () => withCluster((at) => recordsPerSecond(here, 'import', file, ...at)),
    () => withCluster((at) => recordsPerSecond(other, 'import', plain, ...at)),
  ];
  printRatio(`${title} ÷ the other's import`, await inTurns(sides, turns), format);
}
// An export waits until five seconds after the one before it, which must not count as its time.
const pause = () => sleep(5_000);
await withCluster(async (at) => {
  await recordsPerSecond(here, 'import', plain, ...at);
  for (const flags of [[], ['--gzip']]) {
    const sides = [
      () => pause().then(() => recordsPerSecond(here, 'export', exported, ...flags, ...at)),
      () => pause().then(() => recordsPerSecond(other, 'export', exported, ...at)),
    ];
    printRatio(`${['export', ...flags].join(' ')} ÷ the other's export`, await inTurns(sides, turns), format);
  }
});
console.log(
  `import --dry-run of gzip: ${format(await recordsPerSecond(here, 'import', '--dry-run', compressed))}`,
);

/** Values are random hexadecimal digits, which gzip shrinks to about a half. */
function* lines() {
  for (let number = 0; number < records; number += 1) {
    const value = randomBytes(Math.ceil(valueBytes / 2))
      .toString('hex')
      .slice(0, valueBytes);
    yield `${JSON.stringify({ key: `key:${number}`, value })}\n`;
  }
}

async function withCluster(use) {
  const dataDirectory = temporaryDirectory();
  const cluster = await startLocalCluster({ dataDirectory, basePort: 0 });
  try {
    return await use(['--endpoints', cluster.endpoints.join(',')]);
  } finally {
    await cluster.stop();
    rmSync(dataDirectory, { recursive: true });
  }
}

/** Runs one kv command. It throws unless the command has handled every record. */
async function recordsPerSecond(root, ...words) {
  const startMs = performance.now();
  const { stdout } = await promisify(execFile)(process.execPath, [
    join(root, 'apps/cli/dist/main.js'),
    ...words,
  ]);
  if (Number(/\d+/.exec(stdout)) !== records) throw new Error(`kv ${words.join(' ')} printed ${stdout}`);
  return (records * 1_000) / (performance.now() - startMs);
}

function format(rate) {
  return `${(records / rate).toFixed(1)} s`;
}
