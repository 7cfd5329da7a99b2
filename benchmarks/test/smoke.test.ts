/** The other tests of the benchmarks are in the `.slow.ts` files, which `pnpm test:slow` and the nightly job run. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { afterAll, beforeAll, expect, it } from '@jest/globals';

const execute = promisify(execFile);
const main = join(import.meta.dirname, '../dist/main.js');
const brief = ['--duration-ms', '40', '--warm-up-ms', '10', '--run-in-ms', '20', '--keys', '40'];
const hasLinuxAndRedis =
  process.platform === 'linux' && spawnSync('redis-server', ['--version']).status === 0;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kv-bench-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it('the bench command measures the overview without peers that are missing, and shows it again from its file', async () => {
  const report = join(folder, 'overview');
  const words = ['--overview', '--only', 'throughput', '--in-flight', '4', '--rounds', '1', ...brief];
  const { stdout, stderr } = await execute(process.execPath, [main, ...words, '--report', report], {
    env: { PATH: folder },
  });

  expect(stderr).toContain('etcd is not on the PATH, and is left out');
  expect(stdout).toContain('| operations a second | kv interval | kv always | kv always, quorum |\n');
  expect(stdout).toMatch(/^\| get, 4 in flight +\|( +[1-9][\d,.]* \|){3}$/m);
  expect((await readdir(report)).sort()).toEqual(['results.json', 'throughput.svg']);
  const again = await execute(process.execPath, [main, '--overview', '--from', join(report, 'results.json')]);
  expect(again.stdout).toBe(stdout);
});

(hasLinuxAndRedis ? it : it.skip)(
  'the benchmark of features counts the application, the gateway and the nodes, beside Redis and another checkout',
  async () => {
    const words = [
      '--features',
      '--quick',
      '--only',
      'gateway SET (50 kB',
      '--against',
      join(main, '../../..'),
    ];
    const { stdout } = await execute(process.execPath, [main, ...words]);

    const fourTimesAndTwoRatios = /^\| gateway SET \(.*\) +(\| +[1-9][\d,.]* ){4}(\| +[\d.]+ \[.*?\] ){2}\|$/;
    expect(stdout.trimEnd().split('\n').slice(2)).toEqual([expect.stringMatching(fourTimesAndTwoRatios)]);
  },
  120_000,
);
