/** The largest value passes through the `kv` command and the gateway. Values are compared by `===` or `equals`, because a diff would be huge. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';

import { beforeAll, describe, expect, it } from '@jest/globals';
import { valueBytesMax } from '@kv/client';
import { Redis } from 'ioredis';

import { eventually } from './eventually.js';
import { startGatewayProcess } from './gateway-process.js';
import { range } from './in-flight.js';
import { runKv, startKv } from './run-command.js';
import { createStage } from './stage.js';

const stage = createStage();
let endpoints: readonly string[];

beforeAll(async () => {
  ({ endpoints } = await stage.cluster({ nodes: 1 }));
});

describe('kv', () => {
  // JSON needs six characters for each of these bytes.
  const value = '\x01'.repeat(valueBytesMax);
  const flags = () => ['--endpoints', endpoints.join(), '--timeout-ms', '60000'];

  async function kv(words: readonly string[], input = ''): Promise<string> {
    const { exitCode, stdout, stderr } = await runKv([...flags(), ...words], { input });
    if (exitCode !== 0) throw new Error(stderr);
    return stdout;
  }

  function start(...words: string[]) {
    const started = startKv([...flags(), ...words]);
    stage.atEnd(() => started.child.kill('SIGKILL'));
    return started;
  }

  async function expectRestoredFrom(source: string): Promise<void> {
    const client = stage.client(endpoints);
    await client.delete('page');
    await kv(['import', source]);
    expect((await client.get('page')) === value).toBe(true);
  }

  beforeAll(() => kv(['put', 'page', '-'], value));

  it('gets and watches the largest value', async () => {
    expect((await kv(['get', 'page'])).trimEnd() === value).toBe(true);
    const watch = start('watch', '--key', 'page', '--json');
    await eventually('the value is printed', () => watch.output().stdout.length > 6 * valueBytesMax);
    watch.child.kill();
  });

  it('imports its own export of the largest value', async () => {
    const file = join(await stage.directory(), 'export');
    await kv(['export', '--consistent', file]);
    await expectRestoredFrom(file);
  });

  it('follows, verifies and restores the largest value', async () => {
    const directory = await stage.directory();
    const follower = start('backup', '--follow', directory);
    await eventually('the changes have a mark', async () =>
      (await readdir(directory)).some((name) => /^changes-.*_\d+-\d+_\w+\.ndjson\.gz$/.test(name)),
    );
    follower.child.kill();
    await follower.outcome;
    await kv(['backup', 'verify', directory]);
    await expectRestoredFrom(directory);
  });
});

describe('the gateway', () => {
  const value = randomBytes(valueBytesMax).fill('v', 0, 16);
  let port: number;
  let redis: Redis;

  beforeAll(async () => {
    ({ port } = await startGatewayProcess(stage, endpoints, ['--max-wait-ms', '100000']));
    redis = new Redis({ host: '127.0.0.1', port, retryStrategy: () => null, disconnectTimeout: 1 });
    stage.atEnd(() => redis.disconnect());
    await redis.set('set', value);
  });

  it('writes the largest value with MULTI, a script, APPEND and SETRANGE, and refuses one more byte', async () => {
    await redis.multi().set('multi', value).set('other', 1).exec();
    await redis.eval("redis.call('set', KEYS[2], redis.call('get', KEYS[1]))", 2, 'multi', 'script');
    await redis.mset('append', 'v', 'setrange', 'v');
    await redis.append('append', value.subarray(1));
    await redis.setrange('setrange', 1, value.subarray(1));
    await expect(redis.append('append', 'v')).rejects.toThrow('REFUSED');
    await expect(redis.setrange('setrange', valueBytesMax, 'v')).rejects.toThrow('REFUSED');

    const stored = await redis.mgetBuffer('multi', 'script', 'append', 'setrange');
    expect(stored.map((each) => each?.equals(value))).toEqual([true, true, true, true]);
  });

  it('answers TRYAGAIN to a read of more large values than it can hold, and keeps the connection', async () => {
    // The values differ, because equal ones would share their memory.
    const keys = range(40).map((_, index) => `different:${index}`);
    for (const key of keys) await redis.set(key, Buffer.alloc(valueBytesMax, key));
    await expect(redis.mgetBuffer(keys)).rejects.toThrow('TRYAGAIN the gateway has no memory left');
    await redis.del(keys);
    expect(await redis.strlen('set')).toBe(valueBytesMax);
  });

  it('answers more large commands at once than it can hold, and closes no connection', async () => {
    const replies = range(72).map(async () => {
      const socket = connect(port, '127.0.0.1');
      stage.atEnd(() => socket.destroy());
      socket.write(`*3\r\n$5\r\nSETNX\r\n$5\r\nother\r\n$${value.length}\r\n`);
      socket.write(value);
      socket.write('\r\n');
      return String(await Promise.race([once(socket, 'data'), once(socket, 'close')]));
    });
    for (const reply of await Promise.all(replies)) expect(reply).toMatch(/^(:[01]|-UNKNOWN)/);
  });
});
