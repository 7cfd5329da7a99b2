/**
 * The AWS SDK names its own dependencies by ranges, whose newer versions need not run on Node 20. So a packed `@kv/cli` holds a
 * copy of the SDK, and does not name it as a dependency. Nothing less holds for yarn 1, which resolves those ranges anew in spite
 * of exact versions beside them, `bundleDependencies` or a shrinkwrap file.
 */
import { cpSync, existsSync, realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';

import { readManifest, root } from '../run/workspace.mjs';

export const sdkName = '@aws-sdk/client-s3';

/** Node loads only the SDK's CommonJS. Its ES modules and types are over 3,000 files, which npm is slow to pack and unpack. */
const unusedFolder = /\bdist-(es|types)\b/;

/**
 * Copies the SDK into a packed package, if that package depends on it.
 *
 * @param {{ dependencies?: Record<string, string> }} manifest
 * @param {string} target the folder that holds its packed files
 */
export function packSdk(manifest, target) {
  if (manifest.dependencies?.[sdkName] === undefined) return;
  for (const [name, { folder }] of sdkPackages()) {
    const copy = join(target, 'dist/node_modules', name);
    const filter = (path) => path !== join(folder, 'node_modules') && !unusedFolder.test(basename(path));
    cpSync(folder, copy, { recursive: true, filter });
    writeFileSync(join(copy, 'package.json'), JSON.stringify(readManifest(folder), withoutUnusedPaths, 2));
  }
}

/** A bundler would follow these paths of a manifest, and miss the files. */
const withoutUnusedPaths = (_, value) =>
  typeof value === 'string' && unusedFolder.test(value) ? undefined : value;

/**
 * The versions of the SDK and of all its dependencies that code in this folder loads. In the workspace they are the lock file's.
 *
 * @returns {Record<string, string>}
 */
export function sdkVersions(from = join(root, 'apps/cli')) {
  return Object.fromEntries([...sdkPackages(from)].map(([name, { version }]) => [name, version]));
}

/** @returns {Map<string, { folder: string, version: string }>} */
export function sdkPackages(from = join(root, 'apps/cli')) {
  const found = new Map();
  const visit = (name, dependent) => {
    const folder = installedFolder(name, dependent);
    const { version, dependencies = {} } = readManifest(folder);
    if (found.get(name)?.version === version) return;
    if (found.has(name)) throw new Error(`The AWS SDK needs two versions of ${name}. Run pnpm dedupe.`);
    found.set(name, { folder, version });
    for (const dependency of Object.keys(dependencies)) visit(dependency, folder);
  };
  visit(sdkName, from);
  return found;
}

/** `require.resolve` cannot do this, because not every package exports its package.json. */
function installedFolder(name, dependent) {
  const places = createRequire(join(dependent, 'package.json')).resolve.paths(name) ?? [];
  const folder = places.map((place) => join(place, name)).find((each) => existsSync(each));
  if (folder === undefined) throw new Error(`${name} is not installed. Run pnpm install.`);
  return realpathSync(folder);
}
