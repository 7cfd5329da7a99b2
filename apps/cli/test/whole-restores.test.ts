/** These tests check which state `kv import` restores if some states of a continuous backup hold half of a transaction. */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { backUp, directory, filesOf, iso, list, restore, source, startMs, store } from './backup-stage.js';
import { runCli } from './fake-io.js';
import { follow, until } from './follower-stage.js';

const torn = { isWhole: false };

/** The key `a` counts the seconds. Only the marks of the given seconds are whole. */
async function record([first, last]: [number, number], wholeSeconds: number[]): Promise<void> {
  const follower = follow();
  for (let second = first; second <= last; second += 1) {
    await follower.put('a', String(second));
    await follower.mark(second * 1_000, 0, { isWhole: wholeSeconds.includes(second) });
  }
  await follower.stop();
}

it('restores the last state with whole transactions, and says what is left out', async () => {
  await record([0, 25], [0, 7, 12]);
  expect(await restore()).toMatchObject({
    code: 0,
    entries: { a: '12' },
    stdout: expect.stringContaining(`state of ${iso(12_000)}`),
    stderr: expect.stringMatching(`up to ${iso(25_000)} are left out.*--exact`),
  });
  expect(await restore('--at', iso(7_000))).toMatchObject({ entries: { a: '7' }, stderr: '' });
  expect((await restore('--at', iso(6_000))).entries).toEqual({ a: '0' });
  expect((await restore('--at', iso(11_000))).entries).toEqual({ a: '7' });
  expect((await list())['whole']).toBe(iso(12_000));
  expect((await runCli(source, ['backup', 'list', directory])).stdout).toContain(`whole      ${iso(12_000)}`);
});

it('restores the very second with --exact', async () => {
  await record([0, 5], [0]);
  expect(await restore('--exact')).toMatchObject({ entries: { a: '5' }, stderr: '' });
  expect((await restore('--exact', '--at', iso(3_000))).entries).toEqual({ a: '3' });
});

it('refuses to go back by more than 30 s, and names both ways out', async () => {
  await record([0, 38], [0, 7]);
  expect((await restore('--at', iso(37_000))).entries).toEqual({ a: '7' });
  expect(await restore()).toMatchObject({
    code: 3,
    puts: 0,
    stderr: expect.stringMatching(`--exact .* --at ${iso(7_000)} .* 31 s older`),
  });
});

it('refuses if no state is whole', async () => {
  await record([0, 3], []);
  expect(await restore()).toMatchObject({ code: 3, puts: 0, stderr: expect.stringContaining('--exact') });
});

it('names --exact, and no loss of data, if the first keys came after the last whole state', async () => {
  const follower = follow();
  await follower.mark(0);
  await follower.put('a', '1');
  await follower.mark(1_000, 0, torn);
  await follower.stop();
  const refused = await restore();
  expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('--exact restores them') });
  expect(refused.stderr).not.toContain('loss');
  expect((await restore('--exact')).entries).toEqual({ a: '1' });
});

it('refuses --exact beside --consistent, instead of restoring an old export', async () => {
  store('a', 'exported');
  await backUp();
  expect(await restore('--exact', '--consistent')).toMatchObject({ code: 2, puts: 0 });
});

it('goes back to the run before a restart of the follower', async () => {
  await record([0, 3], [2]);
  await record([5, 8], []);
  expect((await restore()).entries).toEqual({ a: '2' });
});

it('takes an export that is newer than the last whole mark', async () => {
  store('a', 'exported');
  const follower = follow();
  await follower.put('a', 'watched');
  await follower.mark(0, 400);
  await until(async () => (await filesOf('export')).some((name) => name.endsWith('.gz')));
  for (const afterMs of [1_000, 2_000]) await follower.mark(afterMs, 0, torn);
  await follower.stop();
  expect(await restore()).toMatchObject({ code: 0, entries: { a: 'exported' } });
});

it('restores the marks of release 0.15 to the second, and warns', async () => {
  const follower = follow();
  for (const second of [0, 1]) {
    await follower.put('a', String(second));
    await follower.mark(second * 1_000, 0, {});
  }
  await follower.stop();
  expect(await restore()).toMatchObject({
    code: 0,
    entries: { a: '1' },
    stderr: expect.stringContaining('may hold a part of a transaction'),
  });
});

it('still lists a destination whose newest file is damaged', async () => {
  await record([0, 3], [0, 3]);
  await writeFile(join(directory, (await filesOf('changes')).at(-1)!), 'damaged');
  expect(await list()).toMatchObject({ spans: [{ from: iso(0), to: iso(3_000) }] });
});

it.each([
  [[], true],
  [['--no-pause'], false],
])('with the options %j tells the nodes whether they may pause: %s', async (words, mayPause) => {
  const follower = follow({}, words);
  await follower.mark(0);
  await follower.stop();
  expect(follower.watches[0]!.options).toMatchObject({ wholeMarks: { mayPause } });
});

it('serves the time of the last whole mark once that is stored', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const secondOf = async (metric: string): Promise<number> => {
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    return Number(new RegExp(`^kv_backup_${metric}_time_seconds (.*)`, 'm').exec(text)![1]) - startMs / 1_000;
  };
  const follower = follow({}, ['--http-port', String(port)]);
  for (let second = 0; second <= 12; second += 1)
    await follower.mark(second * 1_000, 0, { isWhole: [0, 4, 12].includes(second) });
  await until(async () => (await secondOf('restorable')) === 10);
  expect(await secondOf('whole')).toBe(4);
  await follower.stop();
});

it('refuses --no-pause without --follow, and --exact for a file', async () => {
  expect(await backUp(['--no-pause'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--follow'),
  });
  expect(await runCli(source, ['import', '--exact'])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--exact needs'),
  });
});
