import { readFileSync } from 'node:fs';

import { pathFromRoot } from './workspace.mjs';

const slowestShown = 15;
const failedShownPerFile = 5;

/**
 * Returns what a run of tests wrote, or undefined if it ended before it had written all of it.
 *
 * @returns {{ testResults: object[] } | undefined}
 */
export function readResult(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

/**
 * The lines that end a run: the slowest files, the skipped tests, the tests that failed, and `N passed, N failed`.
 * A file counts as one failure if it has no result, or if it failed outside its tests, for example while it was loaded.
 *
 * @param {string[]} files
 * @param {ReturnType<typeof readResult>} report
 * @returns {{ lines: string[], passed: number, failed: number }}
 */
export function summarize(files, report) {
  const testResults = report?.testResults ?? [];
  const results = new Map(testResults.map((result) => [pathFromRoot(result.name), result]));
  const tests = testResults.flatMap(({ assertionResults }) => assertionResults);
  const failures = files
    .map((file) => ({ file, count: failuresOf(results.get(file)) }))
    .filter(({ count }) => count > 0);
  const failed = failures.reduce((sum, { count }) => sum + count, 0);
  const passed = withStatus(tests, 'passed').length;
  const lines = [
    ...slowestOf(results),
    ...skipsOf(tests),
    ...failures.flatMap(({ file, count }) =>
      results.has(file)
        ? [`${count} failed in ${file}`, ...failedTitlesOf(results.get(file))]
        : `no test result from ${file}`,
    ),
    `${passed} passed, ${failed} failed`,
  ];
  return { lines, passed, failed };
}

const withStatus = (tests, ...statuses) => tests.filter(({ status }) => statuses.includes(status));

function failuresOf(result) {
  if (result === undefined) return 1;
  return Math.max(withStatus(result.assertionResults, 'failed').length, result.status === 'failed' ? 1 : 0);
}

function failedTitlesOf({ assertionResults }) {
  const shown = withStatus(assertionResults, 'failed').slice(0, failedShownPerFile);
  return shown.map(({ fullName }) => `  ${fullName}`);
}

function slowestOf(results) {
  const slowest = [...results]
    .map(([file, { startTime, endTime }]) => ({ file, seconds: (endTime - startTime) / 1_000 }))
    .sort((first, second) => second.seconds - first.seconds)
    .slice(0, slowestShown);
  return [
    'slowest files',
    ...slowest.map(({ file, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${file}`),
  ];
}

/** The titles of skipped tests. A title that says `(needs ...)` stands for all the tests below it. */
function skipsOf(tests) {
  const skipped = withStatus(tests, 'pending', 'todo');
  if (skipped.length === 0) return [];
  const titles = skipped.map(
    ({ ancestorTitles, fullName }) => ancestorTitles.find((title) => title.includes('(needs ')) ?? fullName,
  );
  return [`${skipped.length} skipped`, ...[...new Set(titles)].map((title) => `  ${title}`)];
}
