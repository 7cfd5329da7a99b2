import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';

import { root } from '../run/workspace.mjs';
import { publicPackages } from './public-packages.mjs';

/** Below a node_modules of its own, so that the packages find each other wherever they are installed to. */
export const assembledFolder = 'dist/node_modules';

/** Builds all public packages and puts them together as they are installed: what their `files` name, and no more. */
export function assemble() {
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
  const contents = packedFiles(packages.map(({ folder }) => folder));
  for (const { folder, manifest, target } of packages) {
    rmSync(target);
    for (const { path } of contents.get(manifest.name)) cpSync(join(folder, path), join(target, path));
    writeFileSync(join(target, 'package.json'), JSON.stringify(installedManifest(manifest), null, 2));
  }
}

/** One compiler for all, without the type check: whoever installs cannot mend the types. */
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

/** What npm would pack of each package, by its name. */
function packedFiles(folders) {
  const paths = folders.map((folder) => `./${relative(root, folder)}`);
  const words = ['pack', '--dry-run', '--json', '--ignore-scripts', '--loglevel=error', ...paths];
  const output = execFileSync('npm', words, { cwd: root, encoding: 'utf8', stdio: ['ignore', 'pipe', 2] });
  return new Map(JSON.parse(output).map(({ name, files }) => [name, files]));
}

/** Without dependencies: the root names them all, and `workspace:` means nothing to npm. */
function installedManifest({ scripts, dependencies, devDependencies, ...manifest }) {
  return manifest;
}
