import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';

import { largeYoungHeap, runChild, withoutInlining } from './child.mjs';
import { setUpIfStale } from './set-up.mjs';
import { filesAt, testFilesOf } from './test-files.mjs';
import { groupsOf } from './test-groups.mjs';
import { readResults, summarize } from './test-results.mjs';
import { root } from './workspace.mjs';

/** Many quick tests wait for timers and sockets, so one more worker fills the cores. A long test starts processes of its own. */
const workersOf = { quick: availableParallelism() + 1, long: availableParallelism() };
/** A container with a CPU quota reports all the cores of its host. */
const workersMax = 4;

/** With Node's defaults, full collections take a fifth of the quick tests' CPU time, although the cores are busy and memory is not short. */
const heapOptionsOf = { quick: ['--initial-old-space-size=512', '--single-threaded-gc'], long: [] };

/**
 * Builds, runs the quick or the long tests of all packages in one pool of workers, and ends with the line `N passed, N failed`.
 * `KV_TEST_REPORT` names a file for the results, with a line of JSON for each test file. With `KV_TEST_ALONE=1`, quick files share no modules.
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
  if (paths.length === 0 || process.env.KV_TEST_REPORT !== undefined) options.push('--silent');
  const { results, exitCode } = await runJest(suite, files, options);
  const { lines, failed } = summarize(files, results);
  process.stdout.write(`${lines.join('\n')}\n`);
  process.exitCode = failed === 0 && exitCode === 0 ? 0 : 1;
}

async function runJest(suite, files, options) {
  const isGrouped = suite === 'quick' && process.env.KV_TEST_ALONE !== '1';
  const groups = isGrouped ? groupsOf(files).filter((group) => group.files.length > 1) : [];
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'kv-test-'));
  const report = process.env.KV_TEST_REPORT ?? join(scratch.path, 'results.jsonl');
  const env = {
    KV_TEST_PLAN: join(scratch.path, 'plan.json'),
    KV_TEST_REPORT: undefined,
    // A test that starts `npm run kv` must not rebuild beside the other tests.
    KV_SKIP_SETUP: '1',
    // Node parses these certificates at the start of each process, and the tests bring their own.
    NODE_EXTRA_CA_CERTS: undefined,
  };
  writeFileSync(env.KV_TEST_PLAN, JSON.stringify({ report, groups }));
  const loadedByOthers = new Set(groups.flatMap((group) => group.files.slice(1)));
  const words = [
    ...[largeYoungHeap, withoutInlining, ...heapOptionsOf[suite]],
    ...['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'],
    ...['node_modules/jest/bin/jest.js', '--ci', ...options],
    `--reporters=${join(root, 'scripts/run/test-reporter.mjs')}`,
    ...(groups.length === 0 ? [] : [`--setupFilesAfterEnv=${join(root, 'jest.groups.mjs')}`]),
    ...['--runTestsByPath', ...files.filter((file) => !loadedByOthers.has(file))],
  ];
  const { exitCode } = await runChild(process.execPath, words, { env });
  return { results: readResults(report), exitCode };
}
