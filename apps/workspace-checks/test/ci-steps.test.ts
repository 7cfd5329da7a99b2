import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { codeOf, inputsOfTest } from '../../../scripts/ci/inputs.mjs';
import { runIn } from './installation.js';
import { workspace } from './project-files.js';

const [first, second] = ['packages/hlc/src/lead.test.ts', 'packages/hlc/src/version.test.ts'];

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'kv-steps-'))));
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the body with `steps`, and with `digests` for the project's files. Returns its output without the times. */
async function outputOf(body: string, { isResuming = false, digests = {} } = {}): Promise<string> {
  const program = `import { PassedChecks } from './scripts/ci/passed-checks.mjs';
    import { Steps } from './scripts/ci/steps.mjs';
    const [folder, digests, files] = ${JSON.stringify([folder, digests, [first, second]])};
    const passedChecks = new PassedChecks({ folder, settings: {}, readDigests: () => ({ ...digests }) });
    const steps = new Steps(passedChecks, { isResuming: ${isResuming} });
    const node = (script) => [process.execPath, '-e', script];
    const lineOf = (file, outcome) =>
      JSON.stringify({ file, passed: 0, failed: 0, failedTitles: [], skippedTitles: [], ...outcome }) + '\\n';
    const write = 'fs.writeFileSync(process.env.KV_TEST_REPORT, process.argv[1]);';
    const reporting = (outcomes, after = '') => ({
      files,
      wordsFor: (due) => [...node(write + after), due.slice(0, outcomes.length).map((file, at) => lineOf(file, outcomes[at])).join('')],
    });
    ${body};
    console.log(steps.sumUp());`;
  const output = await runIn(workspace, process.execPath, ['--input-type=module', '-e', program]);
  return output.replaceAll(/ +\d+ s +/g, ' ');
}

it('a run goes on after a failed step, repeats none, and counts a test command that ran no test as failed', async () => {
  const output = await outputOf(`
    await steps.command('bad', node('console.log("tried"); process.exit(1)'));
    await steps.command('good', node('console.log("ran")'), { isBeside: true });
    await steps.tests('silent', reporting([]));
    await steps.tests('skips', reporting([{}, {}]));
    await steps.tests('tests', reporting([{ passed: 3 }, { passed: 1, failed: 2 }]))`);
  const [steps, summary] = output.split('== all steps\n');
  expect(steps).toContain('== bad\ntried\nFAILED bad\n\n== good\nran\n');
  expect(summary).toBe(
    'FAILED bad\npassed good\nFAILED silent\nFAILED skips\nFAILED tests\n\n4 passed, 6 failed\nfalse\n',
  );
});

describe('--resume', () => {
  const isResuming = true;
  const lint = (exitCode = 0) => `await steps.command('lint', node('process.exit(${exitCode})'));`;
  const tests = `await steps.tests('tests', reporting([{ passed: 1 }, { passed: 1 }]));`;

  it('skips what has passed and says how much, while a run without it skips nothing', async () => {
    await outputOf(lint() + tests);
    expect(await outputOf(lint() + tests, { isResuming })).toContain(
      'skipped 2 steps and 2 test files that had passed with equal inputs\n0 passed, 0 failed\ntrue',
    );
    expect(await outputOf(lint() + tests)).toContain('passed lint\npassed tests\n\n2 passed, 0 failed');
  });

  it('repeats only the checks whose inputs have changed', async () => {
    await outputOf(lint() + tests);
    const output = await outputOf(lint() + tests, { isResuming, digests: { [second]: 'new' } });
    expect(output).toMatch(/passed lint\npassed tests\n\nskipped 0 steps and 1 test files .*\n1 passed/);
  });

  it('goes on with the test files that an interrupted run did not finish', async () => {
    const interrupted = `await steps.tests('tests', reporting([{ passed: 1 }], 'process.kill(process.pid, "SIGINT")'))`;
    await expect(outputOf(interrupted)).rejects.toBeDefined();
    expect(await outputOf(tests, { isResuming })).toMatch(/0 steps and 1 test files .*\n1 passed/);
  });

  it('repeats a check that has failed since it passed, and a file with a skipped test', async () => {
    await outputOf(lint() + tests);
    await outputOf(
      `${lint(1)} await steps.tests('tests', reporting([{ failed: 1 }, { skippedTitles: ['a'] }]))`,
    );
    expect(await outputOf(lint() + tests, { isResuming })).toContain('skipped 0 steps and 0 test files');
  });

  it('repeats the files of a command that has failed although all its tests passed', async () => {
    await outputOf(
      `await steps.tests('tests', reporting([{ passed: 1 }, { passed: 1 }], 'process.exit(1)'))`,
    );
    expect(await outputOf(tests, { isResuming })).toContain('skipped 0 steps and 0 test files');
  });

  it('repeats a check whose inputs were edited while it ran', async () => {
    await outputOf(`digests.edited = 'new'; ${lint()}`);
    expect(await outputOf(lint(), { isResuming })).toContain('skipped 0 steps');
  });
});

describe('the inputs', () => {
  const files = [
    first,
    second,
    'packages/hlc/src/lead.ts',
    'apps/redis/src/gateway.ts',
    'pnpm-lock.yaml',
    'README.md',
  ];

  it('of a program are the code of the packages that it imports, and the files outside of packages', () => {
    expect(files.filter(codeOf('@kv/storage'))).toEqual(['packages/hlc/src/lead.ts', 'pnpm-lock.yaml']);
  });

  it('of a test are all code, and the pages if it names one', () => {
    expect(files.filter((file) => !inputsOfTest(first)(file))).toEqual([second, 'README.md']);
    expect(files.filter(inputsOfTest('apps/redis/test/connection.test.ts'))).toEqual(files.slice(2));
    expect(files.filter(inputsOfTest('apps/workspace-checks/test/ci-run.test.ts'))).toEqual(files);
  });
});
