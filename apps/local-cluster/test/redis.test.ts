import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';
import { Redis, type RedisOptions } from 'ioredis';

import { startLocalCluster } from '../src/index.js';
import { eventually } from './eventually.js';
import { longDeadline, portOf, redisMain, startGatewayProcess } from './gateway-process.js';
import { range } from './in-flight.js';
import { untilServing } from './rolling-upgrade.js';
import { runCommand, runKv, startCommand } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
const startGateway = (endpoints: readonly string[], ...flags: string[]) =>
  startGatewayProcess(stage, endpoints, flags);

function connect(port: number, options: Pick<RedisOptions, 'tls' | 'password'> = {}): Redis {
  const redis = new Redis({
    host: '127.0.0.1',
    port,
    retryStrategy: () => null,
    disconnectTimeout: 1,
    ...options,
  });
  stage.atEnd(() => redis.disconnect());
  return redis.on('error', () => undefined);
}

/** The reply, or the code of an error. */
function replyOf<T>(command: Promise<T>): Promise<T | string> {
  return command.catch((error: unknown) => (error as Error).message.split(' ')[0]!);
}

/** Retries a command that is safe to repeat. It is for a cluster that loses a node, and for a gateway with its usual deadline. */
async function settled<T>(command: () => Promise<T>): Promise<T | string> {
  let reply!: T | string;
  await eventually('the command is answered', async () => {
    reply = await replyOf(command());
    return reply !== 'TRYAGAIN' && reply !== 'UNKNOWN';
  });
  return reply;
}

it('waits for a frozen node beyond the usual deadline if a test has given it a long one', async () => {
  const { nodes, endpoints } = await stage.cluster({ nodes: 1 });
  const long = connect((await startGateway(endpoints)).port);
  const usual = connect((await startGatewayProcess(stage, endpoints, [], { execArguments: [] })).port);
  await long.set('key', 'value');

  process.kill(nodes[0]!.pid!, 'SIGSTOP');
  const reply = replyOf(long.get('key'));
  expect(await replyOf(usual.get('key'))).toBe('TRYAGAIN');
  expect(await replyOf(usual.get('key'))).toBe('TRYAGAIN');
  process.kill(nodes[0]!.pid!, 'SIGCONT');

  expect(await reply).toBe('value');
});

it('loses nothing that it acknowledged when a node is killed under a counter and a lock', async () => {
  const { nodes, endpoints } = await stage.cluster();
  const gateways = await Promise.all([startGateway(endpoints), startGateway(endpoints)]);
  const unlock = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end";
  // Several names, so that the node which dies leads the updates of some of them.
  const counters = range(6).map((index) => ({ key: `counter:${index}`, sums: [] as number[], unknown: 0 }));
  const holdings = [0, 0, 0];
  const state = { isOver: false };

  const count = async (redis: Redis, counter: (typeof counters)[number]): Promise<void> => {
    while (!state.isOver) {
      const reply = await replyOf(redis.incr(counter.key));
      if (typeof reply === 'number') counter.sums.push(reply);
      else if (reply === 'UNKNOWN') counter.unknown += 1;
      else expect(reply).toBe('TRYAGAIN');
    }
  };
  const hold = async (redis: Redis, index: number, holder: string): Promise<void> => {
    const [lock, total] = [`lock:${index}`, `total:${index}`];
    while (!state.isOver) {
      const before = await settled(() => redis.call('SET', lock, holder, 'NX', 'GET', 'PX', 600_000));
      if (before !== null && before !== holder) continue;
      const next = Number(await settled(() => redis.get(total))) + 1;
      await settled(() => redis.set(total, next));
      holdings[index]! += 1;
      await settled(() => redis.eval(unlock, 1, lock, holder));
    }
  };
  const work = gateways.flatMap(({ port }) => [
    ...counters.map((counter) => count(connect(port), counter)),
    ...holdings.map((_, index) => hold(connect(port), index, `gateway ${port}`)),
  ]);
  const progress = () => [...counters.map(({ sums }) => sums.length), ...holdings];
  const advance = (from: number[]) =>
    eventually('all of them advance', () => progress().every((done, index) => done >= from[index]! + 10));

  await advance(progress());
  await nodes[0]!.kill();
  await advance(progress());
  state.isOver = true;
  await Promise.all(work);

  const client = stage.client(endpoints);
  for (const { key, sums, unknown } of counters) {
    expect(new Set(sums).size).toBe(sums.length);
    const stored = Number(await client.get(key));
    expect(stored).toBeGreaterThanOrEqual(Math.max(...sums));
    expect(stored).toBeLessThanOrEqual(sums.length + unknown);
  }
  expect(await client.getMany(holdings.map((_, index) => `total:${index}`))).toEqual(holdings.map(String));

  const withUsualDeadline = await startGatewayProcess(stage, endpoints, [], { execArguments: [] });
  const redis = connect(withUsualDeadline.port);
  await settled(() => redis.get('total:0'));
  await nodes[1]!.kill();
  expect(await Promise.all([replyOf(redis.get('total:0')), replyOf(redis.ping())])).toEqual([
    'TRYAGAIN',
    'PONG',
  ]);
});

it('keeps the sum of transfers by MULTI and by script through two gateways while a node is killed', async () => {
  const { nodes, endpoints } = await stage.cluster();
  const gateways = await Promise.all(range(2).map(() => startGateway(endpoints, '--key-prefix', 'redis:')));
  const accounts = range(6).map((index) => `account:${index}`);
  const auditor = connect(gateways[0]!.port);
  await settled(() => auditor.mset(accounts.flatMap((account) => [account, 100])));
  const script =
    "redis.call('set', KEYS[1], redis.call('get', KEYS[1]) - 3) return redis.call('incrby', KEYS[2], 3)";
  const ways = [
    (redis: Redis, from: string, to: string) => redis.eval(script, 2, from, to),
    (redis: Redis, from: string, to: string) => redis.multi().decrby(from, 5).incrby(to, 5).exec(),
    async (redis: Redis, from: string, to: string) => {
      await redis.watch(from, to);
      const [source, target] = (await redis.mget(from, to)).map(Number);
      return redis
        .multi()
        .set(from, source! - 7)
        .set(to, target! + 7)
        .exec();
    },
  ];
  const state = { isOver: false, done: range(6).map(() => 0) };
  const transfer = async (worker: number): Promise<void> => {
    const redis = connect(gateways[worker % 2]!.port);
    for (let round = worker; !state.isOver; round += 1) {
      const reply = await replyOf<unknown>(
        ways[worker % 3]!(redis, accounts[round % 6]!, accounts[(round + 1 + (worker % 5)) % 6]!),
      );
      if (typeof reply === 'string') expect(['TRYAGAIN', 'UNKNOWN']).toContain(reply);
      else if (reply !== null) state.done[worker]! += 1;
      // A worker that is far ahead pauses, because the workers that use WATCH could otherwise lose every race.
      await eventually(
        'the others catch up',
        () => state.isOver || state.done[worker]! < Math.min(...state.done) + 10,
      );
    }
  };
  const sums = new Set<number>();
  const audit = async (): Promise<void> => {
    const reply = await settled(() => auditor.multi().mget(accounts).exec());
    sums.add((reply![0]![1] as string[]).reduce((sum, balance) => sum + Number(balance), 0));
  };
  const advance = async (): Promise<void> => {
    const from = [...state.done];
    await eventually('all of them advance', () =>
      state.done.every((done, worker) => done >= from[worker]! + 2),
    );
    await audit();
  };

  const work = Promise.all(range(6).map(transfer));
  await advance();
  await nodes[0]!.kill();
  await advance();
  state.isOver = true;
  await work;
  await audit();

  expect([...sums]).toEqual([600]);
});

it('answers every command that it has begun before SIGTERM ends it', async () => {
  const { endpoints } = await stage.cluster({ nodes: 1 });
  const gateway = await startGateway(endpoints);
  const redis = connect(gateway.port);
  const replies: (number | string)[] = [];
  const count = async (): Promise<void> => {
    while (redis.status !== 'end') replies.push(await replyOf(redis.incr('n')));
  };

  const work = Promise.all(range(50).map(count));
  await eventually('it counts', () => replies.length > 500);
  gateway.child.kill('SIGTERM');
  await work;

  expect(await gateway.outcome).toMatchObject({ exitCode: 0, stderr: '' });
  const acknowledged = replies.filter((reply) => typeof reply === 'number').length;
  const surplus = Number(await stage.client(endpoints).get('n')) - acknowledged;
  expect(range(1 + replies.filter((reply) => reply === 'UNKNOWN').length)).toContain(surplus);
});

it('says OOM when memory is full, evicts nothing, and goes on after a delete', async () => {
  const extraArguments = ['--memory-limit', String(16 * 2 ** 20)];
  const cluster = await startLocalCluster({
    ...{ nodes: 1, basePort: 0, dataDirectory: await stage.directory(), extraArguments },
    redis: { port: 0, allowNonAtomic: true },
  });
  stage.atEnd(() => cluster.stop());
  const redis = connect(Number(new URL(cluster.redisUrl!).port));
  const value = Buffer.alloc(2 ** 19);
  const keys: string[] = [];

  while ((await settled(() => redis.set(`k${keys.length}`, value))) === 'OK') keys.push(`k${keys.length}`);

  expect(await settled(() => redis.set('more', value))).toBe('OOM');
  expect(await settled(() => redis.exists(keys))).toBe(keys.length);
  const deletes = keys.map((key) => ['del', key]);
  expect(await settled(() => redis.multi(deletes).exec())).toHaveLength(keys.length);
  await eventually('there is room', async () => (await replyOf(redis.set('more', value))) === 'OK');
});

it('speaks TLS on both sides, and lets the cluster decide the rights', async () => {
  const { path, tls, token } = await trialSecurity(stage);
  const shop = await runKv([
    'users',
    'add',
    path('users.yaml'),
    'shop',
    '--read',
    'shop:',
    '--write',
    'shop:',
    '--read',
    'price:',
    ...['--read', 'redis:1:', '--write', 'redis:1:shop:'],
  ]);
  const identity = (prefix: string, name: string) => [
    `${prefix}-cert`,
    path(`${name}.crt`),
    `${prefix}-key`,
    path(`${name}.key`),
    `${prefix}-ca`,
    path('ca.crt'),
  ];
  const node = await stage.node(
    'alone',
    ...identity('--tls', 'node'),
    '--tls-client-auth',
    '--users',
    path('users.yaml'),
  );
  node.start();
  const ops = stage.client([node.address], { tls, token });
  await untilServing(ops, node);
  await ops.putMany([
    ['price:tea', '3'],
    ['secret', 'x'],
  ]);
  // PowerShell saves text as UTF-16 with a byte order mark.
  await writeFile(path('token'), `\ufeff${shop.stdout.trim()}\r\n`, 'utf16le');
  const [open, own, prefixed] = await Promise.all([
    startGateway([node.address], ...identity('--tls', 'client'), ...identity('--listen-tls', 'node')),
    startGateway([node.address], ...identity('--tls', 'client'), '--token-file', path('token')),
    startGateway(
      [`kvs://:${shop.stdout.trim()}@${node.address}`],
      ...identity('--tls', 'client'),
      '--key-prefix',
      'redis:',
    ),
  ]);
  const [ca, cert, key] = await Promise.all(
    [tls.caFile, tls.certFile, tls.keyFile].map((file) => readFile(file)),
  );
  let redis = connect(open.port, { tls: { ca, cert, key } });
  const codesOf = async (...commands: string[]): Promise<unknown[]> => {
    const replies = [];
    for (const [name, ...words] of commands.map((command) => command.split(' ')))
      replies.push(await replyOf(redis.call(name!, words)));
    return replies;
  };

  expect(await codesOf('GET price:tea', 'EVAL return 0', 'AUTH wrong', 'AUTH ü')).toEqual([
    'NOAUTH',
    'NOAUTH',
    'WRONGPASS',
    'WRONGPASS',
  ]);
  expect(
    await codesOf(
      `AUTH ${shop.stdout.trim()}`,
      'SET shop:1 a',
      'GET price:tea',
      'INCR price:tea',
      'GET secret',
    ),
  ).toEqual(['OK', 'OK', '3', 'NOPERM', 'NOPERM']);
  expect((await redis.scanStream().toArray()).flat()).toEqual(['price:tea', 'shop:1']);
  expect(await connect(open.port, { tls: { ca, cert, key }, password: token.trim() }).get('secret')).toBe(
    'x',
  );
  await expect(connect(open.port, { tls: { ca } }).ping()).rejects.toThrow();
  await expect(connect(open.port).ping()).rejects.toThrow();
  expect(await connect(own.port).mget('price:tea', 'shop:1')).toEqual(['3', 'a']);

  // Rights apply to the stored key, in every database and to each key of a commit.
  expect(await codesOf('MSET shop:1 b secret y', 'RENAME secret shop:1', 'GET shop:1', 'DBSIZE')).toEqual([
    'NOPERM',
    'NOPERM',
    'a',
    2,
  ]);
  expect(await codesOf('SELECT 1', 'GET shop:1', 'KEYS *', 'FLUSHDB')).toEqual([
    'OK',
    'NOPERM',
    'NOPERM',
    'NOPERM',
  ]);
  redis = connect(prefixed.port);
  expect(
    await codesOf('GET shop:1', 'SELECT 1', 'SADD shop:1 a', 'SADD other a', 'KEYS *', 'FLUSHALL', 'DBSIZE'),
  ).toEqual(['NOPERM', 'OK', 1, 'NOPERM', ['shop:1'], 'OK', 0]);
  expect(await codesOf(`AUTH ${token.trim()}`, 'SADD other a')).toEqual(['OK', 1]);
});

it.each([3_600_000, -3_600_000])(
  'renames a key with its time to live when its clock is off by %d ms',
  async (aheadMs) => {
    const { endpoints } = await stage.cluster({ nodes: 1 });
    const clock = `data:text/javascript,const { now } = Date; Date.now = () => now() + ${aheadMs};`;
    const execArguments = [...longDeadline, '--import', clock];
    const redis = connect((await startGatewayProcess(stage, endpoints, [], { execArguments })).port);

    await redis.set('old', 'ada', 'EX', 1800);
    await redis.rename('old', 'new');

    const entry = await stage.client(endpoints).getEntry('new');
    expect((entry!.expiresAtMs! - Date.now()) / 1000).toBeCloseTo(1800, -3);
    expect(await redis.ttl('new')).toBeCloseTo(1800, -3);
  },
);

it('runs beside a local cluster with --redis-port', async () => {
  const flags = [
    '--nodes',
    '1',
    '--base-port',
    '0',
    '--data-dir',
    await stage.directory(),
    '--redis-port',
    '0',
    '--allow-non-atomic',
    '--key-prefix',
    'redis:',
  ];
  const main = join(import.meta.dirname, '../dist/main.js');
  const started = startCommand(process.execPath, [...longDeadline, main, ...flags]);
  const redis = connect(await portOf(stage, started, /redis:\/\/127\.0\.0\.1:(\d+)/));

  expect(await redis.mset(range(200).flatMap((index) => [index, 1]))).toBe('OK');
  await expect(redis.get('k'.repeat(1024))).rejects.toThrow('0 to 1016 bytes');
  started.child.kill('SIGINT');
  expect(await started.outcome).toMatchObject({ exitCode: 0 });
});

describe('kv-redis refuses to start', () => {
  it.each([
    [['--host', '0.0.0.0'], { KV_TOKEN: 'secret' }, /unauthenticated clients.*--share-credentials/],
    [['--host', '0.0.0.0'], { KV_ENDPOINTS: 'kv://:secret@127.0.0.1:1' }, /--share-credentials/],
    [['--endpoints', 'kv://:secret@127.0.0.1:1'], { KV_TOKEN: 'secret2' }, /token differs/],
    [['--endpoint=kv://:secret@127.0.0.1:1'], {}, /unknown option '--endpoint'/],
    [['--token-file', 'secret'], {}, /--token-file cannot be read \(ENOENT\)/],
    [
      ['--listen-tls-cert', 'package.json', '--listen-tls-key', 'package.json'],
      {},
      /--listen-tls-cert: expected whole certificates/,
    ],
    [['--key-prefix', ''], {}, /the length of --key-prefix must be/],
    [['--port', '70000'], {}, /--port must be a whole number from 0 to 65535/],
  ])('with %j', async (flags, env, cause) => {
    const { exitCode, stderr } = await runCommand(process.execPath, [redisMain, '--port', '0', ...flags], {
      env,
    });

    expect(exitCode).toBe(2);
    expect(stderr).toMatch(cause);
    expect(stderr).not.toContain('secret');
  });

  it.each<[string, string, (read: (name: string) => string) => string, RegExp]>([
    ['an empty key', 'key', () => '', /--listen-tls-key: expected a private key/],
    ['another key', 'key', (read) => read('client.key'), /not the key of --listen-tls-cert/],
    [
      'an authority that is cut short',
      'ca',
      (read) => read('ca.crt').slice(0, 200),
      /--listen-tls-ca: expected whole/,
    ],
    ['a client as the authority', 'ca', (read) => read('client.crt'), /--listen-tls-ca: .* is no authority/],
  ])('with %s', async (_, part, textOf, cause) => {
    const { path } = await trialSecurity(stage);
    await writeFile(
      path('wrong'),
      textOf((name) => readFileSync(path(name), 'utf8')),
    );
    const flags = Object.entries({ cert: 'node.crt', key: 'node.key', [part]: 'wrong' }).flatMap(
      ([name, file]) => [`--listen-tls-${name}`, path(file)],
    );
    const { exitCode, stderr } = await runCommand(process.execPath, [redisMain, '--port', '0', ...flags]);

    expect(exitCode).toBe(2);
    expect(stderr).toMatch(cause);
  });
});
