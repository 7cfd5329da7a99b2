import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { longTests, quickExceptions } from '../../../scripts/run/long-tests.mjs';
import { testFiles, testFilesOf } from '../../../scripts/run/test-files.mjs';
import { groupsOf, needsOwnModules } from '../../../scripts/run/test-groups.mjs';
import { resultsOf } from '../../../scripts/run/test-reporter.mjs';
import { readResults, summarize } from '../../../scripts/run/test-results.mjs';
import { runIn } from './installation.js';
import { projectFiles, workspace } from './project-files.js';

describe('npm test and npm run test:long', () => {
  it('run every test file of the project, each in exactly one of them', () => {
    const all = projectFiles().filter((file) => /\.test\.\w*[jt]sx?$/.test(file));
    expect(all.length).toBeGreaterThan(300);
    expect([...testFilesOf('quick'), ...testFilesOf('long')].sort()).toEqual(all.sort());
  });

  it('are divided by a list that names only files that exist', () => {
    const files = testFiles();
    const isUnused = (path: string) => !files.some((file) => file.startsWith(path));
    expect([...longTests, ...quickExceptions].filter(isUnused)).toEqual([]);
  });

  it.each(['test', 'test:long'])('%s refuses a path without tests, rather than ignore it', async (name) => {
    await expect(runIn(workspace, process.execPath, ['scripts/run.mjs', name, 'storage'])).rejects.toThrow(
      /There is no (quick|long) test in "storage"/,
    );
  });
});

describe('the groups of quick files that share their modules', () => {
  const files = testFilesOf('quick');
  const groups = groupsOf(files);
  const groupOf = (file: string) => groups.find((group) => group.files.includes(file));

  it('hold each file once', () => {
    expect(groups.flatMap((group) => group.files).sort()).toEqual(files.toSorted());
    expect(groups.length).toBeLessThan(files.length / 5);
  });

  it('leave a file alone if it mocks a module or awaits at its top level', () => {
    for (const file of ['apps/cli/test/changing-bucket.test.ts', 'packages/session/test/saves.test.ts']) {
      expect(groupOf(file)?.files).toEqual([file]);
    }
  });

  it.each(['it.only(', '  test.only.each(', 'describe.only('])('leave a file with "%s" alone', (line) => {
    expect(line).toMatch(needsOwnModules);
  });

  it('give the hooks of a fixture only to the files that import it', () => {
    expect(groupOf('apps/node/test/anti-entropy.test.ts')?.fixtures).toEqual([
      'apps/node/test/virtual-time.ts',
    ]);
    expect(groupOf('apps/node/src/configuration/quotas.test.ts')?.fixtures).toEqual([]);
  });
});

describe('the end of a run', () => {
  const test = (status: string, ...titles: string[]) => ({
    status,
    ancestorTitles: titles.slice(0, -1),
    title: titles.at(-1),
  });
  const [passed, failed] = [test('passed'), test('failed', 'z')];
  const file = (
    name: string,
    testResults: object[],
    { testExecError, end = 0, group }: Record<string, unknown> = {},
  ) =>
    resultsOf(
      { testFilePath: join(workspace, name), testResults, testExecError, perfStats: { start: 0, end } },
      group,
    );
  const linesOf = (files: string[], ...results: ReturnType<typeof file>[]): string[] =>
    summarize(files, results.flat()).lines;

  it('adds up what every file reports', () => {
    const second = file('b', [passed, failed, failed, test('pending', 'x'), test('todo', 'y')]);
    expect(linesOf(['a', 'b'], file('a', [passed, passed]), second).slice(-7)).toEqual([
      ...['2 skipped', '  x', '  y'],
      ...['2 failed in b', '  z', '  z'],
      '3 passed, 2 failed',
    ]);
  });

  it('names what was skipped, and a group that needs something once', () => {
    const group = 'upgrades (needs the git history)';
    const skipped = [
      test('pending', group, 'a'),
      test('pending', group, 'b'),
      test('pending', 'a lock', 'holds'),
    ];
    expect(linesOf(['a'], file('a', [...skipped, passed])).slice(-4)).toEqual([
      ...['3 skipped', `  ${group}`, '  a lock holds'],
      '1 passed, 0 failed',
    ]);
  });

  it('counts a file that reports nothing as failed, and names it', () => {
    expect(linesOf(['good', 'missing'], file('good', [passed])).slice(-2)).toEqual([
      'no test result from missing',
      '1 passed, 1 failed',
    ]);
  });

  it('counts all files as failed without a report', () => {
    expect(summarize(['a', 'b'], readResults(join(workspace, 'no-such-file')))).toMatchObject({ failed: 2 });
  });

  it('names the file of a group in which a test has failed, and one that has no test', () => {
    const files = ['a', 'b', 'c'];
    const tests = [test('passed', 'a', 'x'), test('failed', 'b', 'y', 'z')];
    expect(linesOf(files, file('a', tests, { group: { files } })).slice(-4)).toEqual([
      ...['1 failed in b', '  y z', '1 failed in c'],
      '1 passed, 2 failed',
    ]);
  });

  it('says why a file fails together with its group', () => {
    const files = ['a', 'b'];
    const tests = [test('passed', 'a', 'x'), test('passed', 'b', 'y')];
    const lines = linesOf(files, file('a', tests, { group: { files }, testExecError: {} }));
    expect(lines.slice(-3, -1)).toEqual(['1 failed in b', expect.stringContaining('a file of its group')]);
  });

  it('counts a file that could not even be loaded as failed', () => {
    expect(linesOf(['a'], file('a', [], { testExecError: {} })).at(-1)).toBe('0 passed, 1 failed');
  });

  it('counts a file that fails after its tests have passed as failed', () => {
    expect(linesOf(['a'], file('a', [passed], { testExecError: {} })).at(-1)).toBe('1 passed, 1 failed');
  });

  it('names the slowest files first', () => {
    const results = [file('a', [passed], { end: 900 }), file('b', [passed], { end: 12_000 })];
    expect(linesOf(['a', 'b'], ...results).slice(0, 3)).toEqual([
      'slowest files',
      '   12.0 s  b',
      '    0.9 s  a',
    ]);
  });
});
