/** The tarballs of public packages as they are published, made by `pnpm pack`, which resolves `workspace:` and `catalog:`. */
import { join } from 'node:path';

import { root } from '../run/workspace.mjs';
import { publicPackages, tarballName } from './public-packages.mjs';
import { runTool } from './run-tool.mjs';

const pnpm = join(root, 'node_modules/.bin/pnpm');

/**
 * @param {string} destination an existing folder
 * @returns {{ name: string, manifest: object, tarball: string }[]}
 */
export function packPublicPackages(destination, packages = publicPackages()) {
  const packed = [];
  for (const { folder, manifest } of packages) {
    runTool(pnpm, ['pack', '--pack-destination', destination], { cwd: folder });
    packed.push({ name: manifest.name, manifest, tarball: join(destination, tarballName(manifest)) });
  }
  return packed;
}
