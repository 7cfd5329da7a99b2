/** How a node process ends, as docs/OPERATING.md lists it. */
import { describe, expect, it } from '@jest/globals';

import { findFreePorts } from '../src/ports.js';
import { nodeMain } from '../src/node-process.js';
import { eventually } from './eventually.js';
import { startCommand } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage({ isOnDisk: true });

/** @param fault statements that the process runs when `breakDown` is called; `files` is the prototype of its file handles */
async function startNode({ fault = '', env = {} } = {}) {
  const preload = `
    import { open } from 'node:fs/promises';
    const handle = await open(process.execPath);
    const files = Object.getPrototypeOf(handle);
    await handle.close();
    process.on('SIGUSR2', () => { process.stdout.write('{"msg":"broken"}\\n'); ${fault} });`;
  const port = await findFreePorts(1);
  const flags = ['--data-dir', await stage.directory(), '--peers', `node1@127.0.0.1:${port}`];
  const words = ['--import', `data:text/javascript,${encodeURIComponent(preload)}`, nodeMain, ...flags];
  // At this level the log is synced by a call of its own, which a fault can replace.
  const started = startCommand(process.execPath, [...words, '--durability=interval'], {
    env,
  });
  const { child, outcome } = started;
  stage.atEnd(() => child.kill('SIGKILL'));
  const logs = (message: string) =>
    eventually(`the node logs "${message}"`, () => started.output().stdout.includes(`"msg":"${message}"`));
  await logs('serving');
  const client = stage.client([`127.0.0.1:${port}`]);
  const breakDown = async (): Promise<void> => {
    await client.put('before', '');
    child.kill('SIGUSR2');
    await logs('broken');
    // Something is left to sync. Whether the node lives to acknowledge it does not matter.
    await client.put('after', '', { timeoutMs: 2_000 }).catch(() => undefined);
  };
  return { child, outcome, logs, breakDown };
}

const ended = (exitCode: number, message: string) => ({ exitCode, stdout: expect.stringContaining(message) });
/** The timer keeps the process alive, as a call to the disk would. */
const frozenDisk = 'files.datasync = files.sync = () => new Promise((done) => setTimeout(done, 1e6))';

describe('a node process', () => {
  it.concurrent('ends with 1 when a frozen disk keeps it from stopping', async () => {
    const { child, outcome, breakDown } = await startNode({ fault: frozenDisk });
    await breakDown();
    child.kill('SIGTERM');
    expect(await outcome).toMatchObject(ended(1, 'stopping took too long'));
  });

  it.concurrent('does not wait for that after a second signal', async () => {
    const { child, outcome, logs, breakDown } = await startNode({ fault: frozenDisk });
    await breakDown();
    child.kill('SIGTERM');
    await logs('stopping');
    child.kill('SIGTERM');
    expect(await outcome).toMatchObject({ exitCode: 0, stdout: expect.not.stringContaining('"stopped"') });
  });

  it.concurrent.each(['SIGINT', 'SIGHUP'] as const)('stops in order on %s, with 0', async (signal) => {
    const { child, outcome } = await startNode();
    child.kill(signal);
    expect(await outcome).toMatchObject(ended(0, '"msg":"stopped"'));
  });

  it.concurrent(
    'stops with 0 when the pipe at its standard input closes, if KV_EXIT_WITH_PARENT is 1',
    async () => {
      const { child, outcome } = await startNode({ env: { KV_EXIT_WITH_PARENT: '1' } });
      child.stdin!.end();
      expect(await outcome).toMatchObject(ended(0, 'the parent process ended'));
    },
  );

  it.concurrent('ends with 70 when something is thrown that nobody catches', async () => {
    const { child, outcome } = await startNode({ fault: 'throw new Error("planted")' });
    child.kill('SIGUSR2');
    expect(await outcome).toMatchObject(ended(70, 'planted'));
  });

  it.concurrent('ends with 74 when the disk fails a sync', async () => {
    const fault =
      'files.datasync = () => Promise.reject(Object.assign(new Error("planted"), { code: "EIO" }))';
    const { outcome, breakDown } = await startNode({ fault });
    await breakDown();
    expect(await outcome).toMatchObject(ended(74, 'the disk failed'));
  });
});
