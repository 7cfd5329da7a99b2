import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';

import { compile, install } from '../run/set-up.mjs';
import { root, rootManifest } from '../run/workspace.mjs';
import { packBundle } from './bundle.mjs';
import { packPages } from './pages.mjs';
import { publicPackages } from './public-packages.mjs';

/** The packages go into a node_modules folder of their own, so that they find each other wherever they are installed. */
export const assembledFolder = 'dist/node_modules';

/** Builds all public packages and puts them together as they are installed. */
export async function assemble() {
  if (!hasTools()) await install();
  const assembled = join(root, assembledFolder);
  rmSync(assembled, { recursive: true, force: true });
  // While they are built, the packages find each other's sources here.
  for (const { folder, manifest } of publicPackages()) {
    const link = join(assembled, manifest.name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(folder, link, 'junction');
  }
  await compile(publicPackages().map(({ folder }) => folder));
  rmSync(assembled, { recursive: true });
  await copyBuiltPackages(assembled);
}

/** Copies the `files` of each public package into a node_modules folder, and adds its bundle and its pages. */
export async function copyBuiltPackages(destination) {
  for (const { folder, manifest } of publicPackages()) {
    const target = join(destination, manifest.name);
    copyPackedFiles({ folder, manifest }, target);
    await packBundle(manifest, target);
    packPages(folder, target);
    writeFileSync(join(target, 'package.json'), JSON.stringify(installedManifest(manifest), null, 2));
  }
}

/** For a git URL, npm has installed the tools itself, and a second install by pnpm would only cost time. */
const hasTools = () =>
  Object.keys(rootManifest.devDependencies).every((name) => existsSync(join(root, 'node_modules', name)));

/**
 * Copies the files that npm would pack of a package. npm's own library takes ten seconds to list them for all packages. An exclusion
 * in `files` may have wildcards only at its start.
 *
 * @param {import('./public-packages.mjs').Package} source
 * @param {string} target
 */
export function copyPackedFiles({ folder, manifest }, target) {
  const included = manifest.files.filter((entry) => !entry.startsWith('!'));
  const excluded = manifest.files.filter((entry) => entry.startsWith('!'));
  const endings = excluded.map((entry) => normalize(entry.replace(/^![*/]*/, '')));
  const filter = (path) => !endings.some((ending) => path.endsWith(ending));
  for (const entry of ['package.json', 'README.md', ...included]) {
    cpSync(join(folder, entry), join(target, entry), { recursive: true, filter });
  }
}

/** Drops the scripts and dependencies. The root names all dependencies, and `workspace:` means nothing to npm. */
function installedManifest({ scripts, dependencies, devDependencies, ...manifest }) {
  return manifest;
}
