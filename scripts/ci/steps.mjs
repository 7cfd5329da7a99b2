import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { forwarded, runChild } from '../run/child.mjs';
import { readResult } from '../run/test-results.mjs';

const print = (text) => process.stdout.write(`${text}\n`);

/** Runs the steps of continuous integration, goes on after one has failed, and sums them up at the end. */
export class Steps {
  #scratch = mkdtempSync(join(tmpdir(), 'kv-ci-'));
  #files = 0;
  #rows = [];
  #passed = 0;
  #failed = 0;

  constructor() {
    process.once('exit', () => rmSync(this.#scratch, { recursive: true, force: true }));
  }

  /**
   * Runs a step once, and notes its outcome and its time.
   *
   * @param {string} title
   * @param {(step: { exec: Function }) => Promise<boolean>} act runs commands with `exec`, and resolves to whether the step has passed
   * @param options A step that runs beside others shows its output when it has ended. `env` is added to the environment.
   */
  async run(title, act, { isBeside = false, env = {} } = {}) {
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
    return this.run(title, ({ exec }) => exec(words), options);
  }

  /** Runs a command such as `npm test`, and counts its tests. It also fails if no test has run, as when all were skipped. */
  tests(title, words, options) {
    const act = async (step) => {
      const report = this.#scratchFile();
      const hasSucceeded = await step.exec(words, { KV_TEST_REPORT: report });
      const { passed = 0, failed = 1 } = readResult(report) ?? {};
      this.#passed += passed;
      step.failures = failed;
      return hasSucceeded && failed === 0 && passed > 0;
    };
    return this.run(title, act, options);
  }

  /** Prints all steps and the count of the tests. Returns whether nothing has failed. */
  sumUp() {
    print(`\n== all steps\n${this.#rows.join('\n')}\n\n${this.#passed} passed, ${this.#failed} failed`);
    return this.#failed === 0;
  }

  #scratchFile() {
    return join(this.#scratch, String(this.#files++));
  }
}
