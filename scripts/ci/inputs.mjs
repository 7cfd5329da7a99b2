/** Says which of the project's files can change the outcome of a check. Where that is hard to tell, a file counts. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { projectFiles } from '../run/project-files.mjs';
import { testModulesOf } from '../run/test-groups.mjs';
import { packageFolderOf, pathFromRoot, root, workspacePackages } from '../run/workspace.mjs';

/** @typedef {(file: string) => boolean} IsInput */

const isPage = (file) => file.endsWith('.md');
const isTest = (file) => /\.test\.\w+$/.test(file);

/** @type {IsInput} */
export const everyFile = () => true;

/**
 * A program depends on the code of its packages, of all that they import, and outside of packages.
 *
 * @returns {IsInput}
 */
export function codeOf(...names) {
  const packages = new Map(workspacePackages().map((each) => [each.manifest.name, each]));
  const used = new Set(names.map((name) => packages.get(name)));
  for (const { manifest } of used) {
    const imported = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies });
    for (const name of imported) if (packages.has(name)) used.add(packages.get(name));
  }
  const folders = new Set([...used].map(({ folder }) => pathFromRoot(folder)));
  const isUsed = (folder) => folder === undefined || folders.has(folder);
  return (file) => !isPage(file) && !isTest(file) && isUsed(packageFolderOf(file));
}

/**
 * A test may start or read the code of any package. It depends on the pages if it names one, and never on another test file.
 * Only the checks of the workspace read everything.
 *
 * @returns {IsInput}
 */
export function inputsOfTest(test) {
  if (test.startsWith('apps/workspace-checks/')) return everyFile;
  const readsPages = [...testModulesOf(test).values()].some((text) => /\.md\b/.test(text));
  return (file) => (isTest(file) ? file === test : readsPages || !isPage(file));
}

/** @returns {Record<string, string>} the digest of each of the project's files, by its path from the root */
export function digestsOfFiles() {
  // Git also lists broken links and nested repositories.
  const isFile = (file) => statSync(join(root, file), { throwIfNoEntry: false })?.isFile();
  const files = projectFiles(root).filter(isFile);
  return Object.fromEntries(files.map((file) => [file, hash('sha256', readFileSync(join(root, file)))]));
}
