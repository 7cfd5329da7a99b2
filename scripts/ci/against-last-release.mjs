/** Runs `sim --against` with the last release, and passes its own arguments on. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { transformFileSync } from '@swc/core';

import { runCommand } from '../run/command.mjs';
import { root } from '../run/workspace.mjs';

const { releases, isInHistory, loadReleased } = await importReleased();
const [version, commit] = Object.entries(releases).at(-1);
if (isInHistory(commit)) {
  await loadReleased(commit);
  await runCommand(['sim', '--against', join(root, '.data/released', commit), ...process.argv.slice(2)]);
} else process.stdout.write(`skipped: release ${version} is not in the history of this checkout\n`);

/**
 * Imports the module with which the upgrade tests build the releases. Node 20 cannot run TypeScript, so this
 * writes a copy without types. The copy lies as deep as its source, because it finds the root from there.
 */
function importReleased() {
  const { code } = transformFileSync(join(root, 'apps/local-cluster/test/released.ts'), {
    jsc: { target: 'es2022', parser: { syntax: 'typescript' } },
  });
  const copy = join(root, '.data/released/builder/released.mjs');
  mkdirSync(dirname(copy), { recursive: true });
  writeFileSync(copy, code);
  return import(pathToFileURL(copy).href);
}
