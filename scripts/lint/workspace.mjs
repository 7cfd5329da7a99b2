/** Lints the packages, a few in each process, because ESLint keeps the types of all that it has seen in memory. */
import { largeYoungHeap, runChild } from '../run/child.mjs';
import { workspacePackages } from '../run/workspace.mjs';

const packagesPerProcess = 5;
const eslint = [
  largeYoungHeap,
  '--no-turbo-inlining',
  'node_modules/eslint/bin/eslint.js',
  '--max-warnings=0',
];
const waiting = workspacePackages()
  .map(({ folder }) => folder)
  .sort();

async function lintWaiting() {
  while (waiting.length > 0) {
    const folders = waiting.splice(0, packagesPerProcess);
    const { exitCode, interruptedBy } = await runChild(process.execPath, [...eslint, ...folders]);
    if (exitCode !== 0) process.exitCode = 1;
    if (interruptedBy !== undefined) return;
  }
}

await Promise.all([lintWaiting(), lintWaiting()]);
