import { join } from 'node:path';

import { Command } from 'commander';

import { listOf, wholeNumber, wholeNumbers } from '../harness/arguments.js';
import { defaultLoad } from '../load/load.js';
import { nodesRunInMs } from '../load/target.js';

/** The parts are measured in this order. */
export const overviewParts = ['throughput', 'mixes', 'clients', 'values'] as const;
export type OverviewPart = (typeof overviewParts)[number];

/** These parts have a section in docs/BENCHMARKS.md. The others are only printed. */
export const pageParts = ['throughput', 'clients'] as const;

export interface OverviewOptions {
  readonly only: readonly OverviewPart[];
  /** The Markdown file whose marked places get the tables. */
  readonly page: string | undefined;
  /** The results of an earlier run, to be shown instead of new ones. */
  readonly from: string | undefined;
  /** The directory of the results and the plot. */
  readonly report: string;
  readonly inFlight: readonly number[];
  readonly keys: number;
  readonly rounds: number;
  readonly durationMs: number;
  readonly warmUpMs: number;
  /** The nodes of this store get load for this long before their first measurement. */
  readonly runInMs: number;
}

const { keys, durationMs, warmUpMs } = defaultLoad;
const full = { rounds: 3, durationMs, warmUpMs, runInMs: nodesRunInMs };
const quick = { rounds: 1, durationMs: 300, warmUpMs: 100, runInMs: 1_000 };
const projectPage = join(import.meta.dirname, '../../../docs/BENCHMARKS.md');

const otherCommands = `
Each of these flags chooses another command, which has its own --help:
  --storage   the embedded store
  --profile   CPU profiles of a cluster and its client
  --all       every benchmark, also the scripts; --list names them`;

interface Flags extends Partial<Omit<OverviewOptions, 'page'>> {
  readonly quick?: true;
  readonly writePage?: string | true;
}

export function parseOptions(argv: readonly string[]): OverviewOptions {
  const { quick: isQuick, writePage, ...flags } = read(argv);
  return {
    only: overviewParts,
    from: undefined,
    report: '.data/bench/overview',
    inFlight: [1, 10, 64, 256, 1024],
    keys,
    ...(isQuick ? quick : full),
    ...flags,
    page: writePage === true ? projectPage : writePage,
  };
}

function read(argv: readonly string[]): Flags {
  return new Command('bench --overview')
    .description('Measures the main figures of docs/BENCHMARKS.md: a cluster in turn with Redis and etcd.')
    .addHelpText('after', otherCommands)
    .option('--write-page [file]', 'write the tables and the plot into the page (docs/BENCHMARKS.md)')
    .option('--only <parts>', `measure only some of ${overviewParts.join(',')}`, listOf(overviewParts))
    .option('--report <directory>', 'where results.json and the plot are kept (.data/bench/overview)')
    .option('--from <file>', 'measure nothing, and use the results.json of an earlier run')
    .option('--quick', 'one short round, which only shows that everything works')
    .option('--in-flight <n...>', 'operations in flight, in the part "throughput"', wholeNumbers)
    .option('--keys <n>', `number of keys (${keys})`, wholeNumber)
    .option('--rounds <n>', `measurements of each figure (${full.rounds})`, wholeNumber)
    .option('--duration-ms <n>', `time of one measurement (${full.durationMs})`, wholeNumber)
    .option('--warm-up-ms <n>', `load before each measurement (${full.warmUpMs})`, wholeNumber)
    .option('--run-in-ms <n>', `load before a cluster's first measurement (${full.runInMs})`, wholeNumber)
    .parse([...argv], { from: 'user' })
    .opts<Flags>();
}
