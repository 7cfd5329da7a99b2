import { expect, test } from '@jest/globals';
import { type ErrorCode, KvError, type Outcome } from '@kv/client';

import { answerWithinMs, tokensMax } from '../src/limits.js';
import { type Call, createStage, holdBack, type Scene } from './stage.js';

const stage = createStage();
const codeOf = (reply: string): string => reply.split(' ')[0]!;

function refuse(scene: Scene, isRefused: (call: Call) => boolean, code: ErrorCode, outcome?: Outcome): void {
  scene.intercept = (call, proceed) =>
    isRefused(call) ? Promise.reject(new KvError(code, 'the cause', { outcome })) : proceed();
}

test.each([
  ['unavailable', 'not-applied', '-TRYAGAIN the cause'],
  ['overloaded', 'not-applied', '-TRYAGAIN the cause'],
  ['timeout', 'unknown', '-UNKNOWN the command may or may not take effect: the cause'],
  ['memory-full', 'not-applied', '-OOM the cause'],
  ['memory-full', 'unknown', '-UNKNOWN the command may or may not take effect: the cause'],
  ['disk-full', 'not-applied', '-MISCONF the cause'],
  ['permission-denied', 'not-applied', '-NOPERM the cause'],
  ['unimplemented', 'not-applied', '-ERR the cause'],
] as const)(
  'a write that fails as %s and %s is answered %s, and not repeated',
  async (code, outcome, reply) => {
    const scene = await stage.scene();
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
  const scene = await stage.scene();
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

  const first = one.send('SET', 'k', 1);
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

test('each connection has the rights of the token that it gave last, and a wrong one changes nothing', async () => {
  const scene = await stage.scene({ token: 'own' });
  refuse(scene, ({ token }) => token === 'wrong', 'unauthenticated');

  const replies = await (
    await scene.connect()
  ).pipeline('GET a', 'AUTH ada', 'GET b', 'AUTH default wrong', 'GET c', 'HELLO 3 AUTH any grace', 'GET d');

  expect(replies.map(codeOf)).toEqual(['$-1', '+OK', '$-1', '-WRONGPASS', '$-1', '%7', '_']);
  const reads = scene.calls.filter(({ method }) => method === 'getEntry');
  expect(reads.map(({ token }) => token)).toEqual(['own', 'ada', 'ada', 'grace']);
});

test('an unauthenticated client runs no script, not even one without keys', async () => {
  const scene = await stage.scene();
  refuse(scene, ({ token }) => token === undefined, 'unauthenticated');
  const script = ['EVAL', 'return 1', 0];

  const replies = await (await scene.connect()).pipeline(script, 'SCRIPT LOAD return', 'AUTH ada', script);

  expect(replies.map(codeOf)).toEqual(['-NOAUTH', '-NOAUTH', '+OK', ':1']);
});

test('in an outage, a token that was accepted before still logs in', async () => {
  const scene = await stage.scene();
  await (await scene.connect()).send('AUTH', 'ada');
  refuse(scene, () => true, 'timeout');

  expect((await (await scene.connect()).pipeline('AUTH grace', 'AUTH ada')).map(codeOf)).toEqual([
    '-TRYAGAIN',
    '+OK',
  ]);
});

test('tokens that nobody uses any more make room for new ones', async () => {
  const scene = await stage.scene();
  scene.intercept = () => Promise.resolve();
  const logins = Array.from({ length: tokensMax + 5 }, (_, index) => `AUTH token${index}`);

  expect(new Set(await (await scene.connect()).pipeline(...logins))).toEqual(new Set(['+OK']));
});
