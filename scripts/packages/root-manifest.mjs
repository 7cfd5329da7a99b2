import { join } from 'node:path/posix';

import { assembledFolder } from './assemble.mjs';
import { librariesOf, publicPackages } from './public-packages.mjs';

const sorted = (entries) => Object.fromEntries([...entries].sort(([a], [b]) => (a < b ? -1 : Number(a > b))));

/**
 * What the root's package.json must say so that `npm install git+file:///path/to/clone` is complete: the commands of all
 * public packages, the packages themselves, and what they depend on. npm reads it before anything is built.
 *
 * @returns {Record<'bin' | 'dependencies' | 'acceptDependencies', Record<string, string>>}
 */
export function installedByRoot() {
  const packages = publicPackages();
  const manifests = packages.map(({ manifest }) => manifest);
  const commands = manifests.flatMap(({ name, bin = {} }) =>
    Object.entries(bin).map(([command, path]) => [command, join(assembledFolder, name, path)]),
  );
  // Without `file:`, yarn looks for the folder in the application instead of in this package.
  const own = manifests.map(({ name }) => [name, `file:./${join(assembledFolder, name)}`]);
  // npm links these folders correctly, but `npm ls` and `npm sbom` then expect them beside the tarball and call the links
  // invalid. This tells npm to accept them. With `*` for the version, npm would keep the links of an earlier tarball, and crash.
  const accepted = manifests.map(({ name, version }) => [name, version]);
  return {
    bin: sorted(commands),
    dependencies: sorted([...own, ...librariesOf(packages)]),
    acceptDependencies: sorted(accepted),
  };
}
