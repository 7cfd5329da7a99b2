/**
 * Writes the tables of docs/LIMITS.md from the comments in each package's `src/limits.ts`. A constant gets a row if it has the tag
 * `@limit`, whose text tells users what it means. `@setBy` names its option or flag. `@remarks` stays out of the page.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import ts from 'typescript';

import { root, workspacePackages } from './run/workspace.mjs';

const byteUnits = { GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10, bytes: 1 };
const timeUnits = { h: 3_600_000, min: 60_000, s: 1_000, ms: 1 };
const yearMs = 365.25 * 24 * timeUnits.h;

const path = join(root, 'docs', 'LIMITS.md');
let page = readFileSync(path, 'utf8');
for (const { folder, manifest } of workspacePackages()) {
  const rows = await rowsOf(join(folder, 'src', 'limits.ts'));
  const [begin, end] = [`<!-- limits: ${manifest.name} -->`, '<!-- /limits -->'];
  const table = `| limit | value | set by | meaning |\n| --- | --- | --- | --- |\n${rows.join('')}`;
  const place = new RegExp(`${begin}(?:(?!<!--).)*${end}`, 's');
  if (place.test(page)) page = page.replace(place, () => `${begin}\n\n${table}\n${end}`);
  else if (rows.length > 0) throw new Error(`${path} lacks the comments ${begin} and ${end}`);
}
writeFileSync(path, page);

/**
 * Runs the source, because the last build may be older. So a `limits.ts` with tags must import nothing.
 *
 * @param {string} file
 */
async function rowsOf(file) {
  const source = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (!source.includes('@limit')) return [];
  const script = ts.transpile(source, { module: ts.ModuleKind.ESNext });
  const values = await import(`data:text/javascript,${encodeURIComponent(script)}`);
  const { statements } = ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true);
  return statements.filter(ts.isVariableStatement).flatMap((statement) => {
    const tags = ts
      .getJSDocTags(statement)
      .map((tag) => [tag.tagName.text, ts.getTextOfJSDocComment(tag.comment) ?? '']);
    const { limit, setBy = '' } = Object.fromEntries(tags);
    if (limit === undefined) return [];
    const name = statement.declarationList.declarations[0].name.getText();
    if (typeof values[name] !== 'number') throw new Error(`${file} exports no number ${name}`);
    return `| \`${name}\` | ${withUnit(name, values[name])} | ${setBy} | ${limit.replace(/\s+/g, ' ')} |\n`;
  });
}

/**
 * The unit is a word of the limit's name. A name without one is a count.
 *
 * @param {string} name
 * @param {number} value
 */
function withUnit(name, value) {
  const words = name.split(/(?=[A-Z])/).map((word) => word.toLowerCase());
  if (words.includes('share')) return `${formatNumber(value * 100)} %`;
  if (words.includes('bytes')) return inLargestUnit(value, byteUnits);
  if (!words.includes('ms')) return formatNumber(value);
  return value >= 2 * yearMs ? `${Math.floor(value / yearMs)} years` : inLargestUnit(value, timeUnits);
}

/**
 * Takes the largest unit that needs no rounding.
 *
 * @param {number} value
 * @param {Record<string, number>} units largest first
 */
function inLargestUnit(value, units) {
  const [unit, size] = Object.entries(units).find(([, size]) => value % size === 0 || size === 1);
  return `${formatNumber(value / size)} ${unit}`;
}

/** @param {number} value */
function formatNumber(value) {
  return value.toLocaleString('en-US');
}
