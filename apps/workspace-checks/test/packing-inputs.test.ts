/** Shows which checks of this workspace `.ci/run` repeats after a change to the scripts that pack it. */
import { expect, it } from '@jest/globals';

import { Inputs } from '../../../scripts/ci/inputs.mjs';
import { readTree } from '../../../scripts/ci/tree.mjs';
import { workspace } from './project-files.js';

const tree = readTree(workspace);
const inputs = new Inputs(tree);

const packingAmong = (files: readonly string[]) =>
  files.filter((file) => file.startsWith('scripts/packages/')).sort();

it.each([
  'apps/workspace-checks/test/installed-from-git.test.ts',
  'apps/workspace-checks/test/installed-packages.test.ts',
  'scripts/packages/lint.mjs',
])('%s depends on every packing script, also on those that only npm starts', (check) => {
  const used = packingAmong(inputs.ofScripts([check]).files);
  expect(used).toContain('scripts/packages/prepare.mjs');
  expect(used).toEqual(packingAmong([...tree.digests.keys()]));
});

it.each(['packages/simulator/src/main.ts', 'apps/local-cluster/test/members.test.ts'])(
  '%s depends on no packing script but the hook of every install',
  (check) => {
    const used = packingAmong([...inputs.common, ...(inputs.ofScripts([check]).files as string[])]);
    expect(used).toEqual(['scripts/packages/pnpmfile.cjs']);
  },
);
