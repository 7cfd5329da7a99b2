/** A newcomer's commands, through npm and the shell of the system. Unlike most long tests, this one also runs on Windows and macOS. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { findFreePorts } from '../src/ports.js';
import { eventually } from './eventually.js';
import { startCommand, type Started } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();
const cwd = join(import.meta.dirname, '../../..');

function npm(...words: string[]): Started {
  if (process.platform !== 'win32') return startCommand('npm', words, { cwd });
  // This is the script that npm.cmd runs.
  return startCommand(
    process.execPath,
    [join(process.execPath, '../node_modules/npm/bin/npm-cli.js'), ...words],
    { cwd },
  );
}

it('npm start serves npm run kv, and its nodes stop when npm is killed', async () => {
  const [directory, port] = [await stage.directory(), await findFreePorts(3)];
  const cluster = npm('start', '--', '--base-port', String(port), '--data-dir', directory);
  stage.atEnd(() => cluster.child.kill('SIGKILL'));
  await eventually('it is ready', () => cluster.output().stdout.includes('cluster ready'));

  const kv = (...words: string[]) =>
    npm('run', '-s', 'kv', '--', '--endpoints', `127.0.0.1:${port}`, ...words).outcome;
  expect(await kv('put', 'greeting', "it's you & me")).toMatchObject({ exitCode: 0 });
  expect(await stage.client([`127.0.0.1:${port}`]).get('greeting')).toBe("it's you & me");
  expect(await kv('lock', 'job', '--', 'npm', '--version')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^\d+\.\d+/m),
  });

  cluster.child.kill('SIGKILL');
  await cluster.outcome;
  for (const id of ['node1', 'node2', 'node3']) {
    await eventually(`${id} has stopped`, () =>
      readFileSync(join(directory, id, 'node.log'), 'utf8').includes('"stopped"'),
    );
  }
});
