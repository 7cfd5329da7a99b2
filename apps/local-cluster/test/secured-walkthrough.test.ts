import { expect, it } from '@jest/globals';

import { runScriptOf } from './page-script.js';
import { createStage } from './stage.js';

const page = new URL('../../../docs/OPERATING.md', import.meta.url);
const stage = createStage({ isOnDisk: true });

it('the commands of OPERATING.md make a secured cluster of three', async () => {
  expect(await runScriptOf(page, 'A secured cluster', { cwd: await stage.directory() })).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^refused$.*value on [23] of 3 replicas wins/ms),
    stderr: expect.stringContaining('user shop has no write permission on this key'),
  });
});
