/**
 * `npm run bench -- --storage` measures the embedded store beside classic-level, lmdb, SQLite and a `Map`, in at most 15 minutes.
 *
 * Each peer is set up for speed. lmdb uses `getBinaryFast`, and classic-level uses batches and `getMany`. SQLite has a write-ahead log,
 * prepared statements and a transaction for each group of writes.
 *
 * To add SQLite, run `npm install --prefix DIR better-sqlite3@12` and set `NODE_PATH=DIR/node_modules`. With npm 12, also run
 * `npm install-scripts approve better-sqlite3` and `npm rebuild` in `DIR`.
 */
import { rm } from 'node:fs/promises';
import { totalmem } from 'node:os';

import {
  alignedTable,
  formatSpread,
  inTurns,
  median,
  print,
  progress,
  ratios,
  temporaryDirectory,
} from '../harness/index.js';
import { describeMachine } from '../harness/machine.js';
import { startWorker } from '../harness/worker-process.js';
import { parseOptions, type StorageOptions } from './options.js';
import { planOf, type Step } from './plan.js';
import { findSqlite, sqliteMissing } from './systems/sqlite.js';
import type { SystemName } from './systems/system.js';
import type { Figures, Task } from './task.js';
import type { StorageFunctions } from './worker.js';

/** A Map of many keys needs a larger heap than V8 takes by default. */
const heapMegabytes = Math.floor((0.7 * totalmem()) / 2 ** 20);

export async function runStorage(argv: readonly string[]): Promise<void> {
  const options = parseOptions(argv);
  const { cores, cpu, node } = describeMachine();
  print(`${cores} cores (${cpu}), Node ${node}, values of ${options.valueBytes} bytes`);
  const available = options.systems.filter((system) => system !== 'sqlite' || findSqlite() !== undefined);
  if (available.length < options.systems.length) progress(sqliteMissing);
  for (const step of planOf(options)) {
    const systems = step.systems.filter((system) => available.includes(system));
    if (!options.only.includes(step.part) || systems.length === 0) continue;
    const sides = systems.map((system) => () => measure(step, system, options));
    const results = await inTurns(sides, Math.min(options.rounds, step.roundsMax));
    print(`\n## ${step.title}\n\n${renderTable(systems, results)}`);
  }
}

/** Uses new processes and a new directory, so that no heap and no file of another measurement takes part. */
async function measure(step: Step, system: SystemName, options: StorageOptions): Promise<Figures> {
  progress(`${step.part}: ${system}`);
  const { keys: keyCount, valueBytes, seconds, profile } = options;
  const directory = temporaryDirectory();
  const task: Task = {
    system,
    directory,
    keyCount,
    valueBytes,
    seconds,
    keys: 'bytes',
    durability: 'os',
    ...step.task,
  };
  const flags = [
    ...['--expose-gc', `--max-old-space-size=${heapMegabytes}`],
    ...(profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`]),
  ];
  let figures: Figures = {};
  for (const name of step.calls) {
    const worker = startWorker<StorageFunctions>(new URL('worker.js', import.meta.url), flags);
    figures = await worker.call(name, task).finally(() => worker.stop());
  }
  await rm(directory, { recursive: true });
  return figures;
}

/** Each row has the median of each system, and then the first system divided by each of the others, round by round. */
function renderTable(systems: readonly SystemName[], results: readonly (readonly Figures[])[]): string {
  const rows = Object.keys(results[0]![0]!).map((name) => {
    const columns = results.map((rounds) => rounds.map((figures) => figures[name] ?? NaN));
    const cells = [
      ...columns.map((values) => median(values).toFixed(2)),
      ...columns.slice(1).map((values) => formatSpread(ratios(columns[0]!, values))),
    ];
    return [name, ...cells.map((cell) => (cell.startsWith('NaN') ? '–' : cell))];
  });
  return alignedTable(
    ['', ...systems, ...systems.slice(1).map((other) => `${systems[0]!} ÷ ${other}`)],
    rows,
  );
}
