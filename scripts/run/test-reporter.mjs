import { appendFileSync, readFileSync } from 'node:fs';

import { pathFromRoot } from './workspace.mjs';

/** After a longer run than this, the failures have scrolled out of sight and are printed again. */
const filesInSight = 20;

/** Jest does not say which file of a group has failed in a hook or with an uncaught error. */
const failureOfGroup = 'a file of its group has failed outside its tests: see "Test suite failed to run"';

/**
 * Jest's reporter for `npm test`. It reports each file by itself, also if it ran in a group. It adds each result to the report
 * at once, so that an interrupted run keeps them.
 */
export default class TestReporter {
  #plan = JSON.parse(readFileSync(process.env.KV_TEST_PLAN, 'utf8'));
  #files = 0;
  #failures = [];
  #isVerbose;

  constructor({ verbose }) {
    this.#isVerbose = verbose;
  }

  onTestFileResult(_, ofJest) {
    const group = this.#plan.groups.find(({ files }) => files[0] === pathFromRoot(ofJest.testFilePath));
    for (const result of resultsOf(ofJest, group)) {
      appendFileSync(this.#plan.report, `${JSON.stringify(result)}\n`);
      print(`${result.failed === 0 ? 'PASS' : 'FAIL'} ${result.file}`);
      this.#files++;
    }
    // Jest is verbose if it is given one file, and has then printed the logs already.
    if (!this.#isVerbose) for (const { message } of ofJest.console ?? []) print(message);
    if (!ofJest.failureMessage) return;
    print(ofJest.failureMessage);
    this.#failures.push(ofJest.failureMessage);
  }

  onRunComplete() {
    if (this.#files > filesInSight) this.#failures.forEach(print);
  }
}

const print = (text) => process.stderr.write(`${text}\n`);

/** @returns {import('./test-results.mjs').FileResult[]} */
export function resultsOf({ testFilePath, testResults, testExecError, perfStats }, group) {
  const hasFailedOutside = testExecError !== undefined;
  if (group === undefined) {
    const durationMs = perfStats.end - perfStats.start;
    return [{ file: pathFromRoot(testFilePath), durationMs, ...outcomeOf(testResults, hasFailedOutside) }];
  }
  return group.files.map((file) => {
    const tests = testResults
      .filter(({ ancestorTitles }) => ancestorTitles[0] === file)
      .map((test) => ({ ...test, ancestorTitles: test.ancestorTitles.slice(1) }));
    const durationMs = tests.reduce((sum, { duration }) => sum + (duration ?? 0), 0);
    const result = { file, durationMs, ...outcomeOf(tests, hasFailedOutside || tests.length === 0) };
    if (hasFailedOutside) result.failedTitles.push(failureOfGroup);
    return result;
  });
}

function outcomeOf(tests, hasFailedOutside) {
  const withStatus = (...statuses) => tests.filter(({ status }) => statuses.includes(status));
  const failedTitles = withStatus('failed').map(titleOf);
  return {
    passed: withStatus('passed').length,
    failed: Math.max(failedTitles.length, hasFailedOutside ? 1 : 0),
    failedTitles,
    // A title that says `(needs ...)` stands for all the tests below it.
    skippedTitles: withStatus('pending', 'todo').map(
      (test) => test.ancestorTitles.find((title) => title.includes('(needs ')) ?? titleOf(test),
    ),
  };
}

const titleOf = ({ ancestorTitles, title }) => [...ancestorTitles, title].join(' ');
