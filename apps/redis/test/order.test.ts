import { expect, test } from '@jest/globals';
import { commitKeysMax } from '@kv/client';

import { createStage, holdBack, until } from './stage.js';

const stage = createStage();
const unlock = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";

test('with --unordered, replies come in order while different keys run side by side', async () => {
  const scene = await stage.scene({ unordered: true });
  const slow = holdBack(scene, ({ key }) => key === 'slow');
  const kv = stage.kv();

  const replies = (await scene.connect()).pipeline('SET slow 1', 'SET quick 2', 'PING', 'GET slow');
  await until(() => kv.has('quick'));
  slow.release();

  expect(await replies).toEqual(['+OK', '+OK', '+PONG', '$1 1']);
});

test.each([
  ['DEL', ['DEL lock']],
  ['GETDEL', ['GETDEL lock']],
  ['an expiry that has passed', ['PEXPIRE lock 0']],
  ['a SET that has expired', ['SET lock other PXAT 1']],
  ['a transaction', ['MULTI', 'UNLINK lock', 'EXEC']],
  ['a script', [['EVAL', unlock, 1, 'lock', 'mine']]],
])('with --unordered, an unlock by %s does not overtake the write that it protects', async (_, unlocking) => {
  const scene = await stage.scene({ unordered: true });
  const [client, other] = await Promise.all([scene.connect(), scene.connect()]);
  await client.pipeline('SET lock mine', ['SCRIPT', 'LOAD', unlock]);
  const write = holdBack(scene, ({ key }) => key === 'protected');

  const replies = client.pipeline('SET protected 1', ...unlocking, 'EXISTS lock', 'SET later 1');
  await until(async () => (await other.send('GET', 'later')) === '$1 1');
  expect([await other.send('GET', 'lock'), await other.send('GET', 'lock')]).toEqual(['$4 mine', '$4 mine']);
  write.release();

  expect((await replies).at(-2)).toBe(':0');
});

test.each([
  [
    'in the same transaction',
    ['MULTI', 'GET lock', 'SET protected 1', 'DEL lock', 'SET protected 2', 'SET later 1', 'EXEC'],
  ],
  ['that is a delete', ['MULTI', 'SET later 1', 'DEL protected', 'DEL lock', 'SET other 1', 'EXEC']],
  ['before the transaction', ['SET protected 1', 'MULTI', 'GET other', 'DEL lock', 'SET later 1', 'EXEC']],
])('an unlock in a transaction that runs key by key does not overtake a write %s', async (_, commands) => {
  const scene = await stage.scene({ unordered: true, allowNonAtomic: true });
  const [client, other] = await Promise.all([scene.connect(), scene.connect()]);
  await client.send('MSET', 'lock', 'mine', 'protected', 0);
  const write = holdBack(scene, ({ key }) => key === 'protected');
  const beyondOneCommit = ['EXISTS', ...Array(commitKeysMax).keys()];

  const replies = client.pipeline(
    ...commands.flatMap((each) => (each === 'MULTI' ? [each, beyondOneCommit] : [each])),
    'EXISTS lock',
  );
  await until(async () => (await other.send('GET', 'later')) === '$1 1');
  expect([await other.send('GET', 'lock'), await other.send('GET', 'lock')]).toEqual(['$4 mine', '$4 mine']);
  write.release();

  expect((await replies).slice(-2)).toEqual([expect.stringContaining(' :1 +OK'), ':0']);
});

test('with --unordered, an unlock in a commit does not overtake an earlier write', async () => {
  const scene = await stage.scene({ unordered: true });
  const client = await scene.connect();
  await client.send('SET', 'lock', 'mine');
  const write = holdBack(scene, ({ key }) => key === 'protected');

  const replies = client.pipeline(
    'SET protected 1',
    'MULTI',
    'DEL lock',
    'SET done 1',
    'EXEC',
    'MSET later 1 last 1',
  );
  await until(() => stage.kv().has('later'));
  expect(await stage.kv().get('lock')).toBe('mine');
  write.release();

  expect((await replies).at(-2)).toBe('*2 :1 +OK');
});

test('with --unordered, a script that deletes nothing does not wait for earlier keys', async () => {
  const scene = await stage.scene({ unordered: true });
  const client = await scene.connect();
  await client.send('EVAL', 'return 1', 0);
  const slow = holdBack(scene, ({ key }) => key === 'slow');
  const kv = stage.kv();

  const replies = client.pipeline('SET slow 1', ['EVAL', "return redis.call('incr', KEYS[1])", 1, 'n']);
  await until(() => kv.has('n'));
  slow.release();

  expect(await replies).toEqual(['+OK', ':1']);
});

test('connections that delete what the other writes do not wait for each other', async () => {
  const scene = await stage.scene();
  const [one, two] = await Promise.all([scene.connect(), scene.connect()]);
  const rounds = (written: string, deleted: string) =>
    Array.from({ length: 40 }, () => [`SET ${written} 1`, `DEL ${deleted}`]).flat();

  const replies = await Promise.all([one.pipeline(...rounds('x', 'y')), two.pipeline(...rounds('y', 'x'))]);

  expect(replies.flat().filter((reply) => !/^(\+OK|:[01])$/.test(reply))).toEqual([]);
});

test('through several gateways, each value is replaced by one GETSET, and each key counted by one DEL', async () => {
  const clients = await Promise.all([1, 2, 3].map(async () => (await stage.scene()).connect()));
  const swap = async (client: (typeof clients)[number], index: number): Promise<string[]> => {
    const old = [];
    for (let round = 10; round < 30; round += 1)
      old.push(await client.send('GETSET', 'k', `${index}${round}`));
    return old;
  };

  const old = (await Promise.all(clients.map(swap))).flat();
  expect(new Set([...old, await clients[0]!.send('GET', 'k')]).size).toBe(61);
  expect((await Promise.all(clients.map((client) => client.send('DEL', 'k')))).sort()).toEqual([
    ':0',
    ':0',
    ':1',
  ]);
});

test('a plain SET is one linearizable put, and SET NX and INCR need no read either', async () => {
  const scene = await stage.scene({ unordered: true });

  await (await scene.connect()).pipeline('SET a 1', 'SET b 1 NX', 'INCR c');

  expect(scene.calls).toMatchObject([
    { method: 'put', options: { consistency: 'linearizable' } },
    { method: 'put', options: { ifAbsent: true } },
    { method: 'increment' },
  ]);
});

test('the commands that wait for a hot key share one operation', async () => {
  const scene = await stage.scene();

  const replies = await (await scene.connect()).pipeline(...Array<string>(200).fill('INCR n'));

  expect(replies).toEqual(replies.map((_, index) => `:${index + 1}`));
  expect(scene.calls.length).toBeLessThan(10);
});

test('of increments that share an operation, only those that overflow fail', async () => {
  const client = await (await stage.scene()).connect();
  await client.send('SET', 'n', '9223372036854775805');

  expect(await client.pipeline('INCR n', 'INCR n', 'INCR n', 'GET n')).toEqual([
    ':9223372036854775806',
    ':9223372036854775807',
    '-ERR increment or decrement would overflow',
    '$19 9223372036854775807',
  ]);
});

test('a command runs again when another client changes the key between its read and its write', async () => {
  const scene = await stage.scene();
  const kv = stage.kv();
  await kv.put('k', 'first');
  const write = holdBack(scene, ({ method }) => method === 'put');

  const reply = (await scene.connect()).send('GETSET', 'k', 'third');
  await write.reached;
  await kv.put('k', 'second');
  write.release();

  expect([await reply, await kv.get('k')]).toEqual(['$6 second', 'third']);
});
