/** Lints all packages. Each process takes a few, because ESLint keeps the types of all that it has seen in memory. */
import { largeYoungHeap, runChild, withoutInlining } from '../run/child.mjs';
import { workspacePackages } from '../run/workspace.mjs';

const eslint = [largeYoungHeap, withoutInlining, 'node_modules/eslint/bin/eslint.js', '--max-warnings=0'];
const waiting = workspacePackages()
  .map(({ folder }) => folder)
  .sort();
const packagesPerProcess = 5;

async function lintWaiting() {
  while (waiting.length > 0) {
    const folders = waiting.splice(0, packagesPerProcess);
    const { exitCode, interruptedBy } = await runChild(process.execPath, [...eslint, ...folders]);
    if (exitCode !== 0) process.exitCode = 1;
    if (interruptedBy !== undefined) return;
  }
}

await Promise.all([lintWaiting(), lintWaiting()]);
