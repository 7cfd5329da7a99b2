import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { Command, InvalidArgumentError } from 'commander';

import { listOf } from '../harness/arguments.js';
import { alignedTable, print } from '../harness/index.js';
import { interruptedExitCode, stopSignals } from '../harness/temporary-directory.js';
import { versionOf } from '../peers/program.js';
import { type Benchmark, findBenchmarks } from './benchmarks.js';

interface Flags {
  readonly list?: true;
  readonly only?: readonly string[];
  readonly quick?: true;
  readonly against?: string;
}

export async function runAll(argv: readonly string[]): Promise<void> {
  const all = findBenchmarks(join(import.meta.dirname, '../..'));
  const flags = read(argv, all);
  const chosen = all.filter(({ name }) => flags.only?.some((each) => namesOf(name).includes(each)) ?? true);
  if (flags.list) list(chosen, flags);
  else await runEach(chosen, flags);
}

/** Each benchmark has a process of its own. One that fails does not stop the others. */
async function runEach(chosen: readonly Benchmark[], flags: Flags): Promise<void> {
  const rows: string[][] = [];
  const interruption = new AbortController();
  for (const signal of stopSignals) process.once(signal, () => interruption.abort());
  for (const benchmark of chosen) {
    if (interruption.signal.aborted) break;
    const obstacle = obstacleOf(benchmark, flags);
    const outcome =
      obstacle === undefined ? await run(benchmark, flags, interruption.signal) : `skipped: ${obstacle}`;
    rows.push([benchmark.name, outcome]);
  }
  if (interruption.signal.aborted) process.exitCode = interruptedExitCode;
  print(`# Summary\n\n${alignedTable(['benchmark', 'outcome'], rows, 'left')}`);
}

function read(argv: readonly string[], all: readonly Benchmark[]): Flags {
  const names = [...new Set(all.flatMap(({ name }) => namesOf(name)))];
  return new Command('bench --all')
    .description('Runs every benchmark, also each *.bench.mjs below benchmarks/.')
    .option('--list', 'run nothing, and list the benchmarks')
    .option(
      '--only <names>',
      'benchmarks or their folders, such as storage,ring/groups,purging',
      listOf(names),
    )
    .option('--quick', 'small sizes, which only show that everything works')
    .option('--against <directory>', 'another checkout, built, to compare this one with', builtCheckout)
    .parse([...argv], { from: 'user' })
    .opts<Flags>();
}

/** A script is also chosen by the name of its folder. */
function namesOf(name: string): string[] {
  return [name.split('/')[0]!, name];
}

function builtCheckout(directory: string): string {
  const needed = [
    'packages/client/dist/index.js',
    'apps/local-cluster/dist/index.js',
    'apps/cli/dist/main.js',
  ];
  if (needed.every((file) => existsSync(join(directory, file)))) return directory;
  throw new InvalidArgumentError('a checkout in which "node scripts/run.mjs setup" has run is expected.');
}

function list(benchmarks: readonly Benchmark[], flags: Flags): void {
  const width = Math.max(...benchmarks.map(({ name }) => name.length));
  for (const benchmark of benchmarks) {
    const obstacle = obstacleOf(benchmark, flags);
    const note = obstacle === undefined ? '' : ` (Would be skipped: ${obstacle}.)`;
    print(`${benchmark.name.padEnd(width)}  ${benchmark.description}${note}`);
  }
}

function obstacleOf({ needs }: Benchmark, { against }: Flags): string | undefined {
  for (const need of needs) {
    if (need === 'linux') {
      if (process.platform !== 'linux') return 'it needs Linux';
    } else if (need === 'checkout') {
      if (against === undefined) return 'it needs another checkout, named by --against';
    } else if (versionOf(need) === undefined) return `it needs ${need} on the PATH`;
  }
  return undefined;
}

/** Returns the outcome for the summary. */
async function run(benchmark: Benchmark, { quick, against }: Flags, signal: AbortSignal): Promise<string> {
  print(`# ${benchmark.name}\n`);
  const words = [
    ...(benchmark.needs.includes('checkout') ? [against!] : []),
    ...(quick ? benchmark.quickArguments : benchmark.arguments),
  ];
  const startMs = performance.now();
  const child = spawn(process.execPath, [benchmark.file, ...words], { stdio: 'inherit' });
  // A signal that was sent to this process alone has not reached the child.
  const stop = (): void => void child.kill('SIGTERM');
  signal.addEventListener('abort', stop);
  const [code, signalName] = (await once(child, 'exit')) as [number | null, string | null];
  signal.removeEventListener('abort', stop);
  print('');
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  if (signal.aborted) return `interrupted after ${seconds} s`;
  if (code === 0) return `done in ${seconds} s`;
  process.exitCode = 1;
  return `failed with ${signalName ?? `exit code ${code!}`} after ${seconds} s`;
}
