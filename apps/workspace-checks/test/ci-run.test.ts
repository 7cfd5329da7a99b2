import { describe, expect, it } from '@jest/globals';

import { releaseFiles } from '../../../scripts/ci/release-parts.mjs';
import { releaseTests } from '../../../scripts/ci/release-tests.mjs';
import { runs } from '../../../scripts/ci/runs.mjs';
import { testFilesOf } from '../../../scripts/run/test-files.mjs';
import { runIn } from './installation.js';
import { workspace } from './project-files.js';

/** Returns the long test files and the titles of the other checks that a run would start. */
async function checksOf(name: keyof typeof runs, ...chosen: string[]): Promise<string[]> {
  const checks: string[] = [];
  const note = (title: string, what: unknown): Promise<void> => {
    if (title.startsWith('long tests')) checks.push(...(what as { files: string[] }).files);
    else if (!title.startsWith('install')) checks.push(title);
    return Promise.resolve();
  };
  await runs[name]({ steps: { run: note, command: note, tests: note }, programs: '' }, chosen);
  return checks.sort();
}

const isFile = (word: string): boolean => word.includes('.test.');

describe('.ci/run and .ci/run release', () => {
  it('start every long test file between them, and no check twice', async () => {
    const both = [...(await checksOf('all')), ...(await checksOf('release'))].sort();
    expect(both.filter(isFile)).toEqual(testFilesOf('long').sort());
    expect(both).toEqual([...new Set(both)]);
    expect(both).toEqual(
      expect.arrayContaining([
        'quick tests',
        'manifests',
        'fuzz',
        'crash',
        'bugs',
        'crowds',
        'nine',
        'against',
      ]),
    );
  });

  it('start every long test file between them when only the tests are asked for', async () => {
    const both = [...(await checksOf('tests')), ...(await checksOf('release', 'tests'))];
    expect(both.sort()).toEqual(['quick tests', ...testFilesOf('long')].sort());
  });

  it('are both part of the nightly run', async () => {
    const both = [...(await checksOf('all')), ...(await checksOf('release'))];
    expect(await checksOf('nightly')).toEqual(expect.arrayContaining(both));
  });

  it('are divided by a list that names only long test files, each once', async () => {
    expect(await checksOf('release', 'tests')).toEqual(releaseFiles.toSorted());
  });
});

it('.ci/run keeps the slow checks that every change must pass', async () => {
  expect(await checksOf('all')).toEqual(
    expect.arrayContaining([
      'lint',
      'types',
      'simulator: every profile and past failure',
      'simulator: the scenes',
      'apps/local-cluster/test/all-killed.test.ts',
      'apps/local-cluster/test/certain-outcomes.test.ts',
      'apps/local-cluster/test/upgrade-last-release.test.ts',
      'apps/redis/test/like-redis.test.ts',
      'apps/workspace-checks/test/installed-bundles.test.ts',
      'packages/simulator/test/certain-outcomes.test.ts',
      'packages/storage/test/container-lock.test.ts',
      'packages/storage/test/crash-evidence.test.ts',
    ]),
  );
});

it('--resume repeats the scenes after a change of the gateway, which they load by its path', async () => {
  const repeated: string[] = [];
  const note = (title: string, _: unknown, options: object = {}) => {
    const { isInput } = options as { isInput?: (file: string) => boolean };
    if (isInput?.('apps/redis/src/gateway.ts') === true) repeated.push(title);
    return Promise.resolve();
  };
  const run = { steps: { run: note, command: note, tests: note }, programs: '' };
  await runs.all(run);
  await runs.release(run);
  expect(repeated).toEqual(expect.arrayContaining(['simulator: the scenes', 'crowds', 'nine', 'against']));
});

describe('.ci/run release', () => {
  it('runs only the parts that are named', async () => {
    expect(await checksOf('release', 'crash', 'storage')).toEqual(['crash', ...releaseTests.storage].sort());
    expect(await checksOf('release', 'bugs')).toEqual(['bugs']);
  });

  it('runs a file once if both it and its folder are named', async () => {
    const file = 'benchmarks/test/smoke.test.ts';
    expect(await checksOf('release', `${workspace}/${file}`, `${workspace}/benchmarks`)).toEqual([file]);
  });

  it.each(['crashes', 'packages/ring'])('refuses "%s", and lists its parts', async (word) => {
    const words = ['scripts/ci/main.mjs', 'release', word];
    await expect(runIn(workspace, process.execPath, words)).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`nothing called "${word}". Its parts are: manifests, fuzz, crash`),
    });
  });
});
