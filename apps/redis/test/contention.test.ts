import { expect, test } from '@jest/globals';

import { joinedKeysMax } from '../src/limits.js';
import type { RawClient, Word } from './raw-client.js';
import { createStage, holdBack, type Scene, until } from './stage.js';

const stage = createStage();
const range = (count: number): number[] => [...Array(count).keys()];
const commitsOf = ({ calls }: Scene): number => calls.filter(({ method }) => method === 'transaction').length;
const countBoth = "redis.call('incr', KEYS[2]) return redis.call('incr', KEYS[1])";
const create = "local id = redis.call('incr', KEYS[1]) redis.call('hset', 'item:' .. id, 'f', 1) return id";

const loads: [string, (index: number) => Word[]][] = [
  ['a total beside a key for each user', (index) => ['EVAL', countBoth, 2, 'n', `user:${index}`]],
  ['a script that takes a new id', () => ['EVAL', create, 1, 'n']],
  [
    'commands on one and on two keys',
    (index) => (index % 2 ? ['INCR', 'n'] : ['EVAL', countBoth, 2, 'n', 'm']),
  ],
];

test.each(loads)('connections share a commit for %s', async (_, commandOf) => {
  const scene = await stage.scene();
  const clients = await Promise.all(range(30).map(() => scene.connect()));

  const replies = await Promise.all(clients.map((client, index) => client.send(...commandOf(index))));

  expect(new Set(replies)).toEqual(new Set(range(30).map((index) => `:${index + 1}`)));
  expect(commitsOf(scene)).toBeLessThan(5);
});

test.each(loads)('a pipeline shares a commit for %s, and keeps its order', async (_, commandOf) => {
  const scene = await stage.scene();

  const replies = await (await scene.connect()).pipeline(...range(30).map(commandOf));

  expect(replies).toEqual(range(30).map((index) => `:${index + 1}`));
  expect(commitsOf(scene)).toBeLessThan(5);
});

test('scripts that meet on an undeclared key queue for it, and share a commit', async () => {
  const scene = await stage.scene();
  const clients = await Promise.all(range(20).map(() => scene.connect()));
  const script = "redis.call('set', KEYS[1], 1) return redis.call('incr', 'n')";
  const write = holdBack(scene, ({ method }) => method === 'put');
  void (await scene.connect()).send('SET', 'n', 100);
  await write.reached;

  const replies = Promise.all(clients.map((client, index) => client.send('EVAL', script, 1, index)));
  await until(() => commitsOf(scene) === 20);
  write.release();

  expect(new Set(await replies)).toEqual(new Set(range(20).map((index) => `:${index + 101}`)));
  expect(commitsOf(scene)).toBeLessThan(30);
});

test.each([
  ['keys', 2 * joinedKeysMax, 'v'],
  ['bytes', 3, 'v'.repeat(4_600_000)],
])('commands with too many %s for one commit take several, in their order', async (_, count, value) => {
  const scene = await stage.scene({ unordered: true });
  const [client, other] = await Promise.all([scene.connect(), scene.connect()]);
  const write = holdBack(scene, ({ key }) => key === 'last');
  const msets = range(count).map((index) => ['MSET', 'last', index, index, value]);

  const replies = client.pipeline('SET last none', ...msets, 'SET queued 1');
  await until(async () => (await other.send('EXISTS', 'queued')) === ':1');
  write.release();

  expect(new Set(await replies)).toEqual(new Set(['+OK']));
  expect([await client.send('DBSIZE'), await stage.kv().get('last')]).toEqual([
    `:${count + 2}`,
    `${count - 1}`,
  ]);
  expect(commitsOf(scene)).toBeGreaterThan(2);
});

test('a command does not wait for a busy key that only a later command connects it with', async () => {
  const scene = await stage.scene({ unordered: true });
  const slow = holdBack(scene, ({ key }) => key === 'slow');

  const replies = (await scene.connect()).pipeline(
    'SET slow 1',
    'INCR n',
    'INCR n',
    'MSET n 7 slow 2',
    'INCR n',
  );
  await until(async () => (await stage.kv().get('n')) === '2');
  slow.release();

  expect(await replies).toEqual(['+OK', ':1', ':2', '+OK', ':8']);
});

test('a script that loses every race names the conflict', async () => {
  const scene = await stage.scene();
  scene.intercept = async ({ method }, proceed) => {
    if (method === 'put') {
      await stage.kv().increment('n');
      scene.skippedMs += 1_000;
    }
    return proceed();
  };

  const reply = await (await scene.connect()).send('EVAL', countBoth, 2, 'n', 'n');

  expect(reply).toMatch(/^-TRYAGAIN .* other clients kept changing a key/);
});

const increment = async (client: RawClient) => (await client.pipeline('MULTI', 'INCR n', 'EXEC')).at(-1);

test('connections that watch one key win in turn, although they always send in the same order', async () => {
  const scene = await stage.scene();
  const clients = await Promise.all(range(5).map(() => scene.connect()));
  const winners = [];

  while (winners.length < clients.length) {
    for (const client of clients) await client.send('WATCH', 'n');
    winners.push((await Promise.all(clients.map(increment))).findIndex((reply) => reply !== '*-1'));
  }

  expect(winners.sort()).toEqual(range(5));
});

test.each(['unwatches', 'closes', 'stays idle'])('EXEC goes on when its rival %s', async (ending) => {
  const scene = await stage.scene();
  const [rival, client] = await Promise.all([scene.connect(), scene.connect()]);
  await rival.pipeline('WATCH n', 'INCR n', 'MULTI', 'EXEC', 'WATCH n');
  await client.send('WATCH', 'n');
  scene.isImpatient = ending === 'stays idle';

  const reply = increment(client);
  if (ending === 'unwatches') await rival.send('UNWATCH');
  if (ending === 'closes') rival.socket.destroy();

  expect(await reply).toBe('*1 :2');
  scene.isImpatient = false;
  await client.send('WATCH', 'n');
  expect(await increment(client)).toBe('*1 :3');
});
