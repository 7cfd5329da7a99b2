import { expect, it } from '@jest/globals';

import { runScriptOf } from './operating-page.js';
import { createStage } from './stage.js';

const stage = createStage();

it('the commands of OPERATING.md make a secured cluster of three', async () => {
  expect(await runScriptOf('A secured cluster', { cwd: await stage.directory() })).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^refused$.*value on [23] of 3 owners wins/ms),
    stderr: expect.stringContaining('user shop has no write right on this key'),
  });
});
