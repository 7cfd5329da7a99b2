import { expect, test } from '@jest/globals';

import { figuresMsMin, listedBytesMax, quickCountKeys } from '../src/limits.js';
import { codeOf, createStage, until } from './stage.js';

const stage = createStage();
const reserved = '\xffkv-redis-database:';

async function storedKeys(): Promise<string[]> {
  const keys = [];
  for await (const key of stage.binary().keys()) keys.push(Buffer.from(key).toString('latin1'));
  return keys;
}

test('with --key-prefix each database has a readable prefix, and flushing spares the keys of other applications', async () => {
  const client = await (await stage.scene({ keyPrefix: 'redis:' })).connect();
  await stage.kv().put('order:1', 'kept');

  await client.pipeline('SET k 0', 'SELECT 1', 'SET k 1', 'SELECT 10', 'SET k 10');
  expect(await storedKeys()).toEqual(['order:1', 'redis:0:k', 'redis:10:k', 'redis:1:k']);
  expect(
    await client.pipeline('SELECT 1', 'KEYS *', ['EVAL', 'return KEYS', 1, 'k'], 'FLUSHDB', 'DBSIZE'),
  ).toEqual(['+OK', '*1 $1 k', '*1 $1 k', '+OK', ':0']);
  expect(await storedKeys()).toEqual(['order:1', 'redis:0:k', 'redis:10:k']);
  expect([await client.send('FLUSHALL'), await storedKeys()]).toEqual(['+OK', ['order:1']]);
});

test('without it, database 0 is the keys of the cluster, and neither shows nor takes those of the others', async () => {
  const client = await (await stage.scene({ allowNonAtomic: true })).connect();

  await client.pipeline('SET k 0', 'SET \xff\xff 0', 'SELECT 1', 'SET k 1', 'SELECT 0');
  expect(await storedKeys()).toEqual(['k', `${reserved}1:k`, '\xff\xff']);
  expect(await client.pipeline('KEYS *', 'SCAN 0 MATCH \xff*', 'DBSIZE')).toEqual([
    '*2 $1 k $2 \xff\xff',
    '*2 $1 0 *1 $2 \xff\xff',
    ':2',
  ]);
  expect((await client.pipeline(`GET ${reserved}1:k`, `RENAME k ${reserved}1:k`)).map(codeOf)).toEqual([
    '-REFUSED',
    '-REFUSED',
  ]);
  expect([await client.send('FLUSHDB'), await storedKeys()]).toEqual(['+OK', [`${reserved}1:k`]]);
});

test('flushing needs a flag only where it would reach the keys of other applications', async () => {
  const client = await (await stage.scene()).connect();
  const refused = expect.stringMatching(/^-REFUSED .*--key-prefix.*--allow-non-atomic/) as unknown;

  const replies = await client.pipeline('SET k 0', 'FLUSHDB', 'SELECT 1', 'SET k 1', 'FLUSHALL', 'FLUSHDB');

  expect(replies).toEqual(['+OK', refused, '+OK', '+OK', refused, '+OK']);
  expect(await storedKeys()).toEqual(['k']);
});

test('the limit of a key applies to the stored key', async () => {
  const client = await (await stage.scene({ keyPrefix: 'redis:' })).connect();

  expect(await client.pipeline(['INCR', 'k'.repeat(1016)], ['INCR', 'k'.repeat(1017)], ['INCR', ''])).toEqual(
    [':1', '-REFUSED a key must have 0 to 1016 bytes, and this one has 1017', ':1'],
  );
});

test('KEYS refuses a reply that is too large', async () => {
  const client = await (await stage.scene()).connect();
  await stage
    .kv()
    .putMany(
      Array.from(
        { length: listedBytesMax / 1024 + 1 },
        (_, index) => [String(index).padEnd(1024), ''] as const,
      ),
    );

  expect(await client.send('KEYS', '*')).toMatch(/^-REFUSED KEYS returns up to .*use SCAN/);
  expect(await client.send('KEYS', '100?*')).toMatch(/^\*11 /);
});

test('INFO has the figures of monitoring tools', async () => {
  const client = await (await stage.scene()).connect();
  await client.pipeline('SET a 1', 'SET b 1 EX 100', 'MGET a b c', 'SELECT 3', 'SADD s 1');

  const info = await client.send('INFO');

  expect(info).toContain('total_commands_processed:6 keyspace_hits:2 keyspace_misses:1 ');
  expect(info).toContain('db0:keys=2,expires=1 db3:keys=1,expires=0 ');
  expect(info).toMatch(/ used_memory:[1-9]\d* maxmemory:[1-9]/);
});

test('INFO answers without a count that takes too long, and a later INFO has it', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  await client.send('SET', 'a', '1');
  scene.isImpatient = true;

  expect(await client.send('INFO')).toMatch(/# Keyspace $/);
  await until(async () => (await client.send('INFO')).includes('db0:keys=1,'));
});

test('many keys are not counted for the first INFO of a connection, and their count is cached', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  await stage.kv().putMany(Array.from({ length: quickCountKeys }, (_, index) => [`k${index}`, ''] as const));

  expect(await client.send('INFO')).not.toContain('db0');
  expect(await client.send('INFO')).toContain('db0:keys=1000,');
  expect(await client.pipeline('DBSIZE', 'SET more 1', 'DBSIZE')).toEqual([':1000', '+OK', ':1000']);
  scene.skippedMs += figuresMsMin;
  expect(await client.send('DBSIZE')).toBe(':1001');
});

test('TIME never gives the same answer twice, also in a script', async () => {
  const client = await (await stage.scene()).connect();
  const script = ['EVAL', "return redis.call('time')", 1, 'k'];

  const replies = await client.pipeline('TIME', 'TIME', script, script);

  expect(new Set(replies).size).toBe(4);
  for (const reply of replies)
    expect(Math.abs(Number(reply.split(' ')[2]) - stage.nowMs() / 1000)).toBeLessThan(600);
});

test.each([
  ['XADD jobs * a 1', 'streams'],
  ['BLPOP jobs 0', 'blocking commands'],
  ['CLIENT TRACKING ON', 'client tracking'],
])('the error of %s says that there is no %s', async (command, feature) => {
  expect(await (await (await stage.scene()).connect()).pipeline(command)).toEqual([
    expect.stringMatching(`^-REFUSED .*has no ${feature}`),
  ]);
});
