import { expect, it } from '@jest/globals';

import { runIn } from './installation.js';
import { workspace } from './project-files.js';

const run = (...words: string[]) =>
  runIn(workspace, process.execPath, ['scripts/packages/command.mjs', ...words]);

it('packages:publish has no default registry, so that nothing goes to the public one by mistake', async () => {
  await expect(run('publish')).rejects.toThrow('Name the registry first');
  await expect(run('publish', '@kv/client')).rejects.toThrow('Name the registry first');
});

it('packages:pack refuses a package that is unknown or private, and lists those that there are', async () => {
  await expect(run('pack', '@kv/fuzzer')).rejects.toThrow(/no package "@kv\/fuzzer".* @kv\/client /);
});
