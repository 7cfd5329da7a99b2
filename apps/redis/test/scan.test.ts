import { expect, test } from '@jest/globals';

import { cursorsMax } from '../src/limits.js';
import { Cursors } from '../src/session/cursors.js';
import { Glob } from '../src/commands/glob.js';
import type { RawClient, Word } from './raw-client.js';
import { createStage } from './stage.js';

const stage = createStage();

async function page(client: RawClient, ...words: Word[]): Promise<{ cursor: string; keys: string[] }> {
  const [, , cursor, , ...rest] = (await client.send('SCAN', ...words)).split(' ');
  return { cursor: cursor!, keys: rest.filter((_, index) => index % 2 === 1) };
}

test('a scan gives each key once while they are deleted, on any connection, with cursors that a double can hold', async () => {
  const scene = await stage.scene();
  const keys = Array.from({ length: 95 }, (_, index) => `k:${index}`).sort();
  await stage.kv().putMany(['a', ...keys, 'z'].map((key) => [key, '1'] as const));
  const found: string[] = [];

  for (let cursor = '0', isFirst = true; isFirst || cursor !== '0'; isFirst = false) {
    const client = await scene.connect();
    const next = await page(client, cursor, 'MATCH', 'k:*', 'COUNT', 20, 'TYPE', 'string');
    expect((await page(client, cursor, 'MATCH', 'k:*', 'COUNT', 20)).keys).toEqual(next.keys);
    await client.send('DEL', ...next.keys);
    found.push(...next.keys);
    ({ cursor } = next);
    expect(Number.isSafeInteger(Number(cursor))).toBe(true);
  }

  expect(found).toEqual(keys);
});

test('one call finds a rare match among many keys, and TYPE selects by type', async () => {
  const client = await (await stage.scene()).connect();
  await stage.kv().putMany(Array.from({ length: 500 }, (_, index) => [`k:${index}`, '1'] as const));

  expect(await page(client, 0, 'MATCH', '*:499')).toEqual({ cursor: '0', keys: ['k:499'] });
  await client.send('HSET', 'k:hash', 'field', 1);
  expect(await page(client, '', 'TYPE', 'hash')).toEqual({ cursor: '0', keys: ['k:hash'] });
});

test('an unknown cursor and wrong options are errors', async () => {
  const client = await (await stage.scene()).connect();

  expect(
    await client.pipeline(
      'SCAN 17',
      'SCAN x',
      'SCAN 0 COUNT 0',
      'SCAN 0 MATCH',
      `SCAN 0 MATCH ${'*'.repeat(5000)}`,
    ),
  ).toEqual([
    expect.stringMatching(/^-REFUSED invalid cursor: .*begin again at 0/),
    '-ERR invalid cursor',
    '-ERR syntax error',
    '-ERR syntax error',
    '-REFUSED a pattern may have 4096 bytes',
  ]);
});

test('a long scan does not push out the cursor of a slow one, but abandoned cursors do', () => {
  let last = 0;
  const cursors = new Cursors(() => ++last);
  const key = Buffer.from('k');
  const [slow, abandoned] = [cursors.behind(key), cursors.behind(key)];

  for (let count = 0; count <= cursorsMax; count += 1) cursors.keyOf(cursors.behind(key));
  expect(cursors.keyOf(slow)).toEqual(key);
  for (let count = 0; count < cursorsMax; count += 1) cursors.behind(key);
  expect(cursors.keyOf(abandoned)).toBeUndefined();
});

test.each([
  ['user:*', 'user:'],
  ['a\\*b?', 'a*b'],
  ['exact', 'exact'],
  ['[ab]c', ''],
])('the pattern %s reads only the keys that begin with "%s"', (pattern, prefix) => {
  expect(String(new Glob(Buffer.from(pattern)).prefix)).toBe(prefix);
});

test('a pattern with many stars does not take exponential time', () => {
  expect(new Glob(Buffer.from(`${'a*'.repeat(200)}b`)).matches(Buffer.alloc(1024, 'a'))).toBe(false);
});
