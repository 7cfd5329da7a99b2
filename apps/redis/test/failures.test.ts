import { expect, test } from '@jest/globals';
import { KvError } from '@kv/client';

import { answerWithinMs, checkIntervalMs, outageMs } from '../src/limits.js';
import { failureReply } from '../src/store/failures.js';
import { codeOf, createStage, errorOfExec, holdBack, refuse, refusing, until } from './stage.js';

const stage = createStage();

test('a reply does not tell the place in a commit, which the caller has never seen', () => {
  const error = new KvError('permission-denied', 'writes[3]: the cause', { place: 'writes[3]' });
  expect(failureReply(error, { mayWrite: true })).toEqual({ error: 'NOPERM the cause' });
});

test.each([
  ['unavailable', 'not-applied', '-TRYAGAIN the cause'],
  ['overloaded', 'not-applied', '-TRYAGAIN the cause'],
  ['timeout', 'unknown', '-UNKNOWN the command may or may not take effect: the cause'],
  ['memory-full', 'not-applied', '-OOM the cause'],
  ['memory-full', 'unknown', '-UNKNOWN the command may or may not take effect: the cause'],
  ['disk-full', 'not-applied', '-MISCONF the cause'],
  ['permission-denied', 'not-applied', '-NOPERM the cause'],
  ['unimplemented', 'not-applied', '-REFUSED the cause'],
] as const)(
  'a write that fails as %s and %s is answered %s, and not repeated',
  async (code, outcome, reply) => {
    const scene = await stage.scene({ unordered: true });
    refuse(scene, ({ method }) => method !== 'getEntry', code, outcome);

    expect(await (await scene.connect()).pipeline('SET a 1', 'INCR b', 'GETSET c 1')).toEqual([
      reply,
      reply,
      reply,
    ]);
    expect(scene.calls.filter(({ method }) => method !== 'getEntry')).toHaveLength(3);
  },
);

test('reads and deletes go on beside writes of the same key that full memory refuses', async () => {
  const scene = await stage.scene();
  await stage.kv().put('k', 'old');
  refuse(scene, ({ method }) => method === 'put', 'memory-full', 'not-applied');

  const replies = await (await scene.connect()).pipeline('GET k', 'SET k new', 'GET k', 'SET k new', 'DEL k');

  expect(replies).toEqual(['$3 old', '-OOM the cause', '$3 old', '-OOM the cause', ':1']);
});

test('a DEL that fails on one key and has deleted another does not promise that nothing happened', async () => {
  const scene = await stage.scene({ unordered: true });
  await stage.kv().putMany([
    ['a', '1'],
    ['b', '2'],
  ]);
  refuse(scene, ({ key }) => key === 'b', 'unavailable');

  const replies = await (await scene.connect()).pipeline('DEL a b', 'MGET a b', 'DEL b');

  expect(replies.map(codeOf)).toEqual(['-UNKNOWN', '-TRYAGAIN', '-TRYAGAIN']);
});

test('operations get only the time that their command has left, and a command without enough is not begun', async () => {
  const scene = await stage.scene();
  const [one, two, three] = await Promise.all([scene.connect(), scene.connect(), scene.connect()]);
  const write = holdBack(scene, ({ method }) => method === 'put');

  const first = one.send('SET', 'k', 1, 'NX');
  await write.reached;
  const second = two.pipeline('PING', 'SET k 2');
  await three.send('PING');
  scene.skippedMs = 1000;
  const third = three.pipeline('PING', 'GET k');
  await (await scene.connect()).send('PING');
  scene.skippedMs = answerWithinMs - 400;

  expect((await second).map(codeOf)).toEqual(['+PONG', '-TRYAGAIN']);
  write.release();
  expect([await first, await third]).toEqual(['+OK', ['+PONG', '$1 1']]);
  expect(scene.calls.map(({ options }) => options['timeoutMs'])).toEqual([answerWithinMs, 1400]);
});

test('a long pipeline of deletes is not overdue while it advances', async () => {
  const scene = await stage.scene();
  const keys = ['a', 'b', 'c', 'd', 'e'];
  await stage.kv().putMany(keys.map((key) => [key, '1'] as const));
  scene.intercept = ({ method }, proceed) => {
    if (method === 'delete') scene.skippedMs += 1000;
    return proceed();
  };

  expect(await (await scene.connect()).pipeline(...keys.map((key) => `DEL ${key}`))).toEqual(
    keys.map(() => ':1'),
  );
});

test('an EXEC whose WATCH has failed writes nothing', async () => {
  const scene = await stage.scene();
  refuse(scene, () => scene.calls.length === 1, 'unavailable');

  const replies = await (await scene.connect()).pipeline('WATCH k', 'MULTI', 'SET k 1', 'EXEC', 'GET k');

  expect(replies.map(codeOf)).toEqual(['-TRYAGAIN', '+OK', '+QUEUED', '*-1', '$-1']);
});

test('PING and INFO tell when no node answers, and when one does again', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  const health = async () => [
    codeOf(await client.send('PING')),
    /kv_link_status:(\w+)/.exec(await client.send('INFO'))![1],
  ];
  expect(await health()).toEqual(['+PONG', 'up']);

  refuse(scene, () => true, 'timeout');
  scene.skippedMs += outageMs + 1;
  await until(async () => (await client.send('PING')) !== '+PONG');
  expect(await health()).toEqual(['-TRYAGAIN', 'down']);

  refuse(scene, () => false, 'timeout');
  scene.skippedMs += checkIntervalMs;
  await until(async () => (await client.send('PING')) === '+PONG');
  expect(await health()).toEqual(['+PONG', 'up']);
});

test('a gateway is healthy as soon as a command succeeds, also before its next check', async () => {
  const scene = await stage.scene(
    {},
    refusing(({ method }) => method === 'ready', 'timeout'),
  );
  const client = await scene.connect();

  const replies = [await client.send('PING'), await client.send('GET', 'k'), await client.send('PING')];

  expect(replies.map(codeOf)).toEqual(['-TRYAGAIN', '$-1', '+PONG']);
});

test('a gateway is healthy for a probe without a token while nodes refuse it, and not while they are gone', async () => {
  const scene = await stage.scene(
    {},
    refusing(() => true, 'unauthenticated'),
  );
  const client = await scene.connect();
  expect(await client.send('PING')).toBe('+PONG');

  refuse(scene, () => true, 'timeout');
  scene.skippedMs += outageMs + 1;

  expect(await client.send('PING')).toBe('-TRYAGAIN the gateway reaches no node: the cause');
});

test.each([
  ['with its key', 1],
  ['without a key', 0],
])('a transaction whose script %s finds no time changes nothing', async (_, keys) => {
  const scene = await stage.scene();
  const client = await scene.connect();
  const script = ['EVAL', 'return 1', keys, 'n'];
  await client.send(...script);
  // Each look at the clock takes 20 ms now, so the scripts need more than a turn.
  let skippedMs = 0;
  Object.defineProperty(scene, 'skippedMs', { get: () => (skippedMs += 20) });
  await client.pipeline('MULTI', 'INCR n', ...Array<typeof script>(55).fill(script));

  expect(codeOf(errorOfExec(await client.send('EXEC')))).toBe('-TRYAGAIN');
  expect(await stage.kv().get('n')).toBeUndefined();
});
