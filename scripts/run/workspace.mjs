import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url)).replace(/[\\/]$/, '');
export const rootManifest = readManifest(root);

/** Returns the path from the root, with forward slashes on every system. */
export const pathFromRoot = (path) => relative(root, path).replaceAll(sep, '/');

/** Every package of the workspace: its folder (absolute) and its package.json. */
export function workspacePackages() {
  return workspacePatterns()
    .flatMap(foldersMatching)
    .filter((folder) => existsSync(join(folder, 'package.json')))
    .map((folder) => ({ folder, manifest: readManifest(folder) }));
}

let packageFolders;

/** Returns the folder of the package that a file belongs to, if there is one. Both are paths from the root. */
export function packageFolderOf(file) {
  packageFolders ??= workspacePackages().map(({ folder }) => pathFromRoot(folder));
  return packageFolders.find((folder) => file.startsWith(`${folder}/`));
}

/** The absolute paths of all files below a folder, except hidden, installed and built ones. */
export function filesBelow(folder) {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !/^(\..*|node_modules|dist|coverage)$/.test(name))
    .flatMap((entry) =>
      entry.isDirectory() ? filesBelow(join(folder, entry.name)) : join(folder, entry.name),
    );
}

export function readManifest(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
}

/** The version that `catalog:` stands for. */
export function catalogVersion(name) {
  const line = workspaceSection('catalog').find((each) => unquoted(each).startsWith(`${name}: `));
  return unquoted(line).slice(name.length + 2);
}

const workspacePatterns = () => workspaceSection('packages').map((line) => unquoted(line).replace(/^- /, ''));

/** The indented lines under a key of pnpm-workspace.yaml, read without a YAML parser: none is installed yet. */
function workspaceSection(key) {
  const lines = readFileSync(join(root, 'pnpm-workspace.yaml'), 'utf8').split('\n');
  const items = lines.slice(lines.indexOf(`${key}:`) + 1);
  const end = items.findIndex((line) => !/^\s/.test(line));
  return items.slice(0, end);
}

const unquoted = (line) => line.replace(/['"]/g, '').trim();

function foldersMatching(pattern) {
  if (!pattern.endsWith('/*')) return [join(root, pattern)];
  const parent = join(root, pattern.slice(0, -2));
  if (!existsSync(parent)) return [];
  return readdirSync(parent, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => join(parent, entry.name));
}
