import { expect, test } from '@jest/globals';
import { commitKeysMax } from '@kv/client';

import { pipelinedBytesMax } from '../src/limits.js';
import { codeOf, createStage, refuse, type Scene } from './stage.js';

const stage = createStage();
const range = (length: number) => Array.from({ length }, (_, index) => index);
const methodsOf = (scene: Scene) => scene.calls.map(({ method }) => method);

test('pipelined reads share one atomic read, which fetches only the values that they need', async () => {
  const scene = await stage.scene();
  await stage.kv().putMany(
    ['a', 'b', 'c'].map((key) => [key, key] as const),
    { ttlMs: 600_000 },
  );

  const replies = await (
    await scene.connect()
  ).pipeline('MGET a none a', 'EXISTS a b none', 'GET b', 'TTL c');

  expect(replies).toEqual(['*3 $1 a $-1 $1 a', ':2', '$1 b', expect.stringMatching(/^:(59\d|600)$/)]);
  expect(methodsOf(scene)).toEqual(['getAtomic']);
  expect(scene.calls[0]!.keys).toEqual(['a', 'none', 'b', 'c']);
  const omitted = scene.calls[0]!.options['omitValues'] as unknown[];
  expect(omitted.map(Boolean)).toEqual([false, false, false, true]);
});

test.each([
  ['keys', 3 * commitKeysMax, 'v'],
  ['bytes', 5, 'v'.repeat(2_000_000)],
])('MGET reads more %s than one atomic read takes', async (_, count, value) => {
  const client = await (await stage.scene()).connect();
  const keys = range(count).map(String);
  await stage.kv().putMany(keys.map((key) => [key, value] as const));

  const reply = await client.send('MGET', ...keys);

  expect(reply === `*${count}${` $${value.length} ${value}`.repeat(count)}`).toBe(true);
});

test('a large MGET of busy sessions ends, and shows one instant of the keys without an expiry', async () => {
  const client = await (await stage.scene()).connect();
  const kv = stage.kv();
  const sessions = range(commitKeysMax + 100).map((index) => `session:${index}`);
  const state = { isOver: false };
  const write = (round: number) => {
    const value = String(round);
    const pair = ['first', 'last'].map((key) => ({ type: 'put', key, value }) as const);
    const session = sessions[round % sessions.length]!;
    return Promise.all([kv.commit({ writes: pair }), kv.put(session, value, { ttlMs: 600_000 })]);
  };
  const keepWriting = async (): Promise<void> => {
    for (let round = 1; !state.isOver; round += 1) await write(round);
  };
  await write(0);
  const writing = keepWriting();

  const reply = await client.send('MGET', 'first', ...sessions, 'last');
  state.isOver = true;
  await writing;

  expect(reply).toMatch(/^\*\d+ (\$\d+ \d+) .* \1$/);
});

test('a key that the user may not read fails only its own GET', async () => {
  const scene = await stage.scene();
  refuse(scene, ({ keys }) => keys.includes('secret'), 'permission-denied');

  const replies = await (await scene.connect()).pipeline('GET a', 'GET secret', 'GET b', 'MGET c secret');

  expect(replies.map(codeOf)).toEqual(['$-1', '-NOPERM', '$-1', '-NOPERM']);
});

test('pipelined GETs of large values are answered in waves that fit into memory, after one failed attempt', async () => {
  const scene = await stage.scene();
  const value = 'x'.repeat(pipelinedBytesMax / 16);
  await stage.kv().putMany(range(35).map((key) => [String(key), value] as const));

  const replies = await (await scene.connect()).pipeline(...range(35).map((key) => `GET ${key}`));

  expect(replies.filter((reply) => reply === `$${value.length} ${value}`)).toHaveLength(35);
  expect(scene.calls.map(({ keys }) => keys.length)).toEqual([35, 16, 16, 3]);
});

test.each([
  ['was never written', []],
  ['was deleted', ['SET k 0', 'DEL k']],
])('WATCH notices that a key which %s has come and gone', async (_, before) => {
  const scene = await stage.scene();
  const [client, other] = await Promise.all([scene.connect(), scene.connect()]);
  const exec = async () => (await client.pipeline('MULTI', 'SET done 1', 'EXEC')).at(-1);
  await other.pipeline(...before);

  await client.send('WATCH', 'k');
  await other.pipeline('SET k 1', 'DEL k');
  expect(await exec()).toBe('*-1');

  await client.send('WATCH', 'k');
  await other.pipeline('DEL k', 'SET k 1 XX', 'GET k');
  expect(await exec()).toBe('*1 +OK');
});

test('WATCH of a deleted key does not take the purge of its tombstone for a change', async () => {
  const client = await (await stage.scene()).connect();
  await client.pipeline('SET k 0', 'DEL k', 'WATCH k');

  await stage.advanceTime(60_000);

  expect((await client.pipeline('MULTI', 'SET done 1', 'EXEC')).at(-1)).toBe('*1 +OK');
});
