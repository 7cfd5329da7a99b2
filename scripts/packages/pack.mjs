/** The tarballs of public packages as they are published, made by `pnpm pack`, which resolves `workspace:` and `catalog:`. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { root } from '../run/workspace.mjs';
import { publicPackages, tarballName } from './public-packages.mjs';

const run = promisify(execFile);
const pnpm = join(root, 'node_modules/.bin/pnpm');

/**
 * @param {string} destination an existing folder
 * @returns {Promise<{ name: string, manifest: object, tarball: string }[]>}
 */
export async function packPublicPackages(destination, packages = publicPackages()) {
  const packed = [];
  for (const { folder, manifest } of packages) {
    await run(pnpm, ['pack', '--pack-destination', destination], { cwd: folder });
    packed.push({ name: manifest.name, manifest, tarball: join(destination, tarballName(manifest)) });
  }
  return packed;
}
