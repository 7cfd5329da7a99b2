import { readFile, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

import { expect, it } from '@jest/globals';

import { findFreePorts } from '../src/index.js';
import { root, runCommand } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();

it('the commands of OPERATING.md make a secured cluster of three', async () => {
  const cwd = await stage.directory();
  for (const [name, app] of Object.entries({ kv: 'cli', 'kv-node': 'node' })) {
    const main = join(root, 'apps', app, 'dist/main.js');
    await writeFile(join(cwd, name), `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`, {
      mode: 0o755,
    });
  }
  const page = await readFile(join(root, 'docs/OPERATING.md'), 'utf8');
  const [, commands = ''] = /## A secured cluster.*?```sh\n(.*?)```/s.exec(page) ?? [];
  // The page has ports that end in 1, 2 and 3.
  const tens = Math.ceil((await findFreePorts(14)) / 10);
  // The shell ends its nodes, also if it is kept waiting for ever.
  const guard = `set -e; trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT; sleep() { command sleep "$1"; [ $SECONDS -lt 90 ]; }\n`;
  const env = { PATH: `${cwd}${delimiter}${process.env['PATH']!}` };
  const outcome = await runCommand('bash', ['-c', guard + commands.replaceAll('5005', String(tens))], {
    cwd,
    env,
  });
  expect(outcome).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^refused$.*value on [23] of 3 owners wins/ms),
    stderr: expect.stringContaining('user shop has no write right on this key'),
  });
});
