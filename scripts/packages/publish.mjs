import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { root } from '../run/workspace.mjs';
import { packPublicPackages } from './pack.mjs';
import { withDependencies } from './public-packages.mjs';

/**
 * Publishes built packages one by one, each after those that it depends on, and stops at the first that fails.
 *
 * @param {string[]} names
 * @param {string} registry its URL
 * @returns {Promise<string[]>} the names of the packages that were not published
 */
export async function publish(names, registry) {
  const packages = withDependencies(names).filter(({ manifest }) => names.includes(manifest.name));
  const folder = await mkdtemp(join(tmpdir(), 'kv-publish-'));
  try {
    const packed = await packPublicPackages(folder, packages);
    const { spawnSync } = await import('cross-spawn');
    for (const [index, { tarball }] of packed.entries()) {
      // A registry for the scope in an .npmrc would win over `--registry` alone.
      const registries = [`--registry=${registry}`, `--@kv:registry=${registry}`];
      const words = ['publish', tarball, '--loglevel=warn', ...registries];
      const { status } = spawnSync('npm', words, { cwd: root, stdio: 'inherit' });
      if (status !== 0) return packed.slice(index).map(({ name }) => name);
    }
    return [];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
