/**
 * `npm run bench -- --features` measures the CPU time of each feature through each interface, with a small and a large input. It needs
 * Linux and `redis-server`, and takes about half an hour.
 *
 * A figure is the CPU time for one operation, summed over the application, the gateway and three nodes with default settings. It is
 * divided by that of a peer, which does the same work:
 *
 * - The peer of the gateway is one Redis without replicas, with `appendfsync always`.
 * - The peer of the client and the adapters is ioredis on that Redis, and that of `kv` is a Node script which sends such commands.
 * - The peer of the embedded store is lmdb, and that of the Level adapter is classic-level.
 *
 * Each side has its own processes, and the sides alternate in short turns. A ratio is the median of the turns, with the least and the
 * most in brackets. `--gateway-flags` applies only to this checkout, so with `--against .` it shows what a flag costs.
 */
import { resolve } from 'node:path';

import { Command } from 'commander';

import { wholeNumber } from '../harness/arguments.js';
import {
  alignedTable,
  formatSpread,
  inTurns,
  median,
  messageOf,
  print,
  progress,
  ratios,
} from '../harness/index.js';
import { loads } from './loads.js';
import { type Cost, type Side, type SideOptions, startSide } from './side.js';
import type { Load } from './table.js';

interface Flags {
  readonly only?: readonly string[];
  readonly names?: true;
  readonly against?: string;
  readonly gatewayFlags?: string;
  readonly turns: number;
  readonly turnMs: number;
  readonly warmUpMs: number;
  readonly quick?: true;
}

const quickFlags = { turns: 1, turnMs: 10, warmUpMs: 0 };

export async function runFeatures(argv: readonly string[]): Promise<void> {
  const given = createCommand()
    .parse([...argv], { from: 'user' })
    .opts<Flags>();
  const flags = given.quick ? { ...given, ...quickFlags } : given;
  const chosen = choose(flags.only);
  if (flags.names) {
    for (const { name } of chosen) print(name);
    return;
  }
  const rows: string[][] = [];
  for (const kind of new Set(chosen.map(({ servers }) => servers))) {
    const sides: Side[] = [];
    for (const options of sidesOf(flags)) sides.push(await startSide(kind, options));
    for (const load of chosen.filter(({ servers }) => servers === kind)) {
      try {
        rows.push(rowOf(load, await measure(load, sides, flags)));
        progress(rows.at(-1)!.join(' | '));
      } catch (error) {
        // On a busy machine a command can time out, which must not cost the figures of the other loads.
        progress(`${load.name} failed in ${messageOf(error)}`);
        process.exitCode = 1;
      }
      for (const side of sides) await side.stopLoad();
    }
    for (const side of sides) await side.stop();
  }
  const head = ['CPU time for one operation', 'µs', 'application', 'gateway', 'nodes', '÷ peer'];
  print(alignedTable(flags.against === undefined ? head : [...head, '÷ other checkout'], rows));
}

function choose(parts: readonly string[] = ['']): Load[] {
  const unknown = parts.find((part) => !loads.some(({ name }) => name.includes(part)));
  if (unknown !== undefined) throw new Error(`no load has "${unknown}" in its name; --names lists them`);
  return loads.filter(({ name }) => parts.some((part) => name.includes(part)));
}

function sidesOf({ against, gatewayFlags }: Flags): SideOptions[] {
  const checkout = resolve(import.meta.dirname, '../../..');
  return [
    { checkout, isPeer: false, gatewayFlags: gatewayFlags?.match(/\S+/g) ?? [] },
    { checkout, isPeer: true },
    ...(against === undefined ? [] : [{ checkout: resolve(against), isPeer: false }]),
  ];
}

/** Returns the costs by side, and then by turn. */
async function measure(
  load: Load,
  sides: readonly Side[],
  { turns, turnMs, warmUpMs }: Flags,
): Promise<Cost[][]> {
  for (const side of sides) await side.startLoad(load);
  const runs = sides.map((side) => () => side.runTurn(turnMs));
  // The sides also warm up in turns. One that had been idle while the others did would be measured as slower.
  await inTurns(runs, Math.ceil(warmUpMs / turnMs));
  return inTurns(runs, turns);
}

function rowOf({ name }: Load, costs: readonly Cost[][]): string[] {
  const [ours, ...others] = costs.map((turns) =>
    turns.map((cost) => cost.application + cost.gateway + cost.servers),
  );
  const parts = (['application', 'gateway', 'servers'] as const).map((part) =>
    costs[0]!.map((cost) => cost[part]),
  );
  const times = [ours!, ...parts].map((turns) =>
    median(turns).toLocaleString('en', { maximumSignificantDigits: 3 }),
  );
  return [name, ...times, ...others.map((theirs) => formatSpread(ratios(ours!, theirs)))];
}

function createCommand(): Command {
  return new Command('bench --features')
    .description('Measures the CPU time of each feature beside Redis, lmdb or classic-level. It needs Linux.')
    .option('--only <text...>', 'measure only the loads whose name contains one of these texts')
    .option('--names', 'print the names of the loads, and measure nothing')
    .option('--against <dir>', 'also compare with this checkout, which must be built')
    .option(
      '--gateway-flags <flags>',
      'further flags for the gateway of this checkout, with spaces between them',
    )
    .option('--turns <n>', 'measurements of each side', wholeNumber, 7)
    .option('--turn-ms <n>', 'time of one measurement', wholeNumber, 300)
    .option('--warm-up-ms <n>', 'time that each load runs before it is measured', wholeNumber, 10_000)
    .option('--quick', 'run each load only briefly, to show that it works');
}
