import { readFileSync } from 'node:fs';
import { connect } from 'node:net';

import { expect, test } from '@jest/globals';
import { keyBytesMax, valueBytesMax } from '@kv/client';

import { commandBytesMax, pipelinedKeysMax, scriptBytesMax, wordsMax } from '../src/limits.js';
import { commandNames } from '../src/session/dispatch.js';
import { RawClient, type Word } from './raw-client.js';
import { createStage, holdBack, until } from './stage.js';

const stage = createStage();
const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);

test('HELLO changes the protocol between two replies of one pipeline', async () => {
  const client = await (await stage.scene()).connect();

  expect(
    await client.pipeline(
      'GET k',
      'HELLO 4',
      'HELLO 3 SETNAME app',
      'GET k',
      'CLIENT GETNAME',
      'HELLO 2',
      'GET k',
    ),
  ).toEqual([
    '$-1',
    '-NOPROTO unsupported protocol version',
    matching(/^%7 \$6 server \$5 redis \$7 version \$5 7.0.0 \$5 proto :3 /),
    '_',
    '$3 app',
    matching(/^\*14 /),
    '$-1',
  ]);
});

test('INFO gives the version that libraries read, beside our own name', async () => {
  const [all, one] = await (await (await stage.scene()).connect()).pipeline('INFO', 'INFO persistence');

  expect(all).toMatch(/ redis_version:7\.0\.0 .*server_name:kv-redis .*maxmemory_policy:noeviction /);
  expect(one).toMatch(/^\$\d+ # Persistence loading:0 $/);
});

test('a command that is not offered is named, on one line whatever it holds, and spoils a transaction', async () => {
  const client = await (await stage.scene()).connect();

  expect(
    await client.pipeline(
      'NOPE h f v',
      ['a\r\n+OK'],
      'CLIENT LIST',
      'SCRIPT FLUSH',
      ['EVAL', "return redis.call('xlen', 'l')", 0],
      'MULTI',
      'SET k 1',
      'SELECT 1',
      'EXEC',
      'GET k',
    ),
  ).toEqual([
    matching(/^-ERR unknown command 'NOPE'/),
    matching(/^-ERR unknown command 'a {2}\+OK'/),
    matching(/^-ERR unknown subcommand 'LIST' of CLIENT/),
    matching(/^-ERR unknown subcommand 'FLUSH' of SCRIPT/),
    matching(/^-REFUSED .*'xlen'.*streams/),
    '+OK',
    '+QUEUED',
    "-REFUSED 'select' is not allowed inside a transaction",
    matching(/^-EXECABORT /),
    '$-1',
  ]);
});

test('the README lists every command', () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const table = readme.slice(readme.indexOf('## Commands'), readme.indexOf('## Transactions'));

  expect(commandNames.filter((name) => !new RegExp(`\`${name.toUpperCase()}\\b`).test(table))).toEqual([]);
});

test('a script is known by its hash on every connection once it was loaded or run', async () => {
  const scene = await stage.scene();
  const sha = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';

  expect(await (await scene.connect()).pipeline(`EVALSHA ${sha} 0`, ['SCRIPT', 'LOAD', 'return 1'])).toEqual([
    matching(/^-NOSCRIPT /),
    `$40 ${sha}`,
  ]);
  expect(
    await (await scene.connect()).pipeline(`SCRIPT EXISTS ${sha} f`, `EVALSHA ${sha.toUpperCase()} 0`),
  ).toEqual(['*2 :1 :0', ':1']);
});

test('an empty script can be loaded', async () => {
  const client = await (await stage.scene()).connect();
  const sha = 'da39a3ee5e6b4b0d3255bfef95601890afd80709';

  expect(await client.pipeline(['SCRIPT', 'LOAD', ''], `SCRIPT EXISTS ${sha}`)).toEqual([
    `$40 ${sha}`,
    '*1 :1',
  ]);
});

test.each([
  ['a POST', 'POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET stolen 1\r\n'],
  ['a GET', 'GET /stolen HTTP/1.1\r\nSET stolen 1\r\n'],
  ['a path with a quote', "POST /' HTTP/1.1\r\n\r\nSET stolen 1\r\n"],
  ['a TLS handshake', '\x16\x03\x01\x02\x00\nSET stolen 1\n'],
])('a web page cannot write by %s', async (_, bytes) => {
  const scene = await stage.scene();
  const client = await scene.connect();

  client.socket.write(bytes, 'latin1');
  await client.closed;

  expect(scene.calls).toEqual([]);
});

test.each([
  [`*${wordsMax + 1}\r\n`, /131072 words/],
  [`*1\r\n$${commandBytesMax + 1}\r\n`, /17825792 bytes/],
  ['*1\r\n:1\r\n', /expected '\$', got ':'/],
  ['*x\r\n', /invalid multibulk length/],
  ['*1\r\n$1\r\nab\r\n', /longer than its length/],
  ['a'.repeat(70_000), /too big inline request/],
])('bad input %# is refused at once, after the replies before it', async (bytes, cause) => {
  const client = await (await stage.scene()).connect();

  client.socket.write(`SET k 1\r\n${bytes}`);

  expect([await client.reply(), await client.reply(), await client.reply()]).toEqual([
    '+OK',
    matching(cause),
    'closed',
  ]);
});

test('the largest key and value work, and larger ones get an error that leaves the connection open', async () => {
  const client = await (await stage.scene()).connect();
  const [key, value] = ['k'.repeat(keyBytesMax), 'v'.repeat(valueBytesMax)];

  const replies = await client.pipeline(
    ['SET', key, value],
    ['SET', `${key}k`, 1],
    ['SET', '', 1],
    ['SET', 'k', `${value}v`],
    ['EVAL', ' '.repeat(scriptBytesMax + 1), 0],
    ['GET', key],
  );

  expect(replies.slice(0, -1)).toEqual([
    '+OK',
    matching(/1024 bytes.* 1025/),
    matching(/1 to 1024 bytes/),
    matching(/8388608 bytes/),
    matching(/script may have/),
  ]);
  expect(replies.at(-1) === `$${valueBytesMax} ${value}`).toBe(true);
});

test('a transaction that is too long is discarded', async () => {
  const client = await (await stage.scene()).connect();

  const sets = Array<Word[]>(Math.ceil(commandBytesMax / valueBytesMax)).fill([
    'SET',
    'n',
    Buffer.alloc(valueBytesMax),
  ]);

  const replies = await client.pipeline('MULTI', ...sets, 'EXEC', 'GET n');

  expect(replies.slice(-4)).toEqual([
    '+QUEUED',
    matching(/^-REFUSED a transaction may have/),
    matching(/^-EXECABORT/),
    '$-1',
  ]);
});

test('a long pipeline is begun only as far as the limit, and then answered whole', async () => {
  const scene = await stage.scene({ unordered: true });
  const reads = holdBack(scene, () => true);
  const commands = Array.from({ length: 2 * pipelinedKeysMax }, (_, index) => `GET ${index}`);

  const replies = (await scene.connect()).pipeline(...commands);
  await until(() => scene.calls.length >= pipelinedKeysMax);
  await (await scene.connect()).send('PING');
  expect(scene.calls).toHaveLength(pipelinedKeysMax);
  reads.release();

  expect(new Set(await replies)).toEqual(new Set(['$-1']));
});

test('connections above the limit are told so', async () => {
  const scene = await stage.scene({ connectionsMax: 1 });
  const first = await scene.connect();

  expect(await (await scene.connect()).reply()).toBe('-ERR max number of clients reached');
  expect(await first.send('PING')).toBe('+PONG');
});

test('a client that goes on writing after a protocol error is cut off', async () => {
  const { gateway } = await stage.scene();
  const client = new RawClient(connect({ port: gateway.port, host: gateway.host, allowHalfOpen: true }));

  client.socket.write('*x\r\n');
  await until(() => !client.socket.write('SET k 1\r\n') || client.socket.destroyed);

  expect([await client.reply(), await client.reply()]).toEqual([matching(/Protocol error/), 'closed']);
});

test('scripts draw other random numbers in each run, unless they set a seed', async () => {
  const client = await (await stage.scene()).connect();
  const draws = async (source: string) =>
    new Set(await client.pipeline(...Array<Word[]>(5).fill(['EVAL', source, 0]))).size;

  expect(await draws('return math.random(2e9)')).toBe(5);
  expect(await draws('math.randomseed(7) return math.random(2e9)')).toBe(1);
});

test('QUIT, and a client that has closed its side, get all earlier replies', async () => {
  const scene = await stage.scene();
  const ending = await scene.connect();
  ending.socket.end('INCR a\r\nWATCH a\r\nINCR a\r\n');

  expect(await Promise.all([1, 2, 3, 4].map(() => ending.reply()))).toEqual([':1', '+OK', ':2', 'closed']);
  expect(await (await scene.connect()).pipeline('INCR b', 'QUIT', 'INCR b')).toEqual([':1', '+OK', 'closed']);
  expect(await stage.kv().get('b')).toBe('1');
});

test('a gateway that stops answers what it has begun, and begins nothing else', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  const increment = holdBack(scene, () => true);

  const begun = client.send('INCR', 'n');
  await increment.reached;
  const stopped = scene.gateway.stop();
  const late = client.send('INCR', 'n');
  increment.release();

  expect([await begun, await late]).toEqual([':1', 'closed']);
  await stopped;
  expect(await stage.kv().get('n')).toBe('1');
});
