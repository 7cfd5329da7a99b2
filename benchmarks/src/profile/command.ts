import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';

import { Command, Option } from 'commander';

import { wholeNumber, wholeNumbers } from '../harness/arguments.js';
import { print, temporaryDirectory } from '../harness/index.js';
import { defaultLoad, getShares, type Load } from '../load/load.js';
import { nodesRunInMs, startTarget } from '../load/target.js';
import type { Durability } from '../peers/system.js';

interface Flags extends Pick<Load, 'keyOrder' | 'clients' | 'keys' | 'valueBytes' | 'durationMs'> {
  readonly workload: readonly Load['workload'][];
  readonly inFlight?: readonly number[];
  readonly durability: Durability;
  readonly runInMs: number;
}

/** Writes `WORKLOAD-INFLIGHT-PROCESS.cpuprofile` for each load, and for the client and each of three nodes. */
export async function runProfile(argv: readonly string[]): Promise<void> {
  const command = createCommand().parse([...argv], { from: 'user' });
  const [directory] = command.processedArgs as [string];
  const {
    workload: workloads,
    inFlight: counts = [1, 256],
    durability,
    runInMs,
    ...settings
  } = command.opts<Flags>();
  await mkdir(directory, { recursive: true });

  const sockets = temporaryDirectory();
  const profiler = `${new URL('profiler.js', import.meta.url).href}?${encodeURIComponent(sockets)}`;
  const target = await startTarget({
    system: 'kv',
    durability,
    runInMs,
    execArguments: ['--import', profiler],
  });
  for (const inFlight of counts) {
    for (const workload of workloads) {
      const load: Load = { ...defaultLoad, ...settings, workload, inFlight };
      const prefix = join(directory, `${workload}-${inFlight}`);
      await target.prepare(load);
      const stops = await Promise.all(
        Object.entries(target.pids).map(([name, pid]) =>
          startProfile({ socketPath: join(sockets, `${pid}.sock`), file: `${prefix}-${name}.cpuprofile` }),
        ),
      );
      const { opsPerSecond } = await target.measure(load);
      await Promise.all(stops.map((stop) => stop()));
      print(
        `${prefix}-*.cpuprofile: ${opsPerSecond.toLocaleString('en')} operations a second while profiled`,
      );
    }
  }
  await target.stop();
}

/** Returns a function that stops the profiler and writes the file. */
async function startProfile({
  socketPath,
  file,
}: Record<'socketPath' | 'file', string>): Promise<() => Promise<void>> {
  const socket = connect(socketPath);
  await once(socket, 'readable');
  return () => writeFile(file, socket.end());
}

function createCommand(): Command {
  const choice = (flag: string, description: string, choices: string[], value: unknown): Option =>
    new Option(flag, description).choices(choices).default(value);
  return new Command('bench --profile')
    .description('Writes a CPU profile of the client and of each of three nodes, under load.')
    .argument('[directory]', 'where the profiles are written', '.data/bench/profiles')
    .addOption(
      choice('--workload <names...>', 'mixes of gets and puts', Object.keys(getShares), ['put', 'get']),
    )
    .addOption(choice('--key-order <order>', 'zipf makes a few keys hot', ['uniform', 'zipf'], 'uniform'))
    .addOption(choice('--durability <level>', 'when the nodes sync', ['interval', 'always'], 'interval'))
    .option('--in-flight <n...>', 'operations in flight (default: 1 256)', wholeNumbers)
    .option('--clients <n>', 'number of clients', wholeNumber, defaultLoad.clients)
    .option('--keys <n>', 'number of keys', wholeNumber, defaultLoad.keys)
    .option('--value-bytes <n>', 'size of a value', wholeNumber, defaultLoad.valueBytes)
    .option('--duration-ms <n>', 'time of one profile', wholeNumber, 3_000)
    .option('--run-in-ms <n>', 'load before the first profile', wholeNumber, nodesRunInMs);
}
