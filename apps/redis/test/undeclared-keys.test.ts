import { expect, jest, test } from '@jest/globals';
import { commitKeysMax, valueBytesMax } from '@kv/client';

import { joinedKeysMax } from '../src/limits.js';
import { Scripts } from '../src/session/scripts.js';
import { codeOf, createStage, refuse } from './stage.js';

const stage = createStage();
const clearTag =
  "for _, key in ipairs(redis.call('smembers', KEYS[1])) do pcall(redis.call, 'del', key) end return redis.call('del', KEYS[1])";

test.each([
  [500, false],
  [commitKeysMax + 1, true],
])('a script clears a tag of %d entries in a few runs (non-atomic: %s)', async (count, allowNonAtomic) => {
  const client = await (await stage.scene({ allowNonAtomic })).connect();
  const keys = Array.from({ length: count }, (_, index) => `page:${index}`);
  await stage.kv().putMany(
    keys.map((key) => [key, '1'] as const),
    { timeoutMs: 60_000 },
  );
  const runs = jest.spyOn(Scripts.prototype, 'run');
  stage.atEnd(() => runs.mockRestore());

  const replies = await client.pipeline(['SADD', 'tag', ...keys], ['EVAL', clearTag, 1, 'tag'], 'KEYS *');

  expect(replies.slice(1)).toEqual([':1', '*0']);
  expect(runs.mock.calls.length).toBeLessThan(6);
});

test('a script that is stored in parts keeps the order of its writes, and admits a failure halfway', async () => {
  const scene = await stage.scene({ allowNonAtomic: true });
  const client = await scene.connect();
  const script =
    "redis.call('set', KEYS[1], 1) for i = 1, 2000 do redis.call('set', i, 1) end redis.call('del', KEYS[1])";
  await client.send('SET', 'lock', 'mine');
  // The first commit is the one that is too large.
  let commits = 0;
  refuse(scene, ({ method }) => method === 'transaction' && ++commits === 3, 'unavailable', 'not-applied');

  expect(await client.send('EVAL', script, 1, 'lock')).toMatch(/^-UNKNOWN .* in part/);
  expect(await client.send('MGET', 1, joinedKeysMax, joinedKeysMax + 1, 2000, 'lock')).toBe(
    '*5 $1 1 $1 1 $-1 $-1 $4 mine',
  );
});

test('a script that writes too many bytes for one commit takes effect once', async () => {
  const scene = await stage.scene({ allowNonAtomic: true });
  const client = await scene.connect();
  const script = "for i = 1, 3 do redis.call('append', i, ARGV[1]) end return redis.call('incr', KEYS[1])";

  expect(await client.send('EVAL', script, 1, 'n', 'v'.repeat(3_100_000))).toBe(':1');
  // After the refused commit, each key gets its own, because parts are cut for the nodes of older releases.
  expect(scene.calls.filter(({ method }) => method === 'transaction').length).toBeGreaterThanOrEqual(5);
  expect(await client.pipeline('STRLEN 1', 'STRLEN 3', 'GET n')).toEqual([':3100000', ':3100000', '$1 1']);
});

test.each([
  "redis.call('spop', 'ids')",
  "redis.call('srandmember', 'ids')",
  "table.concat(redis.call('time'))",
  'math.random(1e9)',
])('a script that names a key after %s needs only that key', async (name) => {
  const scene = await stage.scene();
  const client = await scene.connect();
  await client.send('SADD', 'ids', ...Array(1000).keys());
  const script = ['EVAL', `local key = 'k' .. ${name} redis.call('incr', key) return key`, 1, 'ids'];

  const key = (await client.send(...script)).split(' ')[1]!;

  expect(await stage.kv().get(key)).toBe('1');
  expect(scene.calls.filter((call) => call.key.startsWith('k'))).toMatchObject([{ key }]);
});

test.each([
  ['loop for ever', "while not redis.call('get', 'flag') do end"],
  [
    'name endless keys',
    "local i = 0 while not redis.call('get', 'flag') do i = i + 1 redis.call('incr', i) end",
  ],
  ['use a forbidden key', "if not redis.call('get', 'flag') then redis.call('incr', 'forbidden') end"],
  ['fail', "local sum = redis.call('get', 'flag') + 1"],
])('a script succeeds although it would %s if its undeclared key were absent', async (_, source) => {
  const scene = await stage.scene();
  refuse(scene, ({ key }) => key === 'forbidden', 'permission-denied');
  const script = ['EVAL', `${source} return redis.call('incr', KEYS[1])`, 1, 'n'];

  expect(await (await scene.connect()).pipeline('SET flag 1', script, 'DBSIZE')).toEqual(['+OK', ':1', ':2']);
});

test('a script is refused if it needs a forbidden key, or reads too many bytes', async () => {
  const scene = await stage.scene();
  const client = await scene.connect();
  const script = ['EVAL', "for i = 1, 300 do redis.call('strlen', i) end", 0];
  const large = { value: Buffer.alloc(valueBytesMax), version: { timestamp: 1, node: 1 } };

  refuse(scene, ({ key }) => key === '7', 'permission-denied');
  expect(codeOf(await client.send(...script))).toBe('-NOPERM');
  scene.intercept = ({ method }, proceed) => (method === 'getEntry' ? Promise.resolve(large) : proceed());
  expect(await client.send(...script)).toMatch(/^-REFUSED .* may read/);
});

test('a script runs again if an undeclared key changes after it was fetched', async () => {
  const scene = await stage.scene();
  scene.intercept = async ({ key }, proceed) => {
    const result = await proceed();
    if (key === 'n') await stage.kv().put('n', '10');
    return result;
  };

  expect(await (await scene.connect()).send('EVAL', "return redis.call('incr', 'n')", 1, 'other')).toBe(
    ':11',
  );
});
