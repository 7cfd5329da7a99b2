import { expect, jest, test } from '@jest/globals';

import { unpagedMembersMax } from '../src/limits.js';
import { ScanOrder } from '../src/values/scan-order.js';
import type { RawClient, Word } from './raw-client.js';
import { createStage } from './stage.js';

const stage = createStage();
const connect = async () => (await stage.scene()).connect();
const membersUpTo = (length: number) => Array.from({ length }, (_, index) => `m${index}`);

async function pageOf(client: RawClient, ...words: Word[]) {
  const [cursor, ...items] = (await client.send(...words)).split(' ').filter((word) => /^\w/.test(word));
  return { cursor: Number(cursor), items };
}

test.each([
  ['SSCAN', 100, 'SADD', 'SREM', (member: string) => [member]],
  ['HSCAN', 1_000, 'HSET', 'HDEL', (member: string) => [member, '7']],
  ['ZSCAN', 100, 'ZADD', 'ZREM', (member: string) => ['7', member]],
])(
  '%s with COUNT 100 returns pages of %d and each member once, at alternating gateways and while members come and go',
  async (scan, pageSize, add, remove, wordsOf) => {
    const clients = [await connect(), await connect()];
    const all = membersUpTo(4.5 * pageSize);
    await clients[0]!.send(add, 'k', ...all.flatMap(wordsOf));
    const found: string[] = [];
    let cursor = 0;

    do {
      const client = clients.reverse()[0]!;
      const page = await pageOf(client, scan, 'k', cursor, 'COUNT', 100);
      cursor = page.cursor;
      if (cursor !== 0) expect(page.items).toHaveLength(pageSize * wordsOf('').length);
      const members = page.items.filter((item) => item.startsWith('m'));
      found.push(...members);
      await client.pipeline([remove, 'k', ...members.slice(5)], [add, 'k', ...wordsOf(`new${cursor}`)]);
    } while (cursor !== 0);

    expect(found.sort()).toEqual(all.sort());
  },
);

test('a page of HSCAN grows at most tenfold, not beyond 1,000 fields, and not in a script', async () => {
  const client = await connect();
  await client.send('HSET', 'k', ...membersUpTo(4_000));
  const script = "return redis.call('hscan', KEYS[1], 0, 'COUNT', 10)";

  expect((await pageOf(client, 'HSCAN', 'k', 0, 'COUNT', 10)).items).toHaveLength(200);
  expect((await pageOf(client, 'HSCAN', 'k', 0, 'COUNT', 1_500)).items).toHaveLength(3_000);
  expect((await pageOf(client, 'EVAL', script, 1, 'k')).items).toHaveLength(20);
});

test.each([
  [unpagedMembersMax, ['COUNT', 1]],
  [500, []],
  [500, ['COUNT', 500]],
])('a scan returns all %d members at once with the options %j', async (size, options) => {
  const client = await connect();
  const items = membersUpTo(size);
  await client.send('SADD', 'k', ...items);

  expect(await pageOf(client, 'SSCAN', 'k', 0, ...options)).toEqual({ cursor: 0, items });
});

test('the pages of a large collection share one sorting until it gains a member, and MATCH filters each page', async () => {
  const client = await connect();
  await client.send('SADD', 'k', ...membersUpTo(5_000));
  const pageAt = jest.spyOn(ScanOrder.prototype, 'pageAt');
  stage.atEnd(() => jest.restoreAllMocks());

  const { cursor, items } = await pageOf(client, 'SSCAN', 'k', 0, 'COUNT', 2);
  expect(await pageOf(client, 'SSCAN', 'k', 0, 'COUNT', 2, 'MATCH', 'x*')).toEqual({ cursor, items: [] });

  expect(new Set(pageAt.mock.contexts).size).toBe(1);
  pageAt.mockClear();
  const replies = await client.pipeline(
    'MULTI',
    'SSCAN k 0 COUNT 1',
    `SREM k ${items[0]}`,
    'SSCAN k 0 COUNT 1',
    'EXEC',
  );
  expect(replies.at(-1)!.match(/m\d+/g)).toEqual(items);
  expect(new Set(pageAt.mock.contexts).size).toBe(1);
  await client.send('SADD', 'k', items[0]!);
  expect(await pageOf(client, 'SSCAN', 'k', 0, 'COUNT', 2)).toEqual({ cursor, items });
});

test('a cursor is a fixed hash of the next member, and members with one hash share a page', () => {
  const order = new ScanOrder(['a', 'costarring', 'liquid']);

  expect(order.pageAt(0, 1)).toEqual({ members: ['costarring', 'liquid'], cursor: 0xe40c_292c >>> 1 });
  expect(order.pageAt(2 ** 64, 1)).toEqual({ members: [], cursor: 0 });
});
