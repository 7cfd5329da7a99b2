import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { parse } from 'yaml';

import { projectFiles } from '../run/project-files.mjs';

export const digestOf = (...parts) =>
  parts.reduce((hash, part) => hash.update(part).update('\0'), createHash('sha256')).digest('hex');

/**
 * @typedef {{ folder: string, name: string, needs: string[], needsForTests: string[] }} Package
 * @typedef {{ root: string, digests: Map<string, string>, packages: Package[], tooling: string }} Tree
 */

/**
 * Reads the packages of the project, and a digest of each file as it is now. The digest of a package's manifest also covers the locked
 * libraries of its package, so a change of the lock file concerns only the packages whose libraries have changed.
 * `tooling` is a digest of what concerns every check in the root's manifest, with the locked tools.
 *
 * @returns {Tree}
 */
export function readTree(root) {
  const read = (file) => readFileSync(join(root, file));
  const digests = new Map(projectFiles(root).map((file) => [file, digestOfFile(join(root, file))]));
  const lock = parse(read('pnpm-lock.yaml').toString());
  const manifestOf = (folder) => JSON.parse(read(posix.join(folder, 'package.json')).toString());
  const { '.': ofRoot, ...importers } = lock.importers;
  const packages = [];
  for (const [folder, { dependencies = {}, devDependencies = {} }] of Object.entries(importers)) {
    const file = posix.join(folder, 'package.json');
    const libraries = lockedLibraries(lock, { ...dependencies, ...devDependencies });
    digests.set(file, digestOf(digests.get(file), ...libraries));
    packages.push({
      folder,
      name: manifestOf(folder).name,
      needs: foldersAmong(dependencies, folder),
      needsForTests: foldersAmong(devDependencies, folder),
    });
  }
  // The root's dependencies are generated from those of the packages, and each of them counts in its own package.
  const own = JSON.stringify({ ...manifestOf('.'), dependencies: undefined });
  const tooling = digestOf(own, ...lockedLibraries(lock, ofRoot.devDependencies));
  return { root, digests, packages, tooling };
}

/** Returns the files that were written, added or removed between two readings. */
export function changedFiles(before, after) {
  const files = new Set([...before.digests.keys(), ...after.digests.keys()]);
  return [...files].filter((file) => before.digests.get(file) !== after.digests.get(file));
}

/** An editor's file may be gone as soon as it is listed, and git also lists links and nested repositories. */
function digestOfFile(path) {
  try {
    return digestOf(readFileSync(path));
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'EISDIR') return error.code;
    throw error;
  }
}

function foldersAmong(dependencies, folder) {
  const links = Object.values(dependencies).filter(({ version }) => version.startsWith('link:'));
  return links.map(({ version }) => posix.join(folder, version.slice('link:'.length)));
}

/** Describes these libraries and all that they need, each by its version and its checksum. */
function lockedLibraries({ snapshots = {}, packages = {} }, dependencies) {
  // The version of an alias is the whole id of the library that it stands for.
  const idOf = (name, version) => (version in snapshots ? version : `${name}@${version}`);
  const ids = new Set(Object.entries(dependencies).map(([name, { version }]) => idOf(name, version)));
  for (const id of ids) {
    const needed = { ...snapshots[id]?.dependencies, ...snapshots[id]?.optionalDependencies };
    for (const [name, version] of Object.entries(needed)) ids.add(idOf(name, version));
  }
  return [...ids].map((id) => `${id} ${JSON.stringify(packages[id.replace(/\(.*/, '')]?.resolution)}`);
}
