import { endWithNpm } from './end-with-npm.mjs';
import { runApp } from './run-app.mjs';
import { runTests } from './run-tests.mjs';
import { checkTypes, setUp, SetUpFailed } from './set-up.mjs';

const commands = {
  setup: setUp,
  typecheck: checkTypes,
  test: (words) => runTests('quick', words),
  'test:long': (words) => runTests('long', words),
  start: (words) => runApp('apps/local-cluster/dist/npm-start.js', words),
  kv: (words) => runApp('apps/cli/dist/main.js', words),
  node: (words) => runApp('apps/node/dist/main.js', words),
  sim: (words) => runApp('packages/simulator/dist/main.js', words),
  bench: (words) => runApp('benchmarks/dist/main.js', words),
  crash: (words) => runApp('packages/storage/dist/crash/main.js', words),
  fuzz: (words) => runApp('apps/fuzzer/dist/main.js', words),
  checkers: (words) => runApp('packages/testing/proof/checkers.mjs', words),
};

/** Runs one of the root's scripts; its failures become one sentence and an exit code. */
export async function runCommand([name, ...words]) {
  if (!Object.hasOwn(commands, name ?? '')) {
    process.stderr.write(`usage: node scripts/run.mjs ${Object.keys(commands).join('|')} [options]\n`);
    process.exitCode = 2;
    return;
  }
  endWithNpm();
  try {
    await commands[name](words);
  } catch (error) {
    if (!(error instanceof SetUpFailed)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = error.exitCode;
  }
}
