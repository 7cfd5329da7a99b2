/** Runs `sim --against` with the last release, and passes its own arguments on. */
import { join } from 'node:path';

import { isInHistory, loadReleased, releases } from '../../apps/local-cluster/test/released.ts';
import { runCommand } from '../run/command.mjs';
import { root } from '../run/workspace.mjs';

const [version, commit] = Object.entries(releases).at(-1);
// Each release is compared in situations that the earlier ones have not met.
const firstSeed = 1_000 * Object.keys(releases).length;
if (isInHistory(commit)) {
  await loadReleased(commit);
  const checkout = join(root, '.data/released', commit);
  await runCommand(['sim', '--against', checkout, '--from', String(firstSeed), ...process.argv.slice(2)]);
} else process.stdout.write(`skipped: release ${version} is not in the history of this checkout\n`);
