import { expect, test } from '@jest/globals';

import { checkIntervalMs, loginsAtOnceMax, tokensMax, unauthenticatedBytesMax } from '../src/limits.js';
import { codeOf, createStage, errorOfExec, type Interceptor, refuse, refusing, until } from './stage.js';

const stage = createStage();
const onlyUsers = (...tokens: string[]): Interceptor =>
  refusing(({ token }) => !tokens.includes(token!), 'unauthenticated');
const sceneWithUsers = (...tokens: string[]) => stage.scene({}, onlyUsers(...tokens));
const large = 'x'.repeat(8 * unauthenticatedBytesMax);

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
  const scene = await sceneWithUsers('ada');
  const script = ['EVAL', 'return 1', 0];

  const replies = await (await scene.connect()).pipeline(script, 'SCRIPT LOAD return', 'AUTH ada', script);

  expect(replies.map(codeOf)).toEqual(['-NOAUTH', '-NOAUTH', '+OK', ':1']);
});

test('counts of keys and memory need AUTH', async () => {
  const client = await (await sceneWithUsers('ada')).connect();
  await stage.kv().put('k', '1');

  const [before, size, , after] = await client.pipeline('INFO', 'DBSIZE', 'AUTH ada', 'INFO');

  expect(before).not.toMatch(/db0|used_memory/);
  expect(codeOf(size!)).toBe('-NOAUTH');
  expect(after).toMatch(/used_memory.*db0:keys=1/);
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

test('without users, the user default may give every password, however many and whatever their form', async () => {
  const scene = await stage.scene({ lacksUsers: true });
  scene.intercept = () => Promise.resolve();
  const passwords = [...Array(tokensMax + 1).keys(), '', 'two words', 'ü', large];

  const replies = await Promise.all(
    passwords.map(async (password) =>
      (await scene.connect()).pipeline(['AUTH', 'default', password], 'GET k'),
    ),
  );

  expect(new Set(replies.map(String))).toEqual(new Set(['+OK,$-1']));
});

test('without users, a password alone and other users are refused as by Redis, until the cluster gets users', async () => {
  const scene = await stage.scene({ lacksUsers: true });
  const client = await scene.connect();

  const replies = await client.pipeline(
    'AUTH ada',
    ['AUTH', 'two words'],
    'AUTH ada ada',
    'HELLO 3 AUTH ada ada',
    'GET k',
    'HELLO 3 AUTH default ada',
  );

  expect(replies.map(codeOf)).toEqual(['-ERR', '-ERR', '-WRONGPASS', '-WRONGPASS', '$-1', '%7']);
  expect(replies[0]).toContain('AUTH <password> called without any password configured for the default user');
  scene.lacksUsers = false;
  expect(await client.send('AUTH', 'ada')).toBe('+OK');
});

test('a password that is no token does not get the rights of the gateway', async () => {
  const scene = await stage.scene({ token: 'own' }, onlyUsers('own'));

  expect(codeOf(await (await scene.connect()).send('AUTH', 'two words'))).toBe('-WRONGPASS');
});

test('wrong passwords neither take the place of a right one nor make it wait for them all', async () => {
  const right = `ada.${'x'.repeat(43)}`;
  const scene = await sceneWithUsers(right);
  const checks: (() => void)[] = [];
  scene.intercept = async (call, proceed) => {
    if (call.token !== right) await new Promise<void>((resolve) => checks.push(resolve));
    return onlyUsers(right)(call, proceed);
  };
  const [user, ...guessers] = await Promise.all(
    Array.from({ length: tokensMax + 10 }, () => scene.connect()),
  );
  const guesses = guessers.map((client, index) => client.send('AUTH', `wrong${index}`));
  await until(() => checks.length === loginsAtOnceMax);

  const login = user!.send('AUTH', right);
  await (await scene.connect()).send('ECHO', 'the login has arrived');
  for (const release of checks.splice(0, 2)) release();
  expect(await login).toBe('+OK');

  scene.intercept = onlyUsers(right);
  for (const release of checks) release();
  expect(new Set((await Promise.all(guesses)).map(codeOf))).toEqual(new Set(['-WRONGPASS']));
});

test('a removed user runs no more scripts, not even queued ones', async () => {
  const scene = await sceneWithUsers('ada');
  const [idle, queuing] = await Promise.all([scene.connect(), scene.connect()]);
  const script = ['EVAL', 'return 1', 0];
  await idle.pipeline('AUTH ada', script);
  await queuing.pipeline('AUTH ada', 'MULTI', script);

  scene.intercept = onlyUsers();
  scene.skippedMs += checkIntervalMs;
  await until(async () => (await idle.send(...script)) !== ':1');

  expect((await idle.pipeline(script, 'SCRIPT LOAD return', 'GET k', 'AUTH ada')).map(codeOf)).toEqual([
    '-NOAUTH',
    '-NOAUTH',
    '-NOAUTH',
    '-WRONGPASS',
  ]);
  expect(await queuing.send('EXEC')).toMatch(/^\*1 -NOAUTH /);
});

test.each([
  ['a long word', `*2\r\n$4\r\nECHO\r\n$${large.length}\r\n`],
  ['many words', '*5000\r\n$4\r\nMGET\r\n'],
  ['many inline words', `MGET${' a'.repeat(5000)}\r\n`],
  ['a long transaction', `MULTI\r\n${'PING\r\n'.repeat(5000)}`],
])('before AUTH, %s closes the connection', async (_, bytes) => {
  const client = await (await sceneWithUsers('ada')).connect();

  client.socket.write(bytes);
  let reply;
  do reply = await client.reply();
  while (reply.startsWith('+'));

  expect([reply, await client.reply()]).toEqual([expect.stringMatching(/^-NOAUTH .*before AUTH/), 'closed']);
});

test('before AUTH, a command of several keys is refused without an operation for each key', async () => {
  const scene = await stage.scene({ allowNonAtomic: true }, onlyUsers('ada'));
  const client = await scene.connect();
  const keys = Array.from({ length: 200 }, (_, index) => `k${index}`);

  const replies = await client.pipeline(['MGET', ...keys], 'MULTI', 'GET a', 'GET b', 'EXEC', [
    'WATCH',
    ...keys,
  ]);

  expect(replies.with(4, errorOfExec(replies[4])).map(codeOf)).toEqual([
    '-NOAUTH',
    '+OK',
    '+QUEUED',
    '+QUEUED',
    '-NOAUTH',
    '-NOAUTH',
  ]);
  expect(scene.calls.filter(({ method }) => method !== 'ready')).toEqual([]);
  expect((await client.pipeline('AUTH ada', ['MGET', ...keys])).map(codeOf)).toEqual(['+OK', '*200']);
});

test('a large command may follow AUTH at once, or come before the gateway knows that there are no users', async () => {
  const withUsers = await sceneWithUsers('ada');
  const early = await stage.scene(
    {},
    refusing(() => true, 'timeout'),
  );
  refuse(early, () => false, 'timeout');

  expect(await (await withUsers.connect()).pipeline('AUTH ada', ['SET', 'k', large])).toEqual(['+OK', '+OK']);
  expect(await (await early.connect()).send('SET', 'k', large)).toBe('+OK');
});
