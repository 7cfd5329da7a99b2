import { existsSync, readFileSync } from 'node:fs';

const slowestShown = 15;
const failedShownPerFile = 5;

/**
 * @typedef {object} FileResult
 * @property {string} file
 * @property {number} durationMs
 * @property {number} passed
 * @property {number} failed A file that fails outside its tests, for example while it is loaded, has one failure.
 * @property {string[]} failedTitles
 * @property {string[]} skippedTitles
 */

/**
 * Returns the results that a run of tests has written so far.
 *
 * @returns {FileResult[]}
 */
export function readResults(report) {
  const wholeLines = existsSync(report) ? readFileSync(report, 'utf8').split('\n').slice(0, -1) : [];
  return wholeLines.map((line) => JSON.parse(line));
}

/**
 * The lines that end a run: the slowest files, the skipped tests, the tests that failed, and `N passed, N failed`.
 * A file without a result counts as one failure.
 *
 * @param {string[]} files
 * @param {FileResult[]} results
 * @returns {{ lines: string[], passed: number, failed: number }}
 */
export function summarize(files, results) {
  const missing = files.filter((file) => !results.some((result) => result.file === file));
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failed = results.reduce((sum, result) => sum + result.failed, missing.length);
  const lines = [
    ...slowestOf(results),
    ...skipsOf(results),
    ...results.flatMap(failuresOf),
    ...missing.map((file) => `no test result from ${file}`),
    `${passed} passed, ${failed} failed`,
  ];
  return { lines, passed, failed };
}

function slowestOf(results) {
  const slowest = results.toSorted((first, second) => second.durationMs - first.durationMs);
  const lineOf = ({ file, durationMs }) => `${(durationMs / 1_000).toFixed(1).padStart(7)} s  ${file}`;
  return ['slowest files', ...slowest.slice(0, slowestShown).map(lineOf)];
}

function skipsOf(results) {
  const titles = results.flatMap(({ skippedTitles }) => skippedTitles);
  return titles.length === 0 ? [] : [`${titles.length} skipped`, ...[...new Set(titles)].map(indented)];
}

function failuresOf({ file, failed, failedTitles }) {
  if (failed === 0) return [];
  return [`${failed} failed in ${file}`, ...failedTitles.slice(0, failedShownPerFile).map(indented)];
}

const indented = (title) => `  ${title}`;
