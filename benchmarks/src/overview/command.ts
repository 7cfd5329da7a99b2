/**
 * `npm run bench -- --overview` measures gets and puts beside Redis and etcd.
 *
 * Each system is loaded from a process of its own, by the same closed loop. Latency includes the time in the client library, and is
 * kept in HDR histograms. All systems stay up, and are loaded in turn, so the idle ones still use a little CPU time. Each round begins
 * with another system, and each measurement begins with load that is not counted.
 *
 * Each client is set up for speed. ioredis has `enableAutoPipelining`, and etcd gets plain gRPC calls on a connection to its leader.
 * No put asks for the value that it replaces, which is `previous: false` in this store's client.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { print, progress } from '../harness/index.js';
import { describeMachine } from '../harness/machine.js';
import { versionOf } from '../peers/program.js';
import { contenders, peerPrograms } from './contenders.js';
import { measureParts } from './measure.js';
import { type OverviewOptions, overviewParts, parseOptions } from './options.js';
import type { Overview } from './overview.js';
import { checkPage, writePage, writePlot } from './page.js';
import { renderMachine, renderTables } from './tables.js';

export async function runOverview(argv: readonly string[]): Promise<void> {
  const options = parseOptions(argv);
  const { page, from } = options;
  // Check the page first, so that a mistake in it does not waste the measurement.
  if (page !== undefined) await checkPage(page);
  const overview = from === undefined ? await measure(options) : await readResults(from);
  print(renderMachine(overview));
  for (const part of overviewParts) {
    if (part in overview.parts) print(`\n## ${part}\n\n${renderTables(overview, part)}`);
  }
  if (page === undefined) return;
  await writePage(page, overview);
  progress(`page: ${page}`);
}

async function measure(options: OverviewOptions): Promise<Overview> {
  const { report } = options;
  const peers = installedPeers(options);
  const overview: Overview = {
    date: new Date().toISOString().slice(0, 10),
    machine: describeMachine(),
    peers,
    contenders: contenders.filter(({ program }) => program === undefined || program in peers),
    parts: {},
  };
  await mkdir(report, { recursive: true });
  for await (const [part, rows] of measureParts(overview.contenders, options)) {
    overview.parts[part] = rows;
    // Writing after each part keeps the finished parts of a run that is interrupted.
    await writeFile(join(report, 'results.json'), `${JSON.stringify(overview, null, 2)}\n`);
    await writePlot(join(report, 'throughput.svg'), overview);
    progress(`results so far: ${report}`);
  }
  return overview;
}

/** Returns the version of each peer's program. A missing peer is left out, unless the page is to be written. */
function installedPeers({ page }: OverviewOptions): Record<string, string> {
  const peers: Record<string, string> = {};
  for (const program of peerPrograms) {
    const version = versionOf(program);
    if (version !== undefined) peers[program] = version;
    else if (page === undefined) progress(`${program} is not on the PATH, and is left out`);
    else throw new Error(`the page compares with ${program}, which is not on the PATH`);
  }
  return peers;
}

async function readResults(file: string): Promise<Overview> {
  const read = JSON.parse(await readFile(file, 'utf8')) as Partial<Overview> | null;
  if (read?.parts === undefined) throw new Error(`${file} is not the results.json of --overview`);
  return read as Overview;
}
