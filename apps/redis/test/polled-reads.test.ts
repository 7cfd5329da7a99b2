/** Beside a node of release 0.16, the gateway finds one instant of several keys by reading them again and again. */
import { expect, test } from '@jest/globals';

import { expiringKeysMs, oldNodesMs, pipelinedKeysMax, sampledKeys } from '../src/limits.js';
import { refusalOfOldNode } from './old-node.js';
import { type Call, createStage, type Scene } from './stage.js';

const stage = createStage();
const range = (length: number) => Array.from({ length }, (_, index) => index);

async function sceneWithOldNodes(): Promise<Scene> {
  return Object.assign(await stage.scene(), { hasOldNodes: true });
}

/** Runs `change` after each read of `earlier`, and lets the reads of `later` wait for that. */
function changeBetween(scene: Scene, earlier: string, later: string, change: () => Promise<unknown>): void {
  let changing: Promise<unknown> = Promise.resolve();
  scene.intercept = ({ key }, proceed) => {
    if (key !== earlier) return key === later ? changing.then(proceed) : proceed();
    const read = proceed();
    changing = read.then(change);
    return changing.then(() => read);
  };
}

test.each([0, pipelinedKeysMax + 10])('MGET with %i other keys does not mix two MSETs', async (count) => {
  const scene = await sceneWithOldNodes();
  const writer = await (await stage.scene()).connect();
  let round = 0;
  await writer.send('MSET', 'first', round, 'last', round);
  changeBetween(
    scene,
    'first',
    'last',
    async () => round < 3 && writer.send('MSET', 'first', ++round, 'last', round),
  );

  const reply = await (await scene.connect()).send('MGET', 'first', ...range(count), 'last');

  expect(reply).toMatch(/^\*\d+ \$1 3 .*\$1 3$/);
});

test('pipelined GETs do not see a later write without an earlier one', async () => {
  const scene = await sceneWithOldNodes();
  const writer = await (await stage.scene()).connect();
  changeBetween(scene, 'data', 'flag', () => writer.pipeline('SETNX data 1', 'SETNX flag 1'));

  const replies = await (
    await scene.connect()
  ).pipeline('GET flag', 'GET other', 'GET data', 'GET flag', 'GET data');

  expect(replies.slice(-2)).not.toEqual(['$1 1', '$-1']);
});

test('EXISTS finds a key that is renamed back and forth, although each read misses it', async () => {
  const scene = await sceneWithOldNodes();
  const writer = await (await stage.scene()).connect();
  await writer.send('SET', 'y', 1);
  let turn: Promise<unknown> = Promise.resolve();
  let moves = 0;
  scene.intercept = ({ key }, proceed) =>
    (turn = turn.then(async () => {
      if (++moves <= 4) await writer.send('RENAME', key, key === 'x' ? 'y' : 'x');
      return proceed();
    }));

  expect(await (await scene.connect()).send('EXISTS', 'x', 'y')).toBe(':1');
  expect(new Set(scene.calls.map(({ method }) => method))).toEqual(new Set(['getAtomic', 'getMetadata']));
});

test.each([
  ['are counted up', 'INCR KEY'],
  ['are touched', 'PEXPIRE KEY TTL'],
])('MGET succeeds although its keys with an expiry %s in every round', async (_, command) => {
  const scene = await sceneWithOldNodes();
  const writer = await (await stage.scene()).connect();
  await writer.pipeline('SET a 0 EX 60', 'SET b 0 EX 60');
  scene.intercept = async ({ key }, proceed) => {
    scene.skippedMs += 20;
    await writer.pipeline(command.replace('KEY', key).replaceAll('TTL', String(60_000 + scene.skippedMs)));
    return proceed();
  };

  expect(await (await scene.connect()).send('MGET', 'a', 'b')).toMatch(/^\*2 /);
});

test.each([
  ['creates', 0],
  ['rewrites', 200],
])('MGET succeeds while a session store %s its keys one after the other', async (_, existing) => {
  const scene = await sceneWithOldNodes();
  const kv = stage.kv();
  const keys = range(200).map(String);
  const save = (key: string, value: string) => kv.put(key, value, { ttlMs: 60_000 });
  await Promise.all(keys.slice(0, existing).map((key) => save(key, 'old')));
  let saved = 0;
  scene.intercept = async ({ key }, proceed) => {
    if (key === '0') {
      scene.skippedMs += 50;
      await save(keys[++saved]!, 'new');
    }
    return proceed();
  };

  expect(await (await scene.connect()).send('MGET', ...keys)).toMatch(/^\*200 /);
});

test.each([
  ['no expiry', () => []],
  ['an expiry', (seconds: number) => [`EXPIRE first ${seconds}`, `EXPIRE last ${seconds}`]],
])('MGET mixes no two MSETs of keys with %s, beside a busy rate limiter', async (_, expire) => {
  const scene = await sceneWithOldNodes();
  const kv = stage.kv();
  const writer = await (await stage.scene()).connect();
  let round = 0;
  const write = () =>
    writer.pipeline('MULTI', `MSET first ${++round} last ${round}`, ...expire(60 + round), 'EXEC');
  await write();
  changeBetween(scene, 'first', 'last', async () => scene.skippedMs < 2 * expiringKeysMs && write());
  const { intercept } = scene;
  scene.intercept = async (call, proceed) => {
    scene.skippedMs += 20;
    if (call.key.startsWith('limit')) await kv.increment(call.key, 1, { ttlMs: 60_000 });
    return intercept(call, proceed);
  };

  const reply = await (await scene.connect()).send('MGET', 'first', 'last', 'limit:a', 'limit:b');

  expect(reply).toMatch(new RegExp(`^\\*4 (\\$\\d+ ${round} ){2}`));
});

test.each([
  ['no expiry', []],
  ['an expiry', ['EXPIRE first 60', 'EXPIRE last 60']],
])('MGET does not show half of an MSET of keys with %s that DEL keeps removing', async (_, expire) => {
  const scene = await sceneWithOldNodes();
  const writer = await (await stage.scene()).connect();
  let turn: Promise<unknown> = Promise.resolve();
  let round = 0;
  scene.intercept = ({ key }, proceed) =>
    (turn = turn.then(async () => {
      scene.skippedMs += 20;
      if (scene.skippedMs < 2 * expiringKeysMs) {
        await writer.pipeline('MULTI', `MSET first ${++round} last ${round}`, ...expire, 'EXEC');
        if (key === 'last') await writer.send('DEL', 'first', 'last');
      }
      return proceed();
    }));

  const reply = await (await scene.connect()).send('MGET', 'first', 'last');

  expect(reply).toMatch(/^\*2 (.+) \1$/);
});

test('MGET succeeds beside writers at its own gateway that change its keys in every round', async () => {
  const scene = await sceneWithOldNodes();
  const writers = { a: await scene.connect(), b: await scene.connect() };
  const writes: Promise<string>[] = [];
  scene.intercept = async ({ method, key }, proceed) => {
    if (method === 'increment') return proceed();
    writes.push(writers[key as 'a' | 'b'].send('INCR', key));
    await Promise.race([writes.at(-1), stage.advanceTime(20)]);
    return proceed();
  };

  expect(await (await scene.connect()).send('MGET', 'a', 'b')).toMatch(/^\*2 /);
  expect(new Set((await Promise.all(writes)).map((reply) => reply[0]))).toEqual(new Set([':']));
});

test('MGET names the cause when other clients change its keys in every round until its deadline', async () => {
  const scene = await sceneWithOldNodes();
  const kv = stage.kv();
  scene.intercept = ({ key }, proceed) => {
    scene.skippedMs += 20;
    return kv.increment(key).then(proceed);
  };
  const client = await scene.connect();

  expect(await client.send('MGET', 'a', 'b')).toMatch(/^-TRYAGAIN the keys could not be read at one instant/);
});

test('pipelined GETs succeed although their keys change in every round', async () => {
  const scene = await sceneWithOldNodes();
  const kv = stage.kv();
  scene.intercept = ({ key }, proceed) => kv.increment(key).then(proceed);

  const replies = await (await scene.connect()).pipeline(...range(6).map((key) => `GET ${key}`));

  expect(new Set(replies.map((reply) => reply[0]))).toEqual(new Set(['$']));
});

test('pipelined GETs of large values are answered in parts, so that they do not all wait in memory', async () => {
  const scene = await sceneWithOldNodes();
  const value = 'x'.repeat(20_000);
  await stage.kv().putMany(range(sampledKeys).map((key) => [String(key), value] as const));
  const client = await scene.connect();
  let firstReplyAtCall: number | undefined;
  let lastKeyAtCall = 0;
  client.socket.once('data', () => (firstReplyAtCall = scene.calls.length));
  scene.intercept = ({ key }, proceed) => {
    if (key === '999') lastKeyAtCall = scene.calls.length;
    return proceed();
  };

  const replies = await client.pipeline(...range(1_000).map((key) => `GET ${key}`));

  expect(replies.filter((reply) => reply === `$20000 ${value}`)).toHaveLength(sampledKeys);
  expect(firstReplyAtCall).toBeLessThan(lastKeyAtCall);
});

test('one refusal by an old node serves many commands, and the newer calls return after the upgrade', async () => {
  const scene = await sceneWithOldNodes();
  const client = await scene.connect();
  const play = async () => [
    ...(await client.pipeline('INCR a', 'INCR b', 'INCR c')),
    await client.send('MGET', 'a', 'b'),
    await client.send('EXISTS', 'a', 'b', 'd'),
  ];
  const takeCalls = () => scene.calls.splice(0);
  const isNewer = ({ method, words }: Call) => refusalOfOldNode(method, words) !== undefined;

  expect(await play()).toEqual([':1', ':1', ':1', '*2 $1 1 $1 1', ':2']);
  expect(await play()).toEqual([':2', ':2', ':2', '*2 $1 2 $1 2', ':2']);
  expect(takeCalls().filter(isNewer)).toHaveLength(1);

  scene.hasOldNodes = false;
  scene.skippedMs += oldNodesMs;
  expect(await play()).toEqual([':3', ':3', ':3', '*2 $1 3 $1 3', ':2']);
  expect(takeCalls().map(isNewer)).toEqual([true, true, true]);
});
