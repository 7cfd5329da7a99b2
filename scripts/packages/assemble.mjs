import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

import { install } from '../run/set-up.mjs';
import { root, rootManifest } from '../run/workspace.mjs';
import { publicPackages } from './public-packages.mjs';

/** The packages go into a node_modules folder of their own, so that they find each other wherever they are installed. */
export const assembledFolder = 'dist/node_modules';

/** Builds all public packages and puts them together as they are installed: what their `files` name, and no more. */
export async function assemble() {
  if (!hasTools()) await install();
  const packages = publicPackages().map((each) => ({
    ...each,
    target: join(root, assembledFolder, each.manifest.name),
  }));
  rmSync(join(root, assembledFolder), { recursive: true, force: true });
  // While they are built, the packages find each other's sources here.
  for (const { folder, target } of packages) {
    mkdirSync(dirname(target), { recursive: true });
    symlinkSync(folder, target, 'junction');
  }
  build(packages.map(({ folder }) => folder));
  for (const { folder, manifest, target } of packages) {
    rmSync(target);
    for (const path of await packedFiles(folder, manifest)) cpSync(join(folder, path), join(target, path));
    writeFileSync(join(target, 'package.json'), JSON.stringify(installedManifest(manifest), null, 2));
  }
}

/** For a git URL, npm has installed the tools itself, and a second install by pnpm would only cost time. */
const hasTools = () =>
  Object.keys(rootManifest.devDependencies).every((name) => existsSync(join(root, 'node_modules', name)));

/**
 * Builds all packages in one compiler run. It skips the type check, because a user who installs them cannot
 * fix type errors.
 */
function build(folders) {
  const compiler = createRequire(import.meta.url).resolve('typescript/lib/tsc.js');
  const projects = (name) => folders.map((folder) => join(folder, name)).filter((file) => existsSync(file));
  const commonJs = projects('tsconfig.cjs.json');
  const words = ['-b', '--noCheck', ...projects('tsconfig.build.json'), ...commonJs];
  execFileSync(process.execPath, [compiler, ...words], { cwd: root, stdio: ['ignore', 2, 2] });
  const vite = join(root, 'node_modules/vite/bin/vite.js');
  for (const config of projects('vite.config.mjs')) {
    execFileSync(process.execPath, [vite, 'build', '--logLevel=warn'], {
      cwd: dirname(config),
      stdio: ['ignore', 2, 2],
    });
  }
  for (const project of commonJs) {
    copyFileSync(
      join(root, 'scripts/packages/commonjs.json'),
      join(dirname(project), 'dist/cjs/package.json'),
    );
  }
}

/**
 * The files that npm would pack of a package. `npm pack --dry-run` gives the same list, but first reads the whole tree of
 * dependencies for each package, which takes longer than the build. The library is loaded late, because a fresh clone lacks it.
 */
async function packedFiles(folder, manifest) {
  const { default: packlist } = await import('npm-packlist');
  return packlist({ path: folder, package: manifest, isProjectRoot: true, edgesOut: new Map() });
}

/** Drops the scripts and dependencies. The root names all dependencies, and `workspace:` means nothing to npm. */
function installedManifest({ scripts, dependencies, devDependencies, ...manifest }) {
  return manifest;
}
