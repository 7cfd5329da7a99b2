import { expect, test } from '@jest/globals';

import { optionsOf } from '../src/command-line.js';
import { checkIntervalMs } from '../src/limits.js';
import { codeOf, createStage, refuse, refusing, until } from './stage.js';

const stage = createStage();
const host = '0.0.0.0';
const onlyAda = refusing(({ token }) => token !== 'ada', 'unauthenticated');
const commands = ['SET k v', 'GET k', 'SCAN 0', 'KEYS *', 'FLUSHALL', 'WATCH k', 'PUBLISH a b'];

test('a gateway does not start beyond loopback for a cluster without users, and names both ways out', async () => {
  await expect(stage.scene({ host, lacksUsers: true })).rejects.toMatchObject({
    code: 'invalid-argument',
    message: expect.stringMatching(/--users.*--open-access/),
  });
});

test.each([
  ['open access', { openAccess: true, lacksUsers: true }],
  ['shared credentials', { shareCredentials: true, lacksUsers: true }],
  ['a cluster that is in transition to users', {}],
])('with %s, a gateway serves everybody beyond loopback', async (_, options) => {
  const scene = await stage.scene({ host, ...options });

  expect(await (await scene.connect()).send('SET', 'k', 'v')).toBe('+OK');
});

test('a gateway beyond loopback serves the users of its cluster', async () => {
  const client = await (await stage.scene({ host }, onlyAda)).connect();

  const replies = await client.pipeline('PING', 'GET k', 'MULTI', 'GET k', 'EXEC', 'AUTH ada', 'SET k v');

  expect(replies.map(codeOf)).toEqual(['+PONG', '-NOAUTH', '+OK', '-NOAUTH', '-EXECABORT', '+OK', '+OK']);
});

test('a gateway that starts in an outage refuses commands until it knows that the cluster has users', async () => {
  const scene = await stage.scene(
    { host, lacksUsers: true },
    refusing(() => true, 'timeout'),
  );
  const client = await scene.connect();
  const codes = async () => new Set((await client.pipeline(...commands)).map(codeOf));
  expect(await client.send('SET', 'k', 'v')).toMatch(/^-TRYAGAIN/);

  refuse(scene, () => false, 'timeout');
  expect(await client.send('AUTH', 'default', 'any')).toBe('+OK');
  expect(await codes()).toEqual(new Set(['-NOPERM']));
  expect(await client.pipeline('SUBSCRIBE a', 'PING')).toEqual(
    Array(2).fill(expect.stringMatching(/--open-access/)),
  );
  expect(scene.calls).toEqual([]);
  await until(() => scene.warnings.some((warning) => warning.includes('--open-access')));

  Object.assign(scene, { lacksUsers: false, intercept: onlyAda });
  expect(await client.pipeline('AUTH ada', 'SET k v')).toEqual(['+OK', '+OK']);
});

test('a gateway beyond loopback lets nobody in when its cluster comes back without its users', async () => {
  const scene = await stage.scene({ host }, onlyAda);
  const client = await scene.connect();

  scene.lacksUsers = true;
  scene.skippedMs += checkIntervalMs;
  refuse(scene, () => false, 'timeout');

  expect((await client.pipeline('SET k v', 'AUTH any', 'GET k')).map(codeOf)).toEqual([
    '-NOPERM',
    '-ERR',
    '-NOPERM',
  ]);
});

test.each([
  [['--open-access'], {}, true],
  [[], { KV_OPEN_ACCESS: '1' }, true],
  [[], { KV_OPEN_ACCESS: 'false' }, false],
  [[], { KV_OPEN_ACCESS: '' }, false],
  [
    [],
    { KV_HOST: '::', KV_HTTP_PORT: '1', KV_REDIS_PORT: '1', KV_REDIS_URL: 'a', KV_REDIS_SERVICE_HOST: 'a' },
    false,
  ],
])('%j and %j ask for open access: %s', (flags, env, openAccess) => {
  expect(optionsOf(flags, env)).toMatchObject({ openAccess });
});

test.each([
  [[], { KV_OPEN_ACCESS: 'maybe' }, 'expected true or false'],
  [[], { KV_ENDPOINT: 'a:1' }, 'did you mean KV_ENDPOINTS?'],
  [[], { KV_REDIS_HOSTNAME: 'a', KV_REDIS_HOST: '0.0.0.0' }, 'did you mean KV_REDIS_HOST?'],
  [[], { KV_ZONE: '"a"' }, 'quotes'],
  [['--listen-tls-ca=~/ca.crt'], {}, '--listen-tls-ca: the path begins with ~'],
])('a gateway refuses %j and %j', (flags, env, problem) => {
  expect(() => optionsOf(flags, env)).toThrow(problem);
});

test.each([
  [[], { KV_ENDPOINT: 'b:1', KV_ENDPOINTS: 'a:1' }],
  [['--endpoints', 'a:1'], { KV_ENDPOINT: 'b:1' }],
])('a gateway accepts a similar name beside the real setting: %j and %j', (flags, env) => {
  expect(() => optionsOf(flags, env)).not.toThrow();
});
