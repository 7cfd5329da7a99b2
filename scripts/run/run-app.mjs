import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { setUpIfStale } from './set-up.mjs';
import { root } from './workspace.mjs';

/**
 * Runs an app's command in this very process: its exit code is ours, signals reach it directly, and nothing lies
 * between it and whoever kills it.
 */
export async function runApp(entry, words) {
  await setUpIfStale();
  const main = join(root, entry);
  enterCallersDirectory();
  process.argv = [process.execPath, main, ...words];
  await import(pathToFileURL(main).href);
}

/** npm moved to the root; paths that the user typed are meant from where he typed them. */
function enterCallersDirectory() {
  const { INIT_CWD: directory, npm_package_json: manifest } = process.env;
  if (directory !== undefined && manifest === join(root, 'package.json')) process.chdir(directory);
}
