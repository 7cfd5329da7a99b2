import { crc32 } from 'node:zlib';

import { expect, jest, test } from '@jest/globals';
import { valueBytesMax } from '@kv/client';

import { MemberSet } from '../src/values/collections.js';
import { codeOf, createStage } from './stage.js';

const stage = createStage();
const marker = 'fc3d97055ab46d33fe250944634f7561';

function withChecksum(hex: string): Buffer {
  const bytes = Buffer.from(`${hex.replaceAll(' ', '')}00000000`, 'hex');
  bytes.writeUInt32BE(crc32(bytes.subarray(0, -4)), bytes.length - 4);
  return bytes;
}

async function stored(key: string): Promise<Buffer> {
  return Buffer.from((await stage.binary().get(Buffer.from(key)))!);
}

test.each([
  ['HSET k a 1', '01 00000001 61 00000001 31'],
  ['SADD k a', '02 00000001 61'],
  ['ZADD k 1.5 a -inf b', '03 00000001 62 00000009 2d496e66696e697479 00000001 61 00000003 312e35'],
  ['RPUSH k a a', '04 00000001 61 00000001 61'],
])('%s stores the documented bytes', async (command, hex) => {
  await (await (await stage.scene()).connect()).pipeline(command);

  expect(await stored('k')).toEqual(withChecksum(`${marker} 01 ${hex}`));
});

test('only a string that begins with the marker is escaped', async () => {
  const client = await (await stage.scene()).connect();
  const text = Buffer.from(marker, 'hex').toString('latin1');

  await client.send('SET', 'k', text.slice(0, -1));
  expect((await stored('k')).toString('latin1')).toBe(text.slice(0, -1));
  expect(await client.pipeline(['APPEND', 'k', text.at(-1)!], 'GET k', 'TYPE k')).toEqual([
    ':16',
    `$16 ${text}`,
    '+string',
  ]);
  expect(await stored('k')).toEqual(withChecksum(`${marker} 01 00 00000010 ${marker}`));
});

test.each([
  ['is cut short', Buffer.from(marker, 'hex')],
  ['has format 2', withChecksum(`${marker} 02 01`)],
  ['checksum is wrong', withChecksum(`${marker} 01 01 00000001 61 00000001 31`).fill(0x32, 27, 28)],
  ['longer than the value', withChecksum(`${marker} 01 01 ffffffff 61`)],
  ['has no value', withChecksum(`${marker} 01 01 00000001 61`)],
])('a damaged value gives an error that says "%s", and can be deleted', async (cause, bytes) => {
  const client = await (await stage.scene()).connect();
  await stage.binary().put(Buffer.from('k'), bytes);
  const corrupt = expect.stringMatching(`^-CORRUPT .*${cause}`) as unknown;

  expect(await client.pipeline('HGET k a', 'HSET k a 2', 'DEL k')).toEqual([corrupt, corrupt, ':1']);
});

test('a command that would make a collection too large changes nothing of it', async () => {
  const client = await (await stage.scene()).connect();
  const half = 'x'.repeat(valueBytesMax / 2);

  const replies = await client.pipeline(
    'SCARD k',
    ['SADD', 'k', half],
    ['SADD', 'k', 'small', `${half}y`],
    'SCARD k',
  );

  expect(replies.join(' ')).toMatch(/^:0 :1 -REFUSED .* may have 8388608 bytes :1$/);
});

test('an aborted script leaves a collection as the commands before it left it', async () => {
  const client = await (await stage.scene()).connect();
  const script = ['EVAL', "redis.call('lpop', KEYS[1]) while true do end", 1, 'k'];

  // The commands after LLEN wait for it, and so share one decoded list.
  const replies = await client.pipeline(
    ['EVAL', 'return 1', 0],
    'LLEN k',
    'RPUSH k a b',
    'LPUSH k c',
    script,
    'LRANGE k 0 -1',
  );

  expect(replies.join(' ')).toMatch(/aborted.* \*3 \$1 c \$1 a \$1 b$/);
});

test('a thousand commands on one collection decode and encode it once', async () => {
  const client = await (await stage.scene()).connect();
  await client.send('SADD', 'k', 'first');
  const spies = [jest.spyOn(MemberSet.prototype, 'load'), jest.spyOn(MemberSet.prototype, 'items')];
  stage.atEnd(() => jest.restoreAllMocks());

  await client.pipeline('MULTI', ...Array.from({ length: 1000 }, (_, index) => `SADD k ${index}`), 'EXEC');

  expect(spies.map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
  expect(await client.send('SCARD', 'k')).toBe(':1001');
});

test('random members belong to their collection, and differ unless the count is negative', async () => {
  const client = await (await stage.scene()).connect();
  const members = async (command: string) => (await client.pipeline(command))[0]!.match(/\bm\d+/g)!;
  const all = Array.from({ length: 50 }, (_, index) => `m${index}`);
  await client.send('SADD', 'k', ...all);

  const [repeated, popped, left] = [
    await members('SRANDMEMBER k -200'),
    await members('SPOP k 20'),
    await members('SMEMBERS k'),
  ];

  expect([repeated.length, new Set(repeated).size > 25, popped.length]).toEqual([200, true, 20]);
  expect([...popped, ...left].sort()).toEqual(all.sort());
  expect(codeOf(await client.send('SRANDMEMBER', 'k', -1e9))).toBe('-REFUSED');
});
