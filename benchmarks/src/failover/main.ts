/**
 * Measures what an application sees while the home, the leader or the primary of three servers fails. Each run has new servers.
 * It needs Linux with `ip` and user namespaces, and changes nothing in the machine's own network.
 *
 *     node benchmarks/dist/failover/main.js [--systems kv,etcd] [--faults killed] [--plot docs/images/failover.svg]
 *
 * Every system syncs every write. The load is in `load.ts`, the faults are in `faults.ts`, and the settings are in `systems/`.
 *
 * - The nodes of this store have default settings. In `kv-zone`, the node in the client's zone fails.
 * - The gateway never fails. It serves one ioredis connection, whose commands wait for each other.
 * - The caller of etcd uses a follower, and repeats any call that fails or takes 250 ms. An increment is a get and a transaction.
 * - The three Sentinels of Redis never fail. Refused commands are repeated, also at the gateway. No write uses `WAIT`, which would
 *   reveal that no replica has it.
 */
import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { Command } from 'commander';

import { listOf, wholeNumber } from '../harness/arguments.js';
import { print, temporaryDirectory } from '../harness/index.js';
import { versionOf } from '../peers/program.js';
import { type FaultName, faults } from './faults.js';
import type { Plan, Run } from './measure.js';
import { drawPlot, renderTables } from './report.js';
import { type SystemName, systems } from './systems/index.js';

/** These arguments of `unshare` run a command in a network of its own. `ip netns` keeps its names in /run. */
const isolation = [
  '--map-root-user',
  '--net',
  '--mount',
  'sh',
  '-c',
  'mount -t tmpfs none /run && exec "$@"',
  'sh',
];

const systemNames = Object.keys(systems) as SystemName[];
const faultNames = Object.keys(faults) as FaultName[];
const command = new Command('failover')
  .option('--systems <names>', 'the systems to compare', listOf(systemNames), systemNames)
  .option('--faults <names>', 'what happens to the server', listOf(faultNames), faultNames)
  .option('--runs <N>', 'how often each system meets each fault', wholeNumber, 3)
  .option('--seconds <N>', 'how long a fault lasts', wholeNumber, 10)
  .option('--plot <file>', 'draw the latency over time as SVG')
  .option('--save <file>', 'keep the time and the error of every operation as JSON')
  .option('--from <file>', 'measure nothing, and report on a saved file')
  .parse();
const { plot, save, from, ...options } = command.opts<
  Omit<Plan, 'resultsFile'> & { plot?: string; save?: string; from?: string }
>();

for (const file of [plot, save]) {
  if (file !== undefined && !existsSync(dirname(file)))
    command.error(`The folder of ${file} does not exist.`);
}

const resultsFile = from ?? save ?? join(temporaryDirectory(), 'results.json');
if (from === undefined) await measure({ ...options, resultsFile });
const runs = JSON.parse(readFileSync(resultsFile, 'utf8')) as Run[];
print(renderTables(runs));
if (plot !== undefined) writeFileSync(plot, drawPlot(runs));

async function measure(plan: Plan): Promise<void> {
  for (const program of plan.systems.flatMap((name) => systems[name].program ?? []))
    print(
      versionOf(program) ??
        command.error(`${program} is not on the PATH. Install it, or leave it out with --systems.`),
    );
  const trial = spawnSync('unshare', [...isolation, 'ip', 'link'], { encoding: 'utf8' });
  if (trial.status !== 0)
    command.error(
      `This benchmark needs Linux with user namespaces, unshare and ip: ${trial.error?.message ?? trial.stderr}`,
    );

  const measurement = [process.execPath, join(import.meta.dirname, 'measure.js'), JSON.stringify(plan)];
  const guard = fork(new URL('../peers/guard.js', import.meta.url), [
    'unshare',
    ...isolation,
    ...measurement,
  ]);
  const [code] = (await once(guard, 'exit')) as [number | null];
  if (code !== 0) process.exit(code ?? 1);
}
