/** Says what each part of `.ci/run` checks, and in which order. */
import { delimiter, join } from 'node:path';

import { testFilesOf } from '../run/test-files.mjs';
import { changedFiles, readTree } from './tree.mjs';

const npm = (script, ...words) => ['npm', 'run', '-s', script, '--', ...words];
const beside = { isBeside: true };

/** Node's sockets differ even between patch releases, so they are also tested on the oldest supported one and on a recent one. */
const otherNodes = [
  { version: '20.19.0', suites: ['quick', 'long'] },
  { version: '26.10.0', suites: ['quick'] },
];

/** The tests of sockets and streams, each given by the start of its path. */
const testsOfConnections = [
  'packages/streams/',
  'packages/client/src/transport/',
  'apps/node/src/peers/',
  'apps/node/src/server/',
  'apps/node/test/grpc-messages.test.ts',
  'apps/node/test/receive-window.test.ts',
  'apps/redis/test/closing.test.ts',
  'apps/redis/test/connection.test.ts',
  'apps/local-cluster/test/tls.test.ts',
  'apps/local-cluster/test/silent-connections.test.ts',
];
const scriptOfSuite = { quick: 'test', long: 'test:long' };

/**
 * @typedef {object} Run
 * @property {import('./steps.mjs').Steps} steps
 * @property {import('./tree.mjs').Tree} tree
 * @property {import('./inputs.mjs').Inputs} inputs
 * @property {string} programs the folder for the programs that tests need
 *
 * @param {'all' | 'tests' | 'connections' | 'nightly'} part
 * @param {Run} run
 */
export async function runPart(part, run) {
  const { steps, programs } = run;
  if (part === 'connections')
    return connections(run, { version: process.versions.node, suites: ['quick', 'long'] });
  const seed = part === 'nightly' ? process.env.KV_TEST_SEED : undefined;
  await steps.allTests('quick tests', npm('test'));
  if (part !== 'tests') await lintAndProofs(run, seed);
  await steps.command('programs that tests compare with or drive', ['bash', '.ci/programs', programs]);
  await steps.tests('long tests', npm('test:long'), testFilesOf('long'));
  if (seed !== undefined) await nightlyChecks(run, seed);
}

/** With a seed, which only the nightly run draws, the proofs run at their full size. */
async function lintAndProofs(run, seed) {
  const { steps, inputs } = run;
  const light = (word) => (seed === undefined ? [word] : []);
  const proof = (title, script, words) =>
    steps.checks(title, [{ name: title, settings: words, ...inputs.ofScripts([script]) }], () => words);

  await Promise.all([types(run), format(run)]);
  await generatedFiles(run);
  // The linter takes minutes, so the steps that would leave a core idle run beside it.
  const linting = lint(run);
  await steps.command('protocol: lint, format, breaking changes', npm('proto:lint'));
  await proof('package manifests, exports and types', 'scripts/packages/lint.mjs', npm('packages:lint'));
  await proof('fuzzer', 'apps/fuzzer/src/main.ts', npm('fuzz', '--seed', seed ?? '1'));
  for (const node of otherNodes) await connectionsOnOtherNode(run, node);
  // This many states reach each kind of damaged file, and each durability.
  await proof('crash evidence', 'packages/storage/crash/main.ts', npm('crash', ...light('--states=100000')));
  await linting;

  await proof('checkers', 'packages/testing/proof/checkers.mjs', npm('checkers'));
  const simulator = 'packages/simulator/src/main.ts';
  await proof('simulator: every planted bug is caught', simulator, npm('sim', '--bugs'));
  await proof('simulator: every profile', simulator, npm('sim', '--full', ...light('--half')));
}

/** Returns a check for each package. */
function ofEachPackage(kind, { tree, inputs }) {
  return tree.packages.map(({ folder }) => ({
    name: `${kind} of ${folder}`,
    files: [...inputs.ofPackage(folder), 'scripts/run/long-tests.mjs'],
    folder,
  }));
}

const foldersOf = (checks) => checks.map(({ folder }) => folder);

/** The root's scripts have a check of their own, because not all of them are among the common inputs. */
function types(run) {
  const files = [...run.tree.digests.keys()].filter((file) => file.startsWith('scripts/'));
  const checks = [{ name: 'types of the scripts', files, folder: '.' }, ...ofEachPackage('types', run)];
  return run.steps.checks('types', checks, (due) => npm('typecheck', ...foldersOf(due)), beside);
}

/** The linter has the lowest priority, so that it does not delay the tests beside it. */
async function lint(run) {
  const nice = ['nice', '-n', '19'];
  const commandFor = (due) => [...nice, ...npm('lint:workspace', ...foldersOf(due))];
  await run.steps.command('lint of the scripts', [...nice, ...npm('lint:root')], beside);
  await run.steps.checks('lint of the packages', ofEachPackage('lint', run), commandFor, beside);
}

function format({ steps, tree }) {
  const checks = [...tree.digests.keys()].map((file) => ({ name: `format of ${file}`, files: [file] }));
  const commandFor = (due) => [
    'prettier',
    '--check',
    '--ignore-unknown',
    ...due.flatMap(({ files }) => files),
  ];
  return steps.checks('format', checks, commandFor, beside);
}

function generatedFiles({ steps, tree }) {
  return steps.always('generated files', async ({ exec }) => {
    const before = readTree(tree.root);
    if (!(await exec(npm('gen')))) return false;
    const changed = changedFiles(before, readTree(tree.root));
    for (const file of changed)
      process.stdout.write(`npm run gen has changed ${file}. Commit what it made.\n`);
    return changed.length === 0;
  });
}

async function connections({ steps }, { version, suites }, env) {
  for (const suite of suites) {
    const files = testFilesOf(suite).filter((file) =>
      testsOfConnections.some((path) => file.startsWith(path)),
    );
    await steps.tests(`${suite} tests of connections on Node ${version}`, npm(scriptOfSuite[suite]), files, {
      settings: [version],
      env,
    });
  }
}

/** Node comes from npm, because conda-forge lacks some releases. npm has no build for some systems, where these tests are left out. */
async function connectionsOnOtherNode(run, node) {
  const folder = join(run.programs, `node-${node.version}`);
  const name = `node-${process.platform}-${process.arch}@${node.version}`;
  let isInstalled;
  await run.steps.always(`install of Node ${node.version}`, async ({ exec }) => {
    const flags = ['--silent', '--no-save', '--ignore-scripts', '--prefer-offline'];
    isInstalled = await exec(['npm', 'install', ...flags, '--prefix', folder, name]);
    if (!isInstalled) process.stdout.write(`skipped: ${name} cannot be installed\n`);
    return true;
  });
  const PATH = [join(folder, 'node_modules/.bin'), process.env.PATH].join(delimiter);
  if (isInstalled) await connections(run, node, { PATH });
}

async function nightlyChecks({ steps }, seed) {
  await steps.command('quick tests under pauses', ['node', 'scripts/test-under-pauses.mjs']);
  await steps.command(
    `simulator: 1,000 fresh seeds from ${seed}`,
    npm('sim', '--seeds', '1000', '--from', seed),
  );
  await steps.command('all tests of the benchmarks', [
    'npm',
    'run',
    '-s',
    '--prefix',
    'benchmarks',
    'test:slow',
  ]);
  await steps.command(
    'the build script of each package',
    npm('build', '--force', '--output-logs=errors-only'),
  );
  process.stdout.write(
    `To replay a failed file: KV_TEST_SEED=${seed} npm test -- FILE, or the same with npm run test:long\n`,
  );
}
