import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { forwarded, runChild } from '../run/child.mjs';
import { readResults, summarize } from '../run/test-results.mjs';
import { everyFile, inputsOfTest } from './inputs.mjs';

const print = (text) => process.stdout.write(`${text}\n`);

/** A run that is killed loses at most the test files of this time. */
const recordEveryMs = 15_000;

/** Runs the steps of continuous integration, goes on after one has failed, and sums them up at the end. */
export class Steps {
  #scratch = mkdtempSync(join(tmpdir(), 'kv-ci-'));
  #files = 0;
  #rows = [];
  #passed = 0;
  #failed = 0;
  #skipped = { steps: 0, files: 0 };
  #passedChecks;
  #isResuming;

  /**
   * @param {import('./passed-checks.mjs').PassedChecks} passedChecks
   * @param options `isResuming` skips the checks that have passed with equal inputs.
   */
  constructor(passedChecks, { isResuming = false } = {}) {
    this.#passedChecks = passedChecks;
    this.#isResuming = isResuming;
    process.once('exit', () => rmSync(this.#scratch, { recursive: true, force: true }));
  }

  /**
   * Runs a step once, and notes its outcome and its time.
   *
   * @param {string} title
   * @param {(step: { exec: Function }) => Promise<boolean>} act runs commands with `exec`, and resolves to whether the step has passed
   * @param options A step that runs beside others shows its output when it has ended. `env` is added to the environment.
   *   A step without `isInput` is never skipped.
   */
  async run(title, act, { isBeside = false, env = {}, isInput } = {}) {
    const check = isInput && { name: title, isInput };
    if (check && !this.#isDue(check)) return this.#skip(title);
    const log = isBeside ? this.#scratchFile() : undefined;
    const output = log === undefined ? undefined : openSync(log, 'w');
    const exec = async ([command, ...words], envOfCommand) => {
      const { exitCode, interruptedBy } = await runChild(command, words, {
        stdout: output,
        stderr: output,
        env: { ...env, ...envOfCommand },
      });
      if (forwarded.includes(interruptedBy)) process.exit(130);
      return exitCode === 0;
    };
    if (!isBeside) print(`\n== ${title}`);
    const started = Date.now();
    const step = { exec, failures: 0 };
    const hasPassed = await act(step);
    if (check && hasPassed) this.#passedChecks.add([check]);
    if (isBeside) {
      closeSync(output);
      process.stdout.write(`\n== ${title}\n${readFileSync(log, 'utf8')}`);
    }
    // A step that fails without a failed test counts as one failure.
    this.#failed += Math.max(step.failures, hasPassed ? 0 : 1);
    const seconds = String(Math.round((Date.now() - started) / 1_000));
    this.#rows.push(`${hasPassed ? 'passed' : 'FAILED'} ${seconds.padStart(5)} s  ${title}`);
    print(this.#rows.at(-1));
  }

  /** Runs a command, given as its words. */
  command(title, words, options) {
    return this.run(title, ({ exec }) => exec(words), { isInput: everyFile, ...options });
  }

  /**
   * Runs test files, and counts their tests. It also fails if no test has run, as when all were skipped.
   *
   * @param {string} title
   * @param {{ files: string[], wordsFor: (files: string[]) => string[] }} suite
   */
  async tests(title, { files, wordsFor }, options) {
    const checkOf = (file) => ({ name: `${title}: ${file}`, isInput: inputsOfTest(file) });
    const due = files.filter((file) => this.#isDue(checkOf(file)));
    this.#skipped.files += files.length - due.length;
    if (due.length === 0) return this.#skip(title);
    const report = this.#scratchFile();
    let recorded = 0;
    const record = () => {
      const results = readResults(report).slice(recorded);
      recorded += results.length;
      this.#passedChecks.add(results.filter(hasWhollyPassed).map(({ file }) => checkOf(file)));
    };
    const act = async (step) => {
      const timer = setInterval(record, recordEveryMs);
      process.prependListener('exit', record);
      const hasSucceeded = await step.exec(wordsFor(due), { KV_TEST_REPORT: report });
      clearInterval(timer);
      process.off('exit', record);
      record();
      const { passed, failed } = summarize(due, readResults(report));
      this.#passed += passed;
      step.failures = failed;
      // No file is to blame for this failure, so all must run again.
      if (!hasSucceeded && failed === 0) for (const file of due) this.#passedChecks.delete(checkOf(file));
      return hasSucceeded && failed === 0 && (passed > 0 || due.length < files.length);
    };
    return this.run(title, act, options);
  }

  /** Prints all steps and the count of the tests. Returns whether nothing has failed. */
  sumUp() {
    print(`\n== all steps\n${this.#rows.join('\n')}\n`);
    const { steps, files } = this.#skipped;
    if (this.#isResuming)
      print(`skipped ${steps} steps and ${files} test files that had passed with equal inputs`);
    print(`${this.#passed} passed, ${this.#failed} failed`);
    return this.#failed === 0;
  }

  /** A check that runs again loses its record, so that an earlier pass cannot hide its failure. */
  #isDue(check) {
    if (this.#isResuming && this.#passedChecks.has(check)) return false;
    this.#passedChecks.delete(check);
    return true;
  }

  #skip(title) {
    this.#skipped.steps++;
    this.#rows.push(`passed earlier  ${title}`);
    print(`\n${this.#rows.at(-1)}`);
  }

  #scratchFile() {
    return join(this.#scratch, String(this.#files++));
  }
}

/** A skipped test may need a program that the next run has. */
const hasWhollyPassed = ({ failed, skippedTitles }) => failed === 0 && skippedTitles.length === 0;
