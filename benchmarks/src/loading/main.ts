/**
 * Times imports and short commands with the packages as they are packed, and compares the store's rates with and without bundling.
 * A short command is a new process that opens a store, reads a counter, writes it durably, and closes the store.
 *
 *     node benchmarks/dist/loading/main.js [--turns 21] [--keys 1000000]
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { Command } from 'commander';

import { wholeNumber } from '../harness/arguments.js';
import { inTurns, printRatio, progress, temporaryDirectory } from '../harness/index.js';
import { startWorker } from '../harness/worker-process.js';
import { findSqlite, sqliteMissing } from '../storage/systems/sqlite.js';
import type { Figures, Task } from '../storage/task.js';
import type { StorageFunctions } from '../storage/worker.js';
import { clients, type Program, stores } from './programs.js';

const { turns, keys } = new Command('loading')
  .option('--turns <n>', 'measurements of each figure', wholeNumber, 21)
  .option('--keys <n>', 'number of keys for the rates', wholeNumber, 1_000_000)
  .parse()
  .opts<{ turns: number; keys: number }>();

const root = join(import.meta.dirname, '../../..');
const { bundled, unbundled } = await createApplications();

if (findSqlite() === undefined) progress(sqliteMissing);
for (const programs of [stores, clients]) {
  const names = programs.map(({ name }) => name);
  printRatios(names, await inTurns(programs.map(prepareCommand), turns));
}
printRatios(['@kv/storage', 'unbundled'], await inTurns([bundled, unbundled].map(prepareRates), turns));

/** The folders are nested, so that both applications find the workspace's libraries, and the inner one prefers the packed packages. */
async function createApplications(): Promise<{ bundled: string; unbundled: string }> {
  const outer = temporaryDirectory();
  const unbundled = join(outer, 'unbundled');
  const bundled = join(unbundled, 'bundled');
  mkdirSync(unbundled);
  writeFileSync(join(outer, 'package.json'), '{ "type": "module" }');
  symlinkSync(join(root, 'node_modules'), join(outer, 'node_modules'), 'junction');
  symlinkSync(join(root, 'benchmarks/node_modules'), join(unbundled, 'node_modules'), 'junction');
  const script = pathToFileURL(join(root, 'scripts/packages/assemble.mjs'));
  const packing = (await import(script.href)) as { copyBuiltPackages(destination: string): Promise<void> };
  await packing.copyBuiltPackages(join(bundled, 'node_modules'));
  return { bundled, unbundled };
}

function prepareCommand({ module, work = '', isUnbundled }: Program, index: number): () => Figures {
  const file = join(isUnbundled ? unbundled : bundled, `command-${index}.js`);
  writeFileSync(
    file,
    `const directory = ${JSON.stringify(temporaryDirectory())};
    const startMs = performance.now();
    const library = await import(${JSON.stringify(module)});
    console.log(String(performance.now() - startMs));
    ${work}`,
  );
  return () => {
    const startMs = performance.now();
    const importMs = Number(execFileSync(process.execPath, [file], { encoding: 'utf8' }));
    return { 'import in ms': importMs, 'whole process in ms': performance.now() - startMs };
  };
}

/** A copy of the storage benchmark in an application's folder imports that application's store. */
function prepareRates(application: string): () => Promise<Figures> {
  cpSync(join(root, 'benchmarks/dist'), application, { recursive: true });
  const file = pathToFileURL(join(application, 'storage/worker.js'));
  return async () => {
    const task: Task = {
      system: 'kv',
      directory: temporaryDirectory(),
      keyCount: keys,
      valueBytes: 100,
      seconds: 3,
      keys: 'bytes',
      durability: 'os',
    };
    const worker = startWorker<StorageFunctions>(file, ['--expose-gc']);
    const figures = await worker.call('primitives', task).finally(() => worker.stop());
    rmSync(task.directory, { recursive: true });
    return figures;
  };
}

function printRatios([ours, ...others]: readonly string[], results: readonly Figures[][]): void {
  for (const figure of Object.keys(results[0]![0]!)) {
    const [first, ...rest] = results.map((rounds) => rounds.map((figures) => figures[figure]!));
    for (const [index, other] of others.entries())
      printRatio(`${figure}, ${ours!} ÷ ${other}`, [first!, rest[index]!], (value) => value.toFixed(2));
  }
}
