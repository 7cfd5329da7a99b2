/** The tarballs of public packages as they are published, made by `pnpm pack`, which resolves `workspace:` and `catalog:`. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { root } from '../run/workspace.mjs';
import { packBundle } from './bundle.mjs';
import { packPages } from './pages.mjs';
import { publicPackages, tarballName } from './public-packages.mjs';
import { runTool } from './run-tool.mjs';

const pnpm = join(root, 'node_modules/.bin/pnpm');

/**
 * @param {string} destination an existing folder
 * @returns {Promise<{ name: string, manifest: object, tarball: string }[]>}
 */
export async function packPublicPackages(destination, packages = publicPackages()) {
  const packed = [];
  for (const { folder, manifest } of packages) {
    runTool(pnpm, ['pack', '--pack-destination', destination], { cwd: folder });
    await addFiles(folder, destination, tarballName(manifest));
    packed.push({ name: manifest.name, manifest, tarball: join(destination, tarballName(manifest)) });
  }
  return packed;
}

/** pnpm packs a package only from its own folder, so the bundle and the pages are added afterwards. */
async function addFiles(folder, destination, tarball) {
  const unpacked = join(destination, 'package');
  runTool('tar', ['-xzf', tarball], { cwd: destination });
  packPages(folder, unpacked);
  await packBundle(JSON.parse(readFileSync(join(unpacked, 'package.json'), 'utf8')), unpacked);
  runTool('npm', ['pack', '--silent', '--ignore-scripts', unpacked], { cwd: destination });
  rmSync(unpacked, { recursive: true });
}
