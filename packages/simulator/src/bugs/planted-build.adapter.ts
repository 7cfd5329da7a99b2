/** Plants a bug by replacing text in a copy of the build, so that production code needs no hook for it. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import type { DeliberateBug } from './deliberate-bug.js';

type Planted = Pick<DeliberateBug, 'name' | 'replacements'>;

/** The simulator is copied too, because it shares classes of errors with its nodes. */
const copiedPackages = ['@kv/simulator', '@kv/node', '@kv/replication', '@kv/membership'];

const importOfPackage = /^(?:import|export) .* from '((?:@[\w-]+\/)?[\w-]+)[/']/gm;

/**
 * Imports a module from a copy of the build that has the bug. Each call loads a new copy, which stays in memory.
 * @param file The path of the module in the simulator's `dist`.
 */
export function importWithBug<Module>(bug: Planted, file: string): Promise<Module> {
  // Each copy takes time to load, so the client and the queue are copied only for their own bugs.
  const changed = (bug.replacements ?? []).map((each) => `@kv/${each.file.split('/')[0]!}`);
  return importFromCopy(bug, [...new Set([...copiedPackages, ...changed])], `@kv/simulator/dist/${file}`);
}

/** Imports a copy of the client that has the bug. */
export function importClientWithBug<Module>(bug: Planted): Promise<Module> {
  return importFromCopy(bug, ['@kv/client'], '@kv/client/dist/index.js');
}

async function importFromCopy<Module>(
  bug: Planted,
  packages: readonly string[],
  path: string,
): Promise<Module> {
  const changed = changedFiles(bug);
  const root = mkdtempSync(join(tmpdir(), 'kv-planted-'));
  try {
    for (const name of packages) copyPackage(name, join(root, 'node_modules', name), { changed, packages });
    return (await import(pathToFileURL(join(root, 'node_modules', path)).href)) as Module;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

/**
 * Returns the new text of each built file that the bug changes, by its path.
 * @throws Error unless each replacement matches exactly once.
 */
export function changedFiles({ name, replacements = [] }: Planted): ReadonlyMap<string, string> {
  const changed = new Map<string, string>();
  for (const { file, code, instead } of replacements) {
    const [packageName, ...rest] = file.split('/');
    const built = join(folderOf(`@kv/${packageName!}`), 'dist');
    // An installed client is bundled into one file.
    const path = existsSync(join(built, ...rest)) ? join(built, ...rest) : join(built, 'index.js');
    const text = changed.get(path) ?? readFileSync(path, 'utf8');
    const parts = text.split(code);
    if (parts.length !== 2) {
      throw new Error(
        `cannot plant the bug ${name}: "${code}" occurs ${parts.length - 1} times in the built ${file}; make its replacement match once`,
      );
    }
    changed.set(path, parts.join(instead));
  }
  return changed;
}

/** Copies the ES modules of a package, and links the other packages that they import. */
function copyPackage(
  name: string,
  target: string,
  {
    changed,
    packages,
  }: { readonly changed: ReadonlyMap<string, string>; readonly packages: readonly string[] },
): void {
  const folder = folderOf(name);
  const dependencies = new Set<string>();
  writeFileSync(withParent(join(target, 'package.json')), readFileSync(join(folder, 'package.json')));
  for (const file of readdirSync(join(folder, 'dist'), { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.js') || /^(cjs|node_modules)/.test(file)) continue;
    const path = join(folder, 'dist', file);
    const text = changed.get(path) ?? readFileSync(path, 'utf8');
    for (const [, dependency] of text.matchAll(importOfPackage)) dependencies.add(dependency!);
    // The copy is deleted once it is loaded, so a module must look for other files beside its original.
    const copy = text.replace(/import\.meta\.url/g, () => JSON.stringify(pathToFileURL(path)));
    writeFileSync(withParent(join(target, 'dist', file)), copy);
  }
  for (const dependency of dependencies) {
    if (packages.includes(dependency)) continue;
    const link = withParent(join(target, 'node_modules', dependency));
    symlinkSync(installedFolder(dependency, folder), link, 'junction');
  }
}

function folderOf(name: string): string {
  const simulator = join(dirname(fileURLToPath(import.meta.url)), '../..');
  return name === '@kv/simulator' ? simulator : installedFolder(name, simulator);
}

/** The search begins in `dist`, where the tarball of a single package keeps the packages that it needs. */
function installedFolder(name: string, importerFolder: string): string {
  const searched = createRequire(join(importerFolder, 'dist/index.js')).resolve.paths(name) ?? [];
  const folder = searched.map((modules) => join(modules, name)).find((path) => existsSync(path));
  if (folder === undefined) throw new Error(`cannot plant a bug: ${importerFolder} does not find ${name}`);
  return realpathSync(folder);
}

/** Creates the folder that will hold the path, and returns the path. */
function withParent(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return path;
}
