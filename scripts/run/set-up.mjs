import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { buildStamp, builtFolders, isBuilt, noteBuilt } from './build-stamp.mjs';
import { runChild } from './child.mjs';
import { finishCommonJs } from './finish-commonjs.mjs';
import { root, rootManifest, workspacePackages } from './workspace.mjs';

export class SetUpFailed extends Error {
  constructor(message, exitCode) {
    super(message);
    this.exitCode = exitCode;
  }
}

const stampFile = join(root, 'node_modules', '.kv-setup');
const tsc = 'node_modules/typescript/bin/tsc';

/**
 * Installs and builds, unless the build is current. `KV_SKIP_SETUP=1` asks to use the build as it is: a rebuild would replace
 * files that running processes may still load.
 */
export async function setUpIfStale() {
  if (process.env.KV_SKIP_SETUP !== '1' && !(isInstalled(installStamp()) && isBuilt())) await setUp();
}

export async function setUp() {
  await install();
  await build();
}

/** Installs what the lock file names, unless that was done already. Its output goes to stderr. */
export async function install() {
  const stamp = installStamp();
  if (isInstalled(stamp)) return;
  process.stderr.write('installing dependencies ...\n');
  const pnpm = rootManifest.packageManager;
  const args = ['-y', pnpm, 'install', '--frozen-lockfile', '--reporter=append-only'];
  // On Windows npx is the batch file npx.cmd, which only a shell can run.
  const [command, ...first] = process.platform === 'win32' ? ['cmd.exe', '/d', '/c', 'npx'] : ['npx'];
  await setUpStep(command, [...first, ...args], 'installing the dependencies failed');
  writeFileSync(stampFile, stamp);
}

/** Builds every package; the compiler skips those that did not change. Its output goes to stderr. */
export async function build() {
  // The stamp is taken first, so that a file that is saved during the build leads to another build.
  const stamp = buildStamp();
  process.stderr.write('building ...\n');
  await compile(builtFolders());
  noteBuilt(stamp);
}

/**
 * Does what the `build` scripts of these packages do, but in one compiler process and without checking types. That takes a
 * quarter of the CPU time of `npm run build`.
 */
export async function compile(folders) {
  const run = (...args) => setUpStep(process.execPath, args, 'the build failed');
  const commonJs = filesIn(folders, 'tsconfig.cjs.json');
  const modules = [
    ...filesIn(folders, 'tsconfig.build.json'),
    ...filesIn(folders, 'test/crash/tsconfig.json'),
  ];
  await run(tsc, '-b', '--noCheck', ...modules, ...commonJs);
  for (const config of filesIn(folders, 'vite.config.mjs')) {
    await run('node_modules/vite/bin/vite.js', 'build', '--logLevel=warn', '--config', config);
  }
  for (const project of commonJs) finishCommonJs(dirname(project));
}

/**
 * Checks the types of all sources and tests. The packages share a compiler process, which parses common declarations once.
 *
 * @param {string[]} packages limits the check to the root's scripts and the packages in these folders
 */
export async function checkTypes(packages) {
  const unknown = packages.find((folder) => !existsSync(join(folder, 'package.json')));
  if (unknown !== undefined) throw new SetUpFailed(`There is no package in "${unknown}".`, 2);
  await setUpIfStale();
  const run = (...args) => setUpStep(process.execPath, [tsc, ...args], 'the type check failed');
  const folders = packages.length > 0 ? packages : workspacePackages().map(({ folder }) => folder);
  // Without --force, the compiler would skip a package of which only a dependency has changed.
  await run('-b', '--force', root, ...filesIn(folders, 'tsconfig.json'));
  for (const project of filesIn(folders, 'test/crash/tsconfig.json')) {
    await run('-p', project, '--noEmit', '--composite', 'false', '--tsBuildInfoFile', 'null');
  }
}

const filesIn = (folders, name) =>
  folders.map((folder) => join(folder, name)).filter((file) => existsSync(file));

async function setUpStep(command, args, failure) {
  const { exitCode, interruptedBy } = await runChild(command, args, { stdout: 2 });
  if (interruptedBy !== undefined) throw new SetUpFailed(`stopped by ${interruptedBy}`, 130);
  if (exitCode !== 0) throw new SetUpFailed(`${failure}: see above`, 1);
}

/** Changes when anything changes that decides what an install does. */
function installStamp() {
  const hash = createHash('sha256').update(`${process.platform} ${process.arch}`);
  const manifests = [root, ...workspacePackages().map(({ folder }) => folder)];
  const files = ['pnpm-lock.yaml', 'pnpm-workspace.yaml'].map((name) => join(root, name));
  for (const file of [...files, ...manifests.map((folder) => join(folder, 'package.json'))]) {
    hash.update('\0').update(readFileSync(file));
  }
  return hash.digest('hex');
}

function isInstalled(stamp) {
  return (
    existsSync(stampFile) &&
    readFileSync(stampFile, 'utf8') === stamp &&
    existsSync(join(root, tsc)) &&
    workspacePackages().every(
      ({ folder, manifest }) =>
        Object.keys({ ...manifest.dependencies, ...manifest.devDependencies }).length === 0 ||
        existsSync(join(folder, 'node_modules')),
    )
  );
}
