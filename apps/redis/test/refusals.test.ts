import { expect, test } from '@jest/globals';
import { KvError, valueBytesMax } from '@kv/client';
import { Redis } from 'ioredis';

import { warningIntervalMs } from '../src/limits.js';
import { encode } from '../src/values/encoding.js';
import { codeOf, createStage, errorOfExec, refuse } from './stage.js';

const stage = createStage();
const half = 'x'.repeat(valueBytesMax / 2);

test.each([
  ['a full list', ['LPUSH', 'list', half], '-REFUSED'],
  ['a value that is too long', ['SET', 'k', `${half}${half}x`], '-REFUSED'],
  ['a damaged value', ['HGET', 'damaged', 'f'], '-CORRUPT'],
  ['a refused script', ['EVAL', "redis.call('xlen', 'news')", 1, 'job'], '-REFUSED'],
  ['a refused script without keys', ['EVAL', "redis.call('xlen', 'news')", 0], '-REFUSED'],
])('a transaction that meets %s writes nothing', async (_, command, code) => {
  const client = await (await stage.scene({ allowNonAtomic: true })).connect();
  await stage.binary().put(Buffer.from('damaged'), encode('hash', ['f']));
  await client.pipeline('SET job 1', ['LPUSH', 'list', command.includes('list') ? half : '']);

  const replies = await client.pipeline('MULTI', 'DEL job', command, 'EXEC', 'GET job');

  expect([codeOf(errorOfExec(replies[3])), replies[4]]).toEqual([code, '$1 1']);
});

test('a transaction goes on after the errors that Redis gives too', async () => {
  const client = await (await stage.scene()).connect();
  const ownError = ['EVAL', "return redis.error_reply('REFUSED by the script')", 1, 'a'];

  const replies = await client.pipeline('MULTI', 'SET a 1', 'LPOP a', ownError, 'INCR b', 'EXEC', 'MGET a b');

  expect(replies.slice(-2).join()).toMatch(
    /^\*4 \+OK -WRONGTYPE .* -REFUSED by the script :1,\*2 \$1 1 \$1 1$/,
  );
});

test.each([
  ['PING', '*2 -OOM the cause -OOM the cause'],
  ['CLIENT SETINFO LIB-NAME phpredis', '*2 -OOM the cause -OOM the cause'],
  ['CLIENT SETINFO LIB-NAME ioredis', '-OOM the cause'],
  ['HELLO 3', '-OOM the cause'],
])('after %s, a refused EXEC is answered %s', async (greeting, reply) => {
  const scene = await stage.scene();
  refuse(scene, () => true, 'memory-full', 'not-applied');

  const replies = await (
    await scene.connect()
  ).pipeline(greeting, 'MULTI', 'INCR a', 'INCR b', 'EXEC', 'INCR a');

  expect(replies.slice(-2)).toEqual([reply, '-OOM the cause']);
});

test('ioredis rejects a refused transaction, also if it has not named itself', async () => {
  const scene = await stage.scene();
  refuse(scene, ({ method }) => method === 'transaction', 'memory-full', 'not-applied');
  const redis = new Redis({
    host: '127.0.0.1',
    port: scene.gateway.port,
    protocol: 2,
    disableClientInfo: true,
  });
  stage.atEnd(() => redis.disconnect());

  await expect(redis.multi().incr('a').incr('b').exec()).rejects.toThrow('OOM');
});

test.each([
  ['commit-too-large', ['-CROSSSLOT', '+OK']],
  [undefined, ['-REFUSED', '-REFUSED']],
])(
  'when a node refuses a commit with the reason %s, MSET gets %j without and with --allow-non-atomic',
  async (reason, codes) => {
    const error = new KvError('invalid-argument', 'refused', { outcome: 'not-applied', reason });
    const replies = [false, true].map(async (allowNonAtomic) => {
      const scene = await stage.scene({ allowNonAtomic }, ({ method }, proceed) =>
        method === 'transaction' ? Promise.reject(error) : proceed(),
      );
      return (await scene.connect()).send('MSET', 'a', 1, 'b', 2);
    });

    expect((await Promise.all(replies)).map(codeOf)).toEqual(codes);
  },
);

test('a command that is too large is logged with its remedy, at most once a minute', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  const script = ['EVAL', "for i = 1, 2000 do redis.call('set', i, 1) end", 0];
  const tooLarge = expect.stringMatching(/^-CROSSSLOT /) as unknown;

  expect(await client.pipeline(script, script, 'DBSIZE')).toEqual([tooLarge, tooLarge, ':0']);
  expect(scene.warnings).toEqual([expect.stringContaining('--allow-non-atomic')]);
  scene.skippedMs += warningIntervalMs;
  await client.send('MSET', ...Array(4000).keys());
  expect(scene.warnings).toHaveLength(2);
});

test('a script is timed by the clock that the gateway was given', async () => {
  const client = await (await stage.scene()).connect();
  const script = (calls: number) => ['EVAL', `for i = 1, ${calls} do redis.call('ping') end return 1`, 0];

  expect(await client.pipeline(script(4_500), script(5_500))).toEqual([
    ':1',
    expect.stringMatching(/^-REFUSED .*it ran for more than/),
  ]);
});

test('a reply that would repeat members beyond its limit is refused', async () => {
  const client = await (await stage.scene()).connect();
  const member = 'x'.repeat(512 * 1024);
  await client.pipeline(['SADD', 's', member], ['ZADD', 'z', 1, member], ['HSET', 'h', 'f', member]);

  const replies = await client.pipeline(
    'SRANDMEMBER s -100000',
    'ZRANDMEMBER z -129',
    'HRANDFIELD h -129 WITHVALUES',
    `HMGET h${' f'.repeat(129)}`,
    'HRANDFIELD h -1000',
    'SRANDMEMBER s 100000',
  );

  expect(replies.map(codeOf)).toEqual([...Array<string>(4).fill('-REFUSED'), '*1000', '*1']);
});

test('a transaction or a script may select the current database, and no other', async () => {
  const client = await (await stage.scene()).connect();
  const script = (index: number) => ['EVAL', `return redis.call('select', ${index})`, 0];

  const replies = await client.pipeline('SELECT 2', 'MULTI', script(2), 'SELECT 2', 'EXEC', script(0));

  expect(replies.slice(-2)).toEqual(['*2 +OK +OK', expect.stringMatching(/^-REFUSED .*current database/)]);
});
