import { expect, test } from '@jest/globals';

import { createStage } from './stage.js';

const stage = createStage();
const crossSlot = expect.stringMatching(/^-CROSSSLOT /) as unknown;
const namesTheFlag = (code: string): unknown =>
  expect.stringMatching(new RegExp(`^-${code} .*--allow-non-atomic`));

test('MSET and transactions over several keys, and FLUSHDB, are refused, name the flag, and write nothing', async () => {
  const client = await (await stage.scene()).connect();
  await client.send('SET', 'kept', 1);
  const last = async (...commands: string[]) => (await client.pipeline(...commands)).at(-1);

  expect(await last('MSET a 1 b 2')).toEqual(namesTheFlag('CROSSSLOT'));
  expect(await last('MULTI', 'SET a 1', 'SET b 2', 'EXEC')).toEqual(namesTheFlag('CROSSSLOT'));
  expect(await last('MULTI', 'SET a 1', 'MSET a 1 b 2', 'EXEC')).toEqual(namesTheFlag('CROSSSLOT'));
  expect(await last('WATCH b', 'MULTI', 'SET a 1', 'EXEC')).toEqual(namesTheFlag('CROSSSLOT'));
  expect(await last('FLUSHDB')).toEqual(namesTheFlag('ERR'));
  expect(await last('MGET a b kept')).toBe('*3 $-1 $-1 $1 1');
});

test('with --allow-non-atomic they run key by key', async () => {
  const client = await (await stage.scene({ allowNonAtomic: true })).connect();
  const last = async (...commands: string[]) => (await client.pipeline(...commands)).at(-1);

  expect(await last('MSET a 1 b 2')).toBe('+OK');
  expect(await last('MULTI', 'INCR a', 'PING', 'MGET b a', 'DEL a b c', 'EXEC')).toBe(
    '*4 :2 +PONG *2 $1 2 $1 2 :2',
  );
  expect(await last('WATCH b', 'SET b 3', 'MULTI', 'SET a 1', 'EXEC')).toBe('*-1');
  expect(await last('WATCH b', 'MULTI', 'SET c 1', 'EXEC')).toBe('*1 +OK');
  expect(await client.pipeline('EXISTS a b c', 'FLUSHDB ASYNC', 'EXISTS a b c')).toEqual([':2', '+OK', ':0']);
});

test.each([false, true])(
  'a script over several keys writes nothing (--allow-non-atomic: %s)',
  async (allowNonAtomic) => {
    const client = await (await stage.scene({ allowNonAtomic })).connect();
    const strays = "redis.call('set', KEYS[1], 1) redis.pcall('set', 'b', 2) return 'fine'";

    const replies = await client.pipeline(
      ['EVAL', 'return 1', 2, 'a', 'b'],
      ['EVAL', strays, 1, 'a'],
      ['EVAL', "return redis.call('set', 'b', 2)", 0],
      'EXISTS a b',
    );

    expect(replies).toEqual([crossSlot, crossSlot, crossSlot, ':0']);
  },
);

test('a script that hits a limit writes nothing, and one that fails keeps what it wrote', async () => {
  const client = await (await stage.scene()).connect();
  const script = (end: string, key: string) => ['EVAL', `redis.call('set', KEYS[1], 1) ${end}`, 1, key];

  const replies = await client.pipeline(
    script('while true do end', 'a'),
    script("error('no')", 'b'),
    'MGET a b',
  );

  expect(replies).toEqual([
    expect.stringContaining('-ERR Script aborted'),
    expect.stringMatching(/^-ERR .*no/),
    '*2 $-1 $1 1',
  ]);
});

test.each([
  ['overwritten with the same value', ['SET k 1'], ['SET k 1']],
  ['given an expiry', ['SET k 1'], ['EXPIRE k 100']],
  ['deleted', ['SET k 1'], ['DEL k']],
  ['created', [], ['SET k 1']],
])('EXEC fails when its watched key was %s', async (_, before, meanwhile) => {
  const client = await (await stage.scene()).connect();

  const replies = await client.pipeline(
    ...before,
    'WATCH k',
    ...meanwhile,
    'MULTI',
    'SET k mine',
    'EXEC',
    'GET k',
  );

  expect(replies.at(-2)).toBe('*-1');
  expect(replies.at(-1)).not.toContain('mine');
});

test('a watch survives reads and refused conditions of its key', async () => {
  const client = await (await stage.scene()).connect();

  const replies = await client.pipeline(
    'SET k 1',
    'WATCH k',
    'SET k 2 NX',
    'PERSIST k',
    'GET k',
    'MULTI',
    'INCR k',
    'EXEC',
  );

  expect(replies.at(-1)).toBe('*1 :2');
});
