/** Tells whether the sources changed since the last build, in a few milliseconds. Asking the compiler takes a second. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { filesBelow, root, workspacePackages } from './workspace.mjs';

const stampFile = join(root, 'node_modules', '.kv-build');
const rootInputs = ['pnpm-lock.yaml', 'tsconfig.base.json', 'tsconfig.cjs.json'];
/** The crash loops of the storage engine are the only tests that are compiled. */
const notAnInput = /[\\/]test[\\/](?!crash[\\/])|\.test\.\w+$|\.md$|\.tsbuildinfo$/;

export const builtFolders = () =>
  workspacePackages()
    .filter(({ manifest }) => manifest.scripts?.build !== undefined)
    .map(({ folder }) => folder);

/** Changes whenever a file that the build may read is written, added or removed. */
export function buildStamp() {
  const sources = builtFolders()
    .flatMap(filesBelow)
    .filter((file) => !notAnInput.test(file.slice(root.length)));
  const hash = createHash('sha256');
  for (const file of [...rootInputs.map((name) => join(root, name)), ...sources]) {
    const { size, mtimeMs } = statSync(file, { throwIfNoEntry: false }) ?? {};
    hash.update(`${file.slice(root.length)} ${size} ${mtimeMs}\n`);
  }
  return hash.digest('hex');
}

export function isBuilt() {
  return (
    existsSync(stampFile) &&
    readFileSync(stampFile, 'utf8') === buildStamp() &&
    builtFolders().every((folder) => existsSync(join(folder, 'dist')))
  );
}

export function noteBuilt(stamp) {
  mkdirSync(dirname(stampFile), { recursive: true });
  writeFileSync(stampFile, stamp);
}
