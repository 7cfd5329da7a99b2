import { catalogVersion, workspacePackages } from '../run/workspace.mjs';

/**
 * @typedef {{ name: string, version: string, files: string[], main?: string, exports?: Record<string, { import?: string }>, bin?: Record<string, string>, dependencies?: Record<string, string> }} Manifest
 * @typedef {{ folder: string, manifest: Manifest }} Package
 */

/**
 * Every package of the workspace that is not private.
 *
 * @returns {Package[]}
 */
export const publicPackages = () => workspacePackages().filter(({ manifest }) => manifest.private !== true);

/**
 * These packages and all of the workspace that they need, each one after its dependencies.
 *
 * @param {string[]} names
 * @returns {Package[]}
 */
export function withDependencies(names) {
  const byName = new Map(publicPackages().map((each) => [each.manifest.name, each]));
  const ordered = new Set();
  const visit = (name) => {
    const each = byName.get(name);
    if (each === undefined)
      throw new Error(`${name} is needed, but is not a public package of the workspace`);
    if (ordered.has(each)) return;
    for (const [dependency, version] of Object.entries(each.manifest.dependencies ?? {})) {
      if (isOfWorkspace(version)) visit(dependency);
    }
    ordered.add(each);
  };
  for (const name of names) visit(name);
  return [...ordered];
}

/**
 * The libraries from outside the workspace that a package manager must fetch for these packages, as pairs of name and version.
 *
 * @param {Package[]} packages
 * @returns {[string, string][]}
 */
export function librariesOf(packages) {
  return packages
    .flatMap(({ manifest }) => Object.entries(manifest.dependencies ?? {}))
    .filter(([, version]) => !isOfWorkspace(version))
    .map(([name, version]) => [name, version === 'catalog:' ? catalogVersion(name) : version]);
}

const isOfWorkspace = (version) => version.startsWith('workspace:');

/**
 * The name that npm and pnpm give to the tarball of a package.
 *
 * @param {Manifest} manifest
 */
export const tarballName = ({ name, version }) => `${name.replace('@', '').replace('/', '-')}-${version}.tgz`;
