import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { measureSteps } from '../cluster/measure.js';
import { say } from '../cluster/progress.js';
import { describeMachine } from '../machine.js';
import { versionOf } from '../peers/program.js';
import { renderAcknowledgements } from '../report/acknowledges.js';
import { contenders } from './contenders.js';
import { type OverviewOptions, overviewParts, parseOptions } from './options.js';
import { type Overview, rowsOf } from './overview.js';
import { checkPage, writePage, writePlot } from './page.js';
import { planOf } from './plan.js';
import { renderMachine, renderTables } from './tables.js';

const preloadTimeoutMs = 120_000;

/** Progress goes to standard error, so that standard output has only the tables. */
export async function runOverview(argv: readonly string[]): Promise<void> {
  const options = parseOptions(argv);
  const { page, from } = options;
  // A page that cannot be written is better found before the measurement than after it.
  if (page !== undefined) await checkPage(page);
  const overview = from === undefined ? await measure(options) : await readResults(from);
  process.stdout.write(render(overview));
  if (page === undefined) return;
  await writePage(page, overview);
  say(`page: ${page}`);
}

async function measure(options: OverviewOptions): Promise<Overview> {
  const { report, runInMs } = options;
  const peers = installedPeers(options);
  const present = contenders.filter(({ program }) => program === undefined || program in peers);
  await mkdir(report, { recursive: true });
  const overview: Overview = {
    ...{ date: new Date().toISOString().slice(0, 10), machine: describeMachine() },
    ...{ peers, options, contenders: present },
    ...(await measureSteps(planOf(options, present), { preloadTimeoutMs, runInMs })),
  };
  await writeFile(join(report, 'results.json'), `${JSON.stringify(overview, null, 2)}\n`);
  await writePlot(join(report, 'throughput.svg'), overview);
  say(`results and plot: ${report}`);
  return overview;
}

/** The version of each program. One that is missing is left out, unless the page is to be written. */
function installedPeers({ page }: OverviewOptions): Record<string, string> {
  const peers: Record<string, string> = {};
  for (const program of new Set(contenders.flatMap((each) => each.program ?? []))) {
    const version = versionOf(program);
    if (version !== undefined) peers[program] = version;
    else if (page === undefined) say(`${program} is not on the PATH, and is left out`);
    else throw new Error(`the page compares with ${program}, which is not on the PATH`);
  }
  return peers;
}

async function readResults(file: string): Promise<Overview> {
  const read = JSON.parse(await readFile(file, 'utf8')) as Partial<Overview> | null;
  if (read?.contenders === undefined) throw new Error(`${file} is not the results.json of --overview`);
  return read as Overview;
}

function render(overview: Overview): string {
  const parts = overviewParts
    .filter((part) => overview.options.only.includes(part))
    .flatMap((part) => {
      const rows = rowsOf(overview, part);
      return [`## ${part}`, rows === undefined ? 'This part broke off.' : renderTables(overview, part, rows)];
    });
  return `${[renderMachine(overview), renderAcknowledgements(overview.results), ...parts].join('\n\n')}\n`;
}
