/**
 * Jest loads all modules anew for each test file, which costs a quick test about as much as running it. So the quick files of a
 * package run in groups that share their modules. Jest is given the first file of each group, and `jest.groups.mjs` adds the others.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { packageFolderOf, root } from './workspace.mjs';

/** A larger group would save little more, and could keep one worker busy after the others have finished. */
const filesMax = 24;

/**
 * A module mock would reach the other files, and `only` would skip their tests. A module with a top-level `await` cannot be loaded
 * inside `describe`.
 */
export const needsOwnModules =
  /\bunstable_mockModule\(|^\s*(it|test|describe)\.only\b|^\w.*\bawait\b(?<!=>.*)/m;
const registersHooks = /^(before|after)(Each|All)\(/m;
const relativeImport = /(?<=^(?:import|export|\} from)\b.*')\.[^']+(?=';$)/gm;

/**
 * @typedef {object} TestGroup
 * @property {string[]} files
 * @property {string[]} fixtures the modules that register hooks when they are imported, which all these files do
 */

/**
 * @param {string[]} files paths from the root
 * @returns {TestGroup[]}
 */
export function groupsOf(files) {
  const tests = files.map((file) => {
    const modules = testModulesOf(file);
    const having = (pattern) => [...modules.keys()].filter((module) => pattern.test(modules.get(module)));
    const fixtures = having(registersHooks).filter((module) => module !== file);
    // The examples are programs, which await at their top level.
    const isAlone = file.startsWith('examples/') || having(needsOwnModules).length > 0;
    return { file, fixtures, kind: isAlone ? file : [packageFolderOf(file), ...fixtures.toSorted()].join() };
  });
  return [...Map.groupBy(tests, ({ kind }) => kind).values()].flatMap((alike) => {
    const count = Math.ceil(alike.length / filesMax);
    const parts = Map.groupBy(alike, (_, index) => index % count).values();
    return [...parts].map((part) => ({ files: part.map(({ file }) => file), fixtures: part[0].fixtures }));
  });
}

/**
 * Returns the texts of a test file and of the modules in `test` folders that it imports, also indirectly.
 *
 * @returns {Map<string, string>}
 */
export function testModulesOf(file) {
  const modules = new Map([[file, read(file)]]);
  for (const [module, text] of modules) {
    for (const specifier of text.match(relativeImport) ?? []) {
      const path = posix.join(module, '..', specifier.replace(/\.js$/, '.ts'));
      if (path.includes('/test/') && existsSync(join(root, path))) modules.set(path, read(path));
    }
  }
  return modules;
}

const read = (file) => readFileSync(join(root, file), 'utf8');
