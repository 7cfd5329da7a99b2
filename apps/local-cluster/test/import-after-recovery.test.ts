/** Follows "A lost majority" and "Lost copies" of docs/TROUBLESHOOTING.md on real nodes, beside a continuous backup. */
import { mkdir, readFile, rm } from 'node:fs/promises';

import { expect, it, jest } from '@jest/globals';

import type { LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { runKv, startKv } from './run-command.js';
import { ampleMs, createStage } from './stage.js';

jest.setTimeout(300_000);

const stage = createStage();
const orders = Array.from({ length: 100 }, (_, number) => `order:${number}`);

interface BackupList {
  readonly spans: { to: string }[];
  readonly recoveries: { at: string; lastBeforeLoss: string }[];
}

async function emptyDisk({ dataDirectory }: LocalNode): Promise<void> {
  await rm(dataDirectory, { recursive: true });
  await mkdir(dataDirectory);
}

it.each([
  { section: 'A lost majority', areMachinesGone: true },
  { section: 'Lost copies', areMachinesGone: false },
])('the steps of "$section" bring the lost keys back from a backup', async ({ section, areMachinesGone }) => {
  const { nodes, endpoints } = await stage.cluster();
  const options = { env: { KV_ENDPOINTS: endpoints.join() } };
  const kv = (...words: string[]) => runKv(['--timeout-ms', String(ampleMs), ...words], options);
  const destination = await stage.directory();
  const list = async () =>
    JSON.parse((await kv('backup', 'list', destination, '--json')).stdout) as BackupList;
  const isBackedUp = async (atMs: number) => (await list()).spans.some(({ to }) => Date.parse(to) > atMs);
  const [survivor, ...lost] = nodes as [LocalNode, ...LocalNode[]];

  const writer = stage.client(endpoints);
  await writer.put('customer', 'before', { consistency: 'all' });
  const follower = startKv(['backup', destination, '--follow'], options);
  stage.atEnd(() => follower.child.kill('SIGKILL'));
  await eventually('the backup has its base', () => isBackedUp(0));
  await survivor.kill();
  await Promise.all(orders.map((key) => writer.put(key, 'paid')));
  const writtenMs = Date.now();
  await eventually('the backup has the orders', () => isBackedUp(writtenMs));
  await writer.close();
  await Promise.all(lost.map((node) => node.kill()));
  const lostMs = Date.now();
  await Promise.all(lost.map(emptyDisk));

  for (const node of areMachinesGone ? [survivor] : nodes) node.start();
  await eventually('kv doctor advises a recovery', async () => {
    const { stdout } = await kv('doctor');
    return areMachinesGone
      ? stdout.includes('kv recover')
      : /refused/.test(stdout) && !/rebuilding/.test(stdout);
  });
  const recovery = await kv('recover', '--yes');
  expect(recovery).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/older value.*deleted keys back/),
  });
  const client = stage.client([survivor.address]);
  expect(new Set(await client.getMany(orders))).toEqual(new Set([undefined]));
  await client.put('customer', 'after');
  const recoveredMs = Date.now();
  await eventually('the backup has a state without the orders', () => isBackedUp(recoveredMs));

  const [{ at, lastBeforeLoss }] = (await list()).recoveries as [BackupList['recoveries'][number]];
  expect(Date.parse(lastBeforeLoss)).toBeGreaterThan(writtenMs);
  expect(Date.parse(lastBeforeLoss)).toBeLessThan(lostMs);
  expect(await kv('import', destination)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(`--at ${lastBeforeLoss}`),
  });

  const [printed] = /kv import .*/.exec(recovery.stdout)!;
  const page = await readFile(new URL('../../../docs/TROUBLESHOOTING.md', import.meta.url), 'utf8');
  expect(page.split(`### ${section}\n`)[1]!.split('\n#')[0]).toContain('(#bringing-lost-keys-back)');
  expect(page).toContain(printed.replace(at, 'TIME'));
  const words = printed.split(' ').map((word) => (word === 'DESTINATION' ? destination : word));
  expect(await kv(...words.slice(1))).toMatchObject({ exitCode: 0 });
  expect(new Set(await client.getMany(orders))).toEqual(new Set(['paid']));
  expect(await client.get('customer')).toBe('after');

  follower.child.kill('SIGTERM');
  await Promise.all([follower.outcome, client.close(), ...nodes.map((node) => node.kill())]);
});
