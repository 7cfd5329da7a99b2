import { connect } from 'node:net';

import { expect, jest, test } from '@jest/globals';

import { SharedValues } from '../src/connection/shared-values.js';
import { heldBytesMax } from '../src/limits.js';
import { encode } from './raw-client.js';
import { createStage, holdBack, until } from './stage.js';

const stage = createStage();
const page = 'p'.repeat(2_500_000);

test.each([
  ['SET page', 'GET page', ''],
  ['HSET page body', 'HGETALL page', '*2\r\n$4\r\nbody\r\n'],
  ['SET page', 'MULTI\nGET page\nEXEC', '+OK\r\n+QUEUED\r\n*1\r\n'],
])(
  'after %s, all replies to %j arrive behind a slow command, and are then freed',
  async (write, read, head) => {
    const scene = await stage.scene({ unordered: true });
    const other = await scene.connect();
    await other.send(...write.split(' '), page);
    const add = jest.spyOn(SharedValues.prototype, 'add');
    stage.atEnd(() => jest.restoreAllMocks());
    const slow = holdBack(scene, ({ key }) => key === 'slow');
    const count = Math.ceil(heldBytesMax / page.length);

    const socket = connect(scene.gateway.port, '127.0.0.1');
    socket.write(`GET slow\n${`${read}\n`.repeat(count)}QUIT\n`);
    await until(async () => (await other.send('INFO', 'stats')).includes(`keyspace_hits:${count} `));
    slow.release();
    await new Promise((resolve) => socket.resume().on('close', resolve));

    const reply = `${head}$${page.length}\r\n${page}\r\n`;
    expect(socket.bytesRead).toBe('$-1\r\n+OK\r\n'.length + count * reply.length);
    expect(add.mock.contexts[0]).toMatchObject({ bytes: 0 });
  },
);

test('a client that asks for a gigabyte of different replies and reads nothing is cut off, and others go on', async () => {
  const scene = await stage.scene();
  const [greedy, other] = await Promise.all([scene.connect(), scene.connect()]);
  await other.send('SET', 'large', Buffer.alloc(1_000_000));

  const reads = Array.from({ length: 1_000 }, (_, start) => encode(['GETRANGE', 'large', start, -1]));
  greedy.socket.pause().write(Buffer.concat(reads));

  await until(async () => (await other.send('INFO', 'clients')).includes('connected_clients:1 '));
  expect(await other.send('STRLEN', 'large')).toBe(':1000000');
});

test('a script that returns a popular value still publishes its message', async () => {
  const scene = await stage.scene({ unordered: true });
  const [client, subscriber] = [await scene.connect(), await scene.connect()];
  await client.send('SET', 'page', page.slice(0, 10_000));
  await subscriber.send('SUBSCRIBE', 'views');
  const slow = holdBack(scene, ({ key }) => key === 'slow');
  const script = "redis.call('publish', 'views', 'one') return redis.call('get', KEYS[1])";
  await client.send('SCRIPT', 'LOAD', script);
  const waiting = (await scene.connect()).pipeline('GET slow', 'GET page');
  await until(async () => (await client.send('INFO', 'stats')).includes('keyspace_hits:1 '));

  await client.send('EVAL', script, 1, 'page');

  expect(await subscriber.reply()).toBe('*3 $7 message $5 views $3 one');
  slow.release();
  await waiting;
});

test('EXISTS, TOUCH and the reads of an expiry fetch no value', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  await client.pipeline('SET k 1 EXAT 4000000000', 'SET lasting 1');
  scene.calls.length = 0;

  const replies = await client.pipeline(
    'EXISTS k none k',
    'TOUCH k',
    'TTL lasting',
    'PTTL none',
    'EXPIRETIME k',
    'PEXPIRETIME lasting',
  );

  expect(replies).toEqual([':2', ':1', ':-1', ':-2', ':4000000000', ':-1']);
  expect(scene.calls).toMatchObject([{ method: 'getAtomic', options: { omitValues: [true, true, true] } }]);
});
