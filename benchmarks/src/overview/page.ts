/** The page has places between `<!-- overview:NAME -->` and `<!-- /overview -->`. Only those are replaced. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { peerPrograms } from './contenders.js';
import { pageParts } from './options.js';
import type { Overview } from './overview.js';
import { drawPlot, plotTitle } from './plot.js';
import { renderMachine, renderTables } from './tables.js';

const plotPath = 'images/throughput.svg';
const end = '<!-- /overview -->';

/** Throws unless the page has every marked place. */
export async function checkPage(page: string): Promise<void> {
  const text = await readFile(page, 'utf8');
  for (const name of ['machine', ...pageParts]) withPlaceFilled(text, name, '');
}

/** A part that was not measured completely keeps the figures that the page has. */
export async function writePage(page: string, overview: Overview): Promise<void> {
  const missing = peerPrograms.find((program) => !(program in overview.peers));
  if (missing !== undefined) throw new Error(`the page compares with ${missing}, which this run left out`);
  let text = await readFile(page, 'utf8');
  for (const part of pageParts) {
    if (!(part in overview.parts)) continue;
    const content = part === 'throughput' ? renderThroughput(overview) : renderTables(overview, part);
    text = withPlaceFilled(text, part, content);
    text = withPlaceFilled(text, 'machine', renderMachine(overview));
  }
  await writePlot(join(dirname(page), plotPath), overview);
  await writeFile(page, text);
}

export async function writePlot(path: string, overview: Overview): Promise<void> {
  const rows = overview.parts.throughput;
  if (rows === undefined) return;
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, drawPlot(rows, overview.contenders));
}

/** The plot shows the latency at every load, so the table has only that of a single operation. */
function renderThroughput(overview: Overview): string {
  const tables = renderTables(overview, 'throughput', ({ inFlight }) => inFlight === 1);
  return `![${plotTitle}](${plotPath})\n\n${tables}`;
}

function withPlaceFilled(text: string, name: string, content: string): string {
  const start = `<!-- overview:${name} -->`;
  const [place] = new RegExp(`${start}(?:(?!<!-- overview:).)*?${end}`, 's').exec(text) ?? [];
  if (place === undefined) throw new Error(`the page has no place between ${start} and ${end}`);
  return text.replace(place, () => `${start}\n\n${content}\n\n${end}`);
}
