import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { text } from 'node:stream/consumers';

import { describe, expect, test } from '@jest/globals';
import { type CliIo, run, systemIo } from '@kv/cli';
import { valueBytesMax } from '@kv/client';

import { runImport } from '../src/import/run-import.js';
import { encode } from '../src/values/encoding.js';
import {
  documentedRights,
  figureOf,
  leaveFree,
  mib,
  repeat,
  type Server,
  strings,
  urlWith,
  urlWithFaultAt,
} from './import-source.js';
import { RawClient, type Word } from './raw-client.js';
import { createStage, until } from './stage.js';

const stage = createStage();
const system = () => systemIo(new AbortController().signal);
const numbers = (length: number): number[] => Array.from({ length }, (_, index) => index);
const manyStrings = (count: number): Word[] => [
  'MSET',
  ...numbers(count).flatMap((n) => [`k${n}`, 'v'.repeat(100)]),
];

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'kv-redis-'));
  stage.atEnd(() => rm(directory, { recursive: true }));
  return directory;
}

async function startRedis(flags: string[] = [], givenPort?: number) {
  const port = givenPort ?? (await freePort());
  const words = ['--port', String(port), '--bind', '127.0.0.1', '--save', '', ...flags];
  const server = spawn('redis-server', words, { cwd: await temporaryDirectory() });
  const exit = once(server, 'exit');
  const stop = () => (server.kill('SIGKILL'), exit);
  stage.atEnd(stop);
  let log = '';
  server.stdout.on('data', (bytes: Buffer) => (log += bytes.toString()));
  await until(() => /ready to accept connections/i.test(log) || server.exitCode !== null);
  return { port, stop, url: `redis://127.0.0.1:${port}`, redis: await RawClient.connect(port) };
}

async function importFrom(words: string[], given: Partial<CliIo> = {}) {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const [out, err] = [text(stdout), text(stderr)];
  const io = { ...system(), env: {}, stdout, stderr, nowMs: stage.nowMs, connect: stage.binary, ...given };
  const code = await runImport(words, io);
  for (const stream of [stdout, stderr]) stream.end();
  return { code, stdout: await out, stderr: await err };
}

/** Holds the first writes until the fault has happened, so that it falls into the middle of a long scan. */
function withFault(fault: () => Promise<unknown>): Partial<CliIo> {
  const client = stage.binary();
  const put = client.put.bind(client);
  let happened: Promise<unknown> | undefined;
  const heldPut = (...words: Parameters<typeof put>) => (happened ??= fault()).then(() => put(...words));
  return { connect: () => Object.assign(client, { put: heldPut }) };
}

/** Keeps another client writing during a dry run, because Redis evicts keys and refuses writes only when a command arrives. */
async function dryRunBesideWriter(server: Server, rules: string) {
  const running = importFrom([await urlWith(server, rules), '--dry-run']);
  let [isDone, refusedWrites] = [false, 0];
  void running.catch(() => undefined).then(() => (isDone = true));
  while (!isDone)
    if ((await server.redis.send('SET', 'other', 'v', 'XX')).startsWith('-')) refusedWrites += 1;
  const { stdout, stderr } = await running;
  const [copied, leftOut] = /^total +(\d+) +\d+ +(\d+)/m.exec(stdout)!.slice(1).map(Number);
  return { copied, leftOut, stderr, harm: refusedWrites + (await figureOf(server, 'evicted_keys')) };
}

async function startReplica() {
  const primary = await startRedis(['--repl-diskless-sync-delay', '0']);
  await primary.redis.send(...manyStrings(4000));
  const replica = await startRedis(['--replicaof', '127.0.0.1', String(primary.port)]);
  const linkIs = async (state: string) => {
    while (!(await replica.redis.send('INFO')).includes(`master_link_status:${state}`))
      await system().sleep(20, new AbortController().signal);
  };
  await linkIs('up');
  return { replica, cutOff: () => primary.stop().then(() => linkIs('down')) };
}

const hasRedis = spawnSync('redis-server', ['--version']).error === undefined;

(hasRedis ? describe : describe.skip)('kv-redis import (needs redis-server)', () => {
  test.each([
    [undefined, '+info'],
    ['redis:', '+info -memory'],
  ])(
    'makes a gateway with the prefix %s answer as Redis does, for a reader with %s',
    async (keyPrefix, rule) => {
      const { redis, port } = await startRedis();
      const bytes = Buffer.from(numbers(256).reverse());
      const members = [bytes, '', ...numbers(700)];
      const cases: [write: Word[], read: Word[]][] = [
        [
          ['SET', 'long', Buffer.alloc(20_000, bytes)],
          ['GET', 'long'],
        ],
        [
          ['SET', bytes, bytes],
          ['GET', bytes],
        ],
        [
          ['SET', 'empty', ''],
          ['GET', 'empty'],
        ],
        [
          ['SET', 'marked', encode('set', ['a'])],
          ['GET', 'marked'],
        ],
        [
          ['HSET', 'h', ...members.flatMap((each, at) => [each, at]), 1, bytes],
          ['HMGET', 'h', ...members],
        ],
        [
          ['SADD', 's', ...members],
          ['SMISMEMBER', 's', 'other', ...members],
        ],
        [
          ['RPUSH', 'l', ...members, 1],
          ['LRANGE', 'l', 0, -1],
        ],
        [
          ['ZADD', 'z', 'inf', 'a', '-inf', 'b', ...members.flatMap((each, at) => [(at % 9) / -4 + 1, each])],
          ['ZRANGE', 'z', 0, -1, 'WITHSCORES'],
        ],
        [
          ['ZADD', 'tenth', '0.1', 'a', '5e-324', 'b'],
          ['ZRANGEBYSCORE', 'tenth', '5e-324', '0.1'],
        ],
      ];
      const keys = cases.map(([write]) => write[1]!);
      for (const index of numbers(16)) {
        await redis.pipeline(`SELECT ${index}`, ...cases.map(([write]) => write), `SET index ${index}`);
        await redis.send('EXPIRE', keys[index % keys.length]!, 100_000);
      }
      await redis.pipeline(`ACL SETUSER reader on >p@ss ~* +@read +@connection +select ${rule}`);
      const words = [
        `redis://reader:p%40ss@127.0.0.1:${port}`,
        ...(keyPrefix ? ['--key-prefix', keyPrefix] : []),
      ];

      const done = { code: 0, stdout: 'imported 160, left out 0, expired 0\n', stderr: '' };
      expect([await importFrom(words), await importFrom(words)]).toEqual([done, done]);

      const gateway = await (await stage.scene({ keyPrefix })).connect();
      const answersOf = async (client: RawClient, index: number) => [
        await client.pipeline(
          `SELECT ${index}`,
          'DBSIZE',
          'GET index',
          'HLEN h',
          'SCARD s',
          ...cases.map(([, read]) => read),
        ),
        (await client.pipeline(...keys.map((key) => ['TTL', key]))).map((ttl) =>
          Math.round(Number(ttl.slice(1)) / 1000),
        ),
      ];
      for (const index of numbers(16))
        expect(await answersOf(gateway, index)).toEqual(await answersOf(redis, index));
    },
  );

  test('names the keys that it leaves out, and replaces all but a held lock', async () => {
    const { redis, url } = await startRedis(['--databases', '20']);
    const half = 'x'.repeat(valueBytesMax / 2);
    const members = (count: number) => numbers(count).map((each) => String(each).padEnd(1_000, 'x'));
    await redis.pipeline(
      ...['XADD stream * a b', 'MSET held new old new', `SET ${'k'.repeat(1025)} v`],
      ...[`SET largest ${half}${half}`, `SET string ${half}${half}x`, `RPUSH list ${half} ${half}`],
      ['SADD', 'fits', ...members(8_000)],
      ['SADD', 'set', ...members(8_400)],
      ...['SELECT 17', 'SET far v'],
    );
    const client = stage.kv();
    await client.put('old', 'old');
    const lock = await client.lock('held', { ttlMs: 600_000 });
    const namesIn = (stderr: string) => stderr.match(/(?<=key ")\w{1,6}/g)!.sort();

    const dry = await importFrom([url, '--dry-run'], { connect: undefined as never });
    const real = await importFrom([url]);

    expect([dry.code, namesIn(dry.stderr)]).toEqual([
      3,
      ['far', 'kkkkkk', 'list', 'set', 'stream', 'string'],
    ]);
    expect(dry.stdout).toMatch(/^string +3 +8388628 +3$/m);
    expect(real).toMatchObject({ code: 3, stdout: 'imported 3, left out 7, expired 0\n' });
    expect(namesIn(real.stderr)).toEqual([...namesIn(dry.stderr), 'held'].sort());
    expect(await client.getMany(['old', 'held', 'set'])).toEqual([
      'new',
      expect.stringContaining('lock:'),
      undefined,
    ]);
    await lock.release();
  });

  test('leaves out a hash whose fields expire, where Redis has those', async () => {
    const { redis, url } = await startRedis();
    const [, reply] = await redis.pipeline('HSET h a 1 b 2', 'HEXPIRE h 100000 FIELDS 1 b');
    expect((await importFrom([url])).code).toBe(reply!.startsWith('-ERR unknown') ? 0 : 3);
  });

  test('predicts the memory of a node', async () => {
    const { redis, url } = await startRedis();
    await redis.send(...manyStrings(20_000));
    const usedMib = async () => (await stage.kv().status('a:1')).memoryBytes / 2 ** 20;
    const before = await usedMib();
    const { stdout } = await importFrom([url, '--dry-run']);
    await importFrom([url]);
    expect(Math.abs(Number(/([\d.]+) MiB/.exec(stdout)![1]) / ((await usedMib()) - before) - 1)).toBeLessThan(
      0.15,
    );
  });

  test('takes TLS, a password from the environment, a pattern and a database', async () => {
    const [directory, port] = [await temporaryDirectory(), await freePort()];
    await run(['certs', 'create', directory], {
      ...system(),
      stdout: new PassThrough(),
      stderr: new PassThrough(),
    });
    const flagsOf = (files: Record<string, string>) =>
      Object.entries(files).flatMap(([flag, name]) => [`--${flag}`, join(directory, name)]);
    const { redis } = await startRedis([
      ...['--tls-port', String(port), '--requirepass', 'secret'],
      ...flagsOf({ 'tls-cert-file': 'node.crt', 'tls-key-file': 'node.key', 'tls-ca-cert-file': 'ca.crt' }),
    ]);
    await redis.pipeline('AUTH secret', 'SET a0 v', 'SELECT 2', 'MSET a2 v b2 v');
    const url = `rediss://127.0.0.1:${port}/2`;
    const words = [
      url,
      '--match',
      'a*',
      ...flagsOf({
        'source-tls-ca': 'ca.crt',
        'source-tls-cert': 'client.crt',
        'source-tls-key': 'client.key',
      }),
    ];

    await expect(importFrom([url])).rejects.toThrow('--source-tls-ca');
    await expect(importFrom(words)).rejects.toThrow(/NOAUTH.*REDISCLI_AUTH/);
    await expect(importFrom(words, { env: { REDISCLI_AUTH: 'wrong' } })).rejects.toThrow('WRONGPASS');
    expect((await importFrom(words, { env: { REDISCLI_AUTH: 'secret' } })).stdout).toMatch(/^imported 1,/);

    const named = (name: string) =>
      importFrom([...words, '--source-tls-server-name', name], { env: { REDISCLI_AUTH: 'secret' } });
    expect((await named('localhost')).code).toBe(0);
    for (const name of ['other.example', '192.0.2.1'])
      await expect(named(name)).rejects.toThrow(/does not match.*--source-tls-server-name/);
  });

  test('takes a single word before the @ as a password, or else as a user', async () => {
    const { redis, port } = await startRedis(['--requirepass', 'p@ss:/%']);
    await redis.pipeline(
      'AUTH p@ss:/%',
      'ACL SETUSER ann on >hers ~* +@all',
      'ACL SETUSER bob on nopass ~* +@all',
    );
    const logIn = (userInfo: string, env = {}) =>
      importFrom([`redis://${userInfo}@127.0.0.1:${port}`, '--dry-run'], { env });

    expect((await logIn('p%40ss%3A%2F%25')).code).toBe(0);
    expect(await redis.send('ACL', 'LOG')).toBe('*0');
    expect((await logIn('p%40ss%3A%2F%25', { REDISCLI_AUTH: 'other' })).code).toBe(0);
    expect((await logIn('ann', { REDISCLI_AUTH: 'hers' })).code).toBe(0);
    expect((await logIn('bob')).code).toBe(0);
    await expect(logIn('secret')).rejects.toThrow(/^(?!.*secret).*WRONGPASS/);
  });

  test('does not show a password that the source quotes in its error', async () => {
    const { port } = await startRedis(['--rename-command', 'AUTH', '']);
    await expect(importFrom([`redis://:secret@127.0.0.1:${port}`])).rejects.toThrow(
      /^(?!.*secret).*unknown command/,
    );
  });

  test('goes on after a lost connection, but not after a restart or an outage', async () => {
    let server = await startRedis();
    const fill = () => server.redis.pipeline('SELECT 3', manyStrings(4000));
    const restart = async () => {
      await server.stop();
      server = await startRedis([], server.port);
      await fill();
    };
    await fill();

    const { stdout } = await importFrom(
      [server.url],
      withFault(() => server.redis.pipeline('CLIENT KILL TYPE normal')),
    );
    expect(stdout).toBe('imported 4000, left out 0, expired 0\n');
    await expect(importFrom([server.url], withFault(restart))).rejects.toThrow('has restarted');
    let sleptMs = 0;
    const hasty = {
      nowMs: () => stage.nowMs() + sleptMs,
      sleep: () => Promise.resolve(void (sleptMs += 30_000)),
    };
    await expect(importFrom([server.url], { ...withFault(server.stop), ...hasty })).rejects.toThrow(
      'has failed for 60000 ms',
    );
  });

  test.each([
    ['allkeys-lru', documentedRights],
    ['noeviction', documentedRights],
    ['allkeys-random', '-info -memory -config'],
  ])('does no harm to a nearly full source with %s, for a user with %s', async (policy, rules) => {
    const server = await startRedis();
    await server.redis.pipeline(strings(500, 10), strings(1000, 8000), strings(50, 100_000));
    await leaveFree(server, mib, policy);
    expect(await dryRunBesideWriter(server, rules)).toMatchObject({ copied: 1550, leftOut: 0, harm: 0 });
    expect(await figureOf(server, 'used_memory_peak')).toBeLessThan(await figureOf(server, 'maxmemory'));
  });

  test.each([documentedRights, '+@all', '-memory', '-info'])(
    'does no harm with collections that MEMORY USAGE underrates, for a user with %s',
    async (rules) => {
      const server = await startRedis(['--list-compress-depth', '1', '--set-max-intset-entries', '9000']);
      const fewHuge = `local item = i .. string.rep('a', i > 80 and 400000 or 1)`;
      await server.redis.pipeline(
        repeat(100, `${fewHuge} redis.call('hset', 'hash', i, item) redis.call('rpush', 'list', item)`),
        repeat(1000, `redis.call('rpush', 'compressed:' .. i % 50, string.rep('a', 10000))`),
        repeat(100_000, `redis.call('sadd', 'packed:' .. i % 200, i % 30000)`),
      );
      await leaveFree(server, 3 * mib);
      const { copied, leftOut, harm } = await dryRunBesideWriter(server, rules);
      expect({ keys: copied! + leftOut!, harm }).toEqual({ keys: 252, harm: 0 });
      expect(copied).toBeGreaterThanOrEqual(rules === '+@all' ? 200 : 250);
    },
  );

  test('reads a collection above 1 MiB only if the source is known to have room for it', async () => {
    const server = await startRedis();
    await server.redis.pipeline(
      'RPUSH small a',
      repeat(3, `redis.call('rpush', 'large', string.rep('a', 1200000 * i))`),
    );
    await leaveFree(server, 3 * mib);
    expect(await dryRunBesideWriter(server, '-memory')).toMatchObject({ copied: 1, leftOut: 1, harm: 0 });
    await leaveFree(server, 17 * mib);
    expect((await dryRunBesideWriter(server, '-info')).stderr).toMatch(/"large": left out: .*Allow INFO/);
    expect(await dryRunBesideWriter(server, '-memory')).toMatchObject({ copied: 2, harm: 0 });
  });

  test('leaves out a value for which the source has no room, and says how much it needs', async () => {
    const server = await startRedis();
    await server.redis.pipeline(strings(1, 10), strings(1, 1_000_000));
    await leaveFree(server, mib);
    const { stderr, ...counts } = await dryRunBesideWriter(server, documentedRights);
    expect(counts).toEqual({ copied: 1, leftOut: 1, harm: 0 });

    const lackingMib = Number(/"1000000:1": left out: .*maxmemory by ([\d.]+) MiB/.exec(stderr)![1]);
    const raisedBytes = (await figureOf(server, 'maxmemory')) + Math.ceil(lackingMib * mib);
    await server.redis.send('CONFIG', 'SET', 'maxmemory', raisedBytes);
    expect(await dryRunBesideWriter(server, documentedRights)).toMatchObject({ copied: 2, harm: 0 });
  });

  test('refuses a source that is too full, but not its replica, which evicts nothing', async () => {
    const { replica } = await startReplica();
    await leaveFree(replica, 300_000);
    expect((await importFrom([replica.url, '--dry-run'])).code).toBe(0);
    await replica.redis.pipeline('REPLICAOF NO ONE');
    await leaveFree(replica, 300_000);
    await expect(importFrom([replica.url, '--dry-run'])).rejects.toThrow('Raise its maxmemory');
  });

  test('stops when the source fills up, and reports the evictions of the run', async () => {
    const server = await startRedis();
    await server.redis.pipeline(strings(4000, 1000));
    const stderr = new PassThrough();
    const fill = () => leaveFree(server, -mib);
    const running = importFrom([server.url], { ...withFault(fill), stderr });
    await expect(running).rejects.toThrow('Raise its maxmemory');
    expect(await readText(stderr.end())).toMatch(/The source evicted \d+ of its keys/);
  });

  test('exits with 3 after evictions in a run that goes on, and counts none before it', async () => {
    const server = await startRedis();
    await server.redis.pipeline(strings(4000, 1000));
    const evict = () =>
      leaveFree(server, -mib / 2).then(() => server.redis.pipeline('PING', 'CONFIG SET maxmemory 0'));
    await evict();
    const before = await figureOf(server, 'evicted_keys');
    const { code, stderr } = await importFrom([await urlWithFaultAt(server, 'pttl', evict), '--dry-run']);
    expect(code).toBe(3);
    expect(stderr).toContain(`evicted ${(await figureOf(server, 'evicted_keys')) - before} of`);
  });

  test.each(['client-output-buffer-limit', 'maxmemory-clients'])(
    'keeps within %s, and leaves out a key whose reply exceeds it',
    async (setting) => {
      const { redis, url } = await startRedis();
      await redis.pipeline(
        strings(600, 15_000),
        strings(10, 900_000),
        repeat(1, `redis.call('sadd', 'huge', string.rep('a', 3e7))`),
      );
      const reply = await redis.send(
        'CONFIG',
        'SET',
        setting,
        setting === 'maxmemory-clients' ? '2mb' : 'normal 2mb 0 0',
      );
      const { code, stdout, stderr } = await importFrom([url, '--dry-run']);
      expect([code, stdout]).toEqual([3, expect.stringMatching(/^total +610 +\d+ +1$/m)]);
      // Redis 6.2 has no maxmemory-clients.
      if (reply === '+OK') expect(stderr).toMatch(new RegExp(`"huge": left out: .*${setting}`));
    },
  );

  test.each([documentedRights, '-info'])(
    'copies a replica only as long as it has its primary, for a user with %s',
    async (rules) => {
      const { replica, cutOff } = await startReplica();
      const url = await urlWith(replica, rules);
      expect((await importFrom([url, '--dry-run'])).code).toBe(0);
      await expect(importFrom([url], withFault(cutOff))).rejects.toThrow('link to its primary is down');
      await expect(importFrom([url, '--dry-run'])).rejects.toThrow('link to its primary is down');
      await expect(importFrom([await urlWith(replica, '-info -role')])).rejects.toThrow('cannot be checked');
    },
  );

  test('notices that a replica has lost its primary during the last read', async () => {
    const { replica, cutOff } = await startReplica();
    await expect(importFrom([(await urlWithFaultAt(replica, 'scan', cutOff)) + '/1'])).rejects.toThrow(
      'link to its primary',
    );
  });

  test.each(['getrange', 'type', 'hlen', 'memory', 'hgetall', 'hpttl', 'pttl'])(
    'counts keys of every type as expired if they vanish before %s',
    async (command) => {
      const server = await startRedis();
      await server.redis.pipeline(
        'SET s v',
        strings(1, 20_000),
        'HSET h a 1',
        'SADD e a',
        'ZADD z 1 a',
        'RPUSH l a b c',
        'XADD x * a b',
      );
      const url = await urlWithFaultAt(server, command, () => server.redis.send('FLUSHALL'));
      expect(await importFrom([url])).toEqual({
        code: 0,
        stdout: 'imported 0, left out 0, expired 7\n',
        stderr: '',
      });
    },
  );

  test.each(['+info', '-info'])('refuses a Redis Cluster, for a user with %s', async (rule) => {
    const { redis, url } = await startRedis([
      '--cluster-enabled',
      'yes',
      '--cluster-port',
      String(await freePort()),
    ]);
    await redis.pipeline(`ACL SETUSER default ${rule}`);
    await expect(importFrom([url])).rejects.toThrow('Redis Cluster');
  });
});

test.each([
  'dump.rdb',
  'redis://:secret#@127.0.0.1',
  'redis://:secret%@127.0.0.1',
  'redis://127.0.0.1?password=secret',
])('the source %s is refused without being shown', async (url) => {
  await expect(importFrom([url])).rejects.toThrow(/^the source must be(?!.*secret)/);
});
