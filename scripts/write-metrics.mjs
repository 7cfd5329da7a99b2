/** Writes the table of metrics in docs/MONITORING.md, from the descriptions that a node serves at `/metrics`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import ts from 'typescript';

import { root } from './run/workspace.mjs';

const { callDurations, callErrors, userRefusals, syncDurations, metricTable, metricTypeOf } =
  await loadMetricTable();
const metrics = [
  callDurations,
  callErrors,
  userRefusals,
  syncDurations,
  ...Object.entries(metricTable).map(([name, [help, , ...labelNames]]) => ({
    name,
    type: metricTypeOf(name),
    labelNames,
    help,
  })),
];
const rows = metrics.map(
  ({ name, type, labelNames, help }) =>
    `| ${code(name)} | ${type} | ${labelNames.map(code).join(', ')} | ${help} |\n`,
);
const table = `| metric | type | labels | meaning |\n| --- | --- | --- | --- |\n${rows.join('')}`;

const path = join(root, 'docs', 'MONITORING.md');
const [, before, after] =
  /^(.*<!-- metrics:.*?-->\n).*(<!-- \/metrics -->.*)$/s.exec(readFileSync(path, 'utf8')) ?? [];
if (before === undefined)
  throw new Error(`${path} lacks the comments "metrics:" and "/metrics" around its table`);
writeFileSync(path, `${before}\n${table}\n${after}`);

/** Runs the source, because the last build may be older. Its imports are dropped: only the functions that read values use them. */
function loadMetricTable() {
  const source = readFileSync(join(root, 'apps', 'node', 'src', 'monitoring', 'metric-table.ts'), 'utf8');
  const script = ts.transpile(source, { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ESNext });
  return import(`data:text/javascript,${encodeURIComponent(script.replace(/^import .*$/gm, ''))}`);
}

/** @param {string} text */
function code(text) {
  return `\`${text}\``;
}
