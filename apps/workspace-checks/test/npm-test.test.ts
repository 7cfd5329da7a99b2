import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';

import { longTests, quickExceptions } from '../../../scripts/run/long-tests.mjs';
import { testFiles, testFilesOf } from '../../../scripts/run/test-files.mjs';
import { readResult, summarize } from '../../../scripts/run/test-results.mjs';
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

describe('the end of a run', () => {
  const test = (status: string, ...titles: string[]) => ({
    status,
    ancestorTitles: titles.slice(0, -1),
    fullName: titles.join(' '),
  });
  const [passed, failed] = [test('passed'), test('failed', 'z')];
  const file = (name: string, assertionResults: object[], { status = 'passed', endTime = 0 } = {}) => ({
    ...{ name: join(workspace, name), status, assertionResults },
    ...{ startTime: 0, endTime },
  });
  const linesOf = (files: string[], ...testResults: object[]): string[] =>
    summarize(files, { testResults }).lines;

  it('adds up what every file reports', () => {
    const second = file('b', [passed, failed, failed, test('pending', 'x'), test('todo', 'y')], {
      status: 'failed',
    });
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

  it.each(['no-such-file', 'README.md'])('counts all files as failed without a whole report: %s', (name) => {
    expect(summarize(['a', 'b'], readResult(join(workspace, name)))).toMatchObject({ failed: 2 });
  });

  it('counts a file that could not even be loaded as failed', () => {
    expect(linesOf(['a'], file('a', [], { status: 'failed' })).at(-1)).toBe('0 passed, 1 failed');
  });

  it('counts a file that fails after its tests have passed as failed', () => {
    expect(linesOf(['a'], file('a', [passed], { status: 'failed' })).at(-1)).toBe('1 passed, 1 failed');
  });

  it('names the slowest files first', () => {
    const results = [file('a', [passed], { endTime: 900 }), file('b', [passed], { endTime: 12_000 })];
    expect(linesOf(['a', 'b'], ...results).slice(0, 3)).toEqual([
      'slowest files',
      '   12.0 s  b',
      '    0.9 s  a',
    ]);
  });
});
