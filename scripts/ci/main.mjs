/** `.ci/run` starts this script with the name of a part. The rest is loaded after the install, because it needs libraries. */
import { randomInt } from 'node:crypto';
import { delimiter, join } from 'node:path';

import { cacheFolder, Passes } from '../run/passes.mjs';
import { build, install } from '../run/set-up.mjs';
import { root } from '../run/workspace.mjs';

const [part] = process.argv.slice(2);
const isNightly = part === 'nightly';
const programs = join(cacheFolder, 'programs');

Object.assign(process.env, {
  ...(isNightly ? { KV_TEST_SEED: randomInt(1e6, 9e8) } : { KV_LINT_QUICK: '1', KV_TEST_LIGHT: '1' }),
  // `npm run gen` writes sources anew, and a rebuild would then replace files that the linter is reading.
  KV_SKIP_SETUP: '1',
  PATH: [process.env.PATH, join(programs, 'debian/usr/bin'), join(programs, 'conda/bin')].join(delimiter),
});

process.stdout.write('== install and build\n');
await install();
const [{ readTree }, { Memory }, { Steps }, { runPart }] = await Promise.all([
  import('./tree.mjs'),
  import('./memory.mjs'),
  import('./steps.mjs'),
  import('./parts.mjs'),
]);
const tree = readTree(root);
const memory = new Memory(tree, new Passes(), { isOn: !isNightly });
await build();

const steps = new Steps(memory);
await runPart(part, { steps, tree, inputs: memory.inputs, programs });
process.exitCode = steps.sumUp() ? 0 : 1;
