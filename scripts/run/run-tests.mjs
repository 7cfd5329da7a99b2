import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';

import { largeYoungHeap, runChild, withoutInlining } from './child.mjs';
import { setUpIfStale } from './set-up.mjs';
import { filesAt, testFilesOf } from './test-files.mjs';
import { readResult, summarize } from './test-results.mjs';

/** Many quick tests wait for timers and sockets, so one more worker fills the cores. A long test starts processes of its own. */
const workersOf = { quick: availableParallelism() + 1, long: availableParallelism() };
/** A container with a CPU quota reports all the cores of its host. */
const workersMax = 4;

/**
 * Builds, runs the quick or the long tests of all packages in one pool of workers, and ends with the line `N passed, N failed`.
 * `KV_TEST_REPORT` names a file for the result as JSON.
 *
 * @param paths limits the run to these files and folders
 */
export async function runTests(suite, paths) {
  const all = testFilesOf(suite);
  const below = (path) => filesAt(path, all);
  const unknown = paths.find((path) => below(path).length === 0);
  if (unknown !== undefined) {
    process.stderr.write(
      `There is no ${suite} test in "${unknown}". Name files or folders from the root, such as packages/storage.\n`,
    );
    process.exitCode = 2;
    return;
  }
  const files = paths.length === 0 ? all : [...new Set(paths.flatMap(below))];
  await setUpIfStale();
  const options = [`--maxWorkers=${Math.min(workersOf[suite], workersMax)}`];
  const report = process.env.KV_TEST_REPORT;
  delete process.env.KV_TEST_REPORT;
  // Unless it is silent, jest ends by repeating the hundreds of paths that it was given.
  if (paths.length === 0 || report !== undefined) options.push('--silent');
  const { result, exitCode } = await runJest(files, options);
  const { lines, passed, failed } = summarize(files, result);
  if (report !== undefined) writeFileSync(report, JSON.stringify({ passed, failed }));
  process.stdout.write(`${lines.join('\n')}\n`);
  process.exitCode = failed === 0 && exitCode === 0 ? 0 : 1;
}

async function runJest(files, options) {
  const scratch = mkdtempSync(join(tmpdir(), 'kv-test-'));
  const resultFile = join(scratch, 'result.json');
  // A test that starts `npm run kv` must not rebuild beside the other tests.
  process.env.KV_SKIP_SETUP = '1';
  // Node parses these certificates at the start of each process, and the tests bring their own.
  delete process.env.NODE_EXTRA_CA_CERTS;
  try {
    const { exitCode } = await runChild(process.execPath, [
      ...[largeYoungHeap, withoutInlining],
      ...['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'],
      ...['node_modules/jest/bin/jest.js', '--ci', ...options],
      ...['--json', `--outputFile=${resultFile}`, '--runTestsByPath', ...files],
    ]);
    return { result: readResult(resultFile), exitCode };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
