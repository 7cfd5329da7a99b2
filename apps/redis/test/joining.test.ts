import { expect, test } from '@jest/globals';
import { KvError, type Transaction } from '@kv/client';

import type { Word } from './raw-client.js';
import { codeOf, createStage, holdBack, type Interceptor, type Scene, until } from './stage.js';

type Commands = (string | Word[])[];
type Tx = Transaction<'binary', 'binary'>;

const stage = createStage();

/** The user may not read `inbox`, and may not write keys that begin with `config`. */
function demand<Key>(right: 'read' | 'write', key: Key): Key {
  if (String(key).startsWith(right === 'read' ? 'inbox' : 'config'))
    throw new KvError('permission-denied', `no ${right} right`, { outcome: 'not-applied' });
  return key;
}

const withRights: Interceptor = async ({ method, key, options, words }, proceed) => {
  if (method !== 'getEntry') demand('write', key);
  if (method !== 'put' || 'ifVersion' in options || 'ifAbsent' in options) demand('read', key);
  if (method === 'transaction') {
    const act = words[0] as (tx: Partial<Tx>) => unknown;
    words[0] = (tx: Tx) =>
      act({
        getEntry: (each) => tx.getEntry(demand('read', each)),
        put: (each, ...rest) => tx.put(demand('write', each), ...rest),
        delete: (each) => tx.delete(demand('write', each)),
      });
  }
  return proceed();
};

/** Lets the commands of several connections queue for a busy key in their order, and returns the last reply of each connection. */
async function joined(scene: Scene, key: string, connections: Commands[]): Promise<string[]> {
  const observer = await scene.connect();
  let looks = 0;
  const begun = async () =>
    Number(/total_commands_processed:(\d+)/.exec(await observer.send('INFO', 'stats'))![1]) - ++looks;
  const read = holdBack(scene, (call) => call.key === key);
  void (await scene.connect()).send('GET', key);
  await read.reached;
  scene.intercept = withRights;
  const replies = [];
  for (const commands of connections) {
    const count = (await begun()) + commands.length;
    replies.push((await scene.connect()).pipeline(...commands));
    await until(async () => (await begun()) === count);
  }
  read.release();
  return (await Promise.all(replies)).map((each) => each.at(-1)!);
}

const script = (source: string): Word[] => ['EVAL', source, 1, 'k'];
const peek = script("return redis.call('get', 'inbox')");
const large = 'v'.repeat(3_100_000);

test.each<[string, string, ...Commands[]]>([
  ['a script reads what an MSET has written', 'k', ['MSET k 1 inbox 1'], [peek]],
  [
    'a transaction reads what a script has written',
    'k',
    [script("redis.call('set', 'inbox', 1)")],
    ['MULTI', peek, 'EXEC'],
  ],
  ['a DEL cancels a SET', 'config', ['SET config 1'], ['GET config'], ['DEL config']],
  ['a pop cancels a push', 'config', ['RPUSH config 1'], ['LPOP config']],
  ['a RENAME cancels a part of an MSET', 'k', ['MSETNX k 1 config 1'], ['RENAME config k']],
  ['a SETNX changes nothing', 'config:a', ['GET config:a'], ['SETNX config:a 1']],
  ['an INCR fails in a commit', 'config:a', ['MSETNX config:a 1 k 1'], ['INCR config:a']],
  ['a SET hides a delete', 'inbox', ['SET inbox 1 PXAT 1'], ['SET inbox 2']],
  ['an MSET hides a delete', 'inbox', ['SET inbox 1 PXAT 1'], ['MSET inbox 2 k 2']],
  [
    'an MSET shrinks one that is too large',
    'k',
    [['MSET', 'k', large, 'a', large, 'b', large]],
    ['MSET k 1 a 1'],
  ],
])('joined commands get the replies that they get one by one when %s', async (_, key, ...connections) => {
  const scene = await stage.scene({}, withRights);
  const client = await scene.connect();
  await stage.kv().put('config:a', 'text');
  const alone = [];
  for (const commands of connections) alone.push((await client.pipeline(...commands)).at(-1));
  await client.send('DEL', 'k');

  expect(alone.join()).toMatch(/NOPERM|CROSSSLOT/);
  expect(await joined(scene, key, connections)).toEqual(alone);
});

test('asking for the right to write leaves the key as it is', async () => {
  const scene = await stage.scene();
  await stage.kv().put('k', 'text');
  const before = await stage.kv().getEntry('k');

  expect((await joined(scene, 'k', [['GET k'], ['SETNX k 1']])).map(codeOf)).toEqual(['$4', ':0']);
  expect(await stage.kv().getEntry('k')).toEqual(before);
});

test('a connection whose commands are refused neither splits the batch of the others nor keeps it waiting', async () => {
  const scene = await stage.scene({ unordered: true });
  const refused = Array.from({ length: 30 }, (_, index) => `MSET k 0 config${index} 1`);
  const others = Array.from({ length: 20 }, () => ['INCR k']);

  const replies = await joined(scene, 'k', [['SET config 1', ...refused], ...others]);

  expect(replies.map(codeOf)).toEqual(['-NOPERM', ...others.map((_, index) => `:${index + 1}`)]);
  const methods = scene.calls.map(({ method }) => method);
  expect(methods.slice(0, methods.lastIndexOf('increment'))).toEqual(['getEntry', 'put', 'transaction']);
});

test('the first refusal of a connection does not make the others run one by one', async () => {
  const scene = await stage.scene();

  await joined(scene, 'k', [['MSET k 0 config 1'], ...Array.from({ length: 31 }, () => ['INCR k'])]);

  expect(await stage.kv().get('k')).toBe('31');
  expect(scene.calls.length).toBeLessThan(16);
});
