import { describe, expect, test } from '@jest/globals';
import { type Commit, KvError } from '@kv/client';

import {
  contestedMsMin,
  joinedKeysMax,
  publishOrderMs,
  sweepIntervalMs,
  waveValueBytesMax,
} from '../src/limits.js';
import { isBatch } from './pubsub-stage.js';
import { type Call, codeOf, createStage, holdBack, refuse, type Scene, until } from './stage.js';

const stage = createStage();
const range = (length: number) => Array.from({ length }, (_, index) => index);
const sets = (...keys: string[]) => keys.map((key) => `SET ${key} 1`);
const isCommit = ({ method }: Call) => method === 'commit';
const methodsOf = (scene: Scene) => scene.calls.map(({ method }) => method);

function writes(call: Call, key: string): boolean {
  if (!isCommit(call)) return call.key === key && !call.method.startsWith('get');
  return [...(call.words[0] as Commit).writes!].some((write) => String(write.key) === key);
}

describe('the order of a connection', () => {
  test('a write does not begin before an earlier write of another key has ended', async () => {
    const scene = await stage.scene();
    const data = holdBack(scene, ({ key }) => key === 'data');

    const replies = (await scene.connect()).pipeline('SET data 1', 'SET flag 1');
    await data.reached;
    expect(await (await scene.connect()).send('GET', 'flag')).toBe('$-1');
    data.release();

    expect(await replies).toEqual(['+OK', '+OK']);
  });

  test.each([0, 10])(
    'a GET sees the undeclared key of the script before it, beside %i SETs',
    async (count) => {
      const client = await (await stage.scene()).connect();
      const script = ['EVAL', "return redis.call('set', KEYS[1] .. ':state', 'done')", 1, 'job'];

      const replies = await client.pipeline(script, ...sets(...range(count).map(String)), 'GET job:state');

      expect(replies.at(-1)).toBe('$4 done');
    },
  );

  test('a long pipeline of writes takes one commit for each 128 keys', async () => {
    const scene = await stage.scene();

    const replies = await (await scene.connect()).pipeline(...sets(...range(2 * joinedKeysMax).map(String)));

    expect(new Set(replies)).toEqual(new Set(['+OK']));
    expect(methodsOf(scene)).toEqual(['commit', 'commit']);
  });

  test('each command of a shared commit gets its own reply', async () => {
    const client = await (await stage.scene()).connect();

    const replies = await client.pipeline(
      'SET a x',
      'INCR a',
      'INCR b',
      'MGET a b c',
      'DEL a c',
      'EXISTS a b',
    );

    expect(replies.map(codeOf)).toEqual(['+OK', '-ERR', ':1', '*3', ':1', ':1']);
    expect(replies[3]).toBe('*3 $1 x $1 1 $-1');
    expect(await client.send('INFO', 'stats')).toMatch(/keyspace_hits:3 keyspace_misses:2/);
  });

  test('a shared commit runs again when another client has changed a key that it has read', async () => {
    const scene = await stage.scene();
    const commit = holdBack(scene, isCommit);

    const replies = (await scene.connect()).pipeline('INCR a', 'INCR b', 'INCR c');
    await commit.reached;
    await stage.kv().put('b', '10');
    commit.release();

    expect(await replies).toEqual([':1', ':11', ':1']);
  });

  test('DEL removes its keys by one commit, and fetches no value', async () => {
    const scene = await stage.scene();
    await stage.kv().putMany(['a', 'b'].map((key) => [key, '1'] as const));

    expect(await (await scene.connect()).send('DEL', 'a', 'b', 'c')).toBe(':2');
    expect(methodsOf(scene)).toEqual(['getMetadata', 'getMetadata', 'getMetadata', 'commit']);
  });

  test('DEL removes large values one by one, because a commit would copy them', async () => {
    const scene = await stage.scene();
    await stage.kv().putMany(['a', 'b'].map((key) => [key, 'x'.repeat(waveValueBytesMax / 2 + 1)] as const));

    expect(await (await scene.connect()).send('DEL', 'a', 'b')).toBe(':2');
    expect(new Set(methodsOf(scene))).toEqual(new Set(['getMetadata', 'delete']));
  });
});

describe('a wave that fails', () => {
  test('a value that is too large for a wave is fetched only a few times', async () => {
    const scene = await stage.scene();
    await stage.kv().put('large', 'x'.repeat(waveValueBytesMax + 1));

    await (await scene.connect()).pipeline('STRLEN large', ...sets(...range(31).map(String)));

    expect(scene.calls.filter(({ key }) => key === 'large').length).toBeLessThanOrEqual(5);
  });

  test('a refused key fails only its own command', async () => {
    const scene = await stage.scene();
    refuse(scene, (call) => writes(call, '13'), 'permission-denied', 'not-applied');

    const replies = await (await scene.connect()).pipeline(...sets(...range(40).map(String)));

    expect(replies.map(codeOf)).toEqual(range(40).map((index) => (index === 13 ? '-NOPERM' : '+OK')));
  });

  test('a write that a later command cancels still needs its permission', async () => {
    const scene = await stage.scene();
    refuse(scene, (call) => writes(call, 'secret'), 'permission-denied', 'not-applied');

    const replies = await (await scene.connect()).pipeline('SETNX secret 1', 'DEL secret', ...sets('a', 'b'));

    expect(replies.map(codeOf)).toEqual(['-NOPERM', ':0', '+OK', '+OK']);
  });

  test('after an unknown outcome the writes get UNKNOWN, the reads get TRYAGAIN, and nothing is repeated', async () => {
    const scene = await stage.scene();
    refuse(scene, isCommit, 'timeout', 'unknown');

    const replies = await (await scene.connect()).pipeline('INCR a', 'GET b', 'INCR c');

    expect(replies.map(codeOf)).toEqual(['-UNKNOWN', '-TRYAGAIN', '-UNKNOWN']);
    expect(methodsOf(scene).filter((method) => !method.startsWith('get'))).toEqual(['commit']);
  });

  test('a key without a quorum fails only its own command', async () => {
    const scene = await stage.scene();
    scene.intercept = (call, proceed) => {
      if (call.key !== 'lost' && !writes(call, 'lost')) return proceed();
      if (isCommit(call)) scene.skippedMs += call.options['timeoutMs'] as number;
      return Promise.reject(new KvError('unavailable', 'the cause', { outcome: 'not-applied' }));
    };

    const replies = await (await scene.connect()).pipeline(...sets('a', 'b', 'lost', 'c', 'd'));

    expect(replies.map(codeOf)).toEqual(['+OK', '+OK', '-TRYAGAIN', '+OK', '+OK']);
  });

  test('a wave that waits does not hold up other connections on its keys', async () => {
    const scene = await stage.scene();
    const [waiting, other] = await Promise.all([scene.connect(), scene.connect()]);
    const slow = holdBack(scene, ({ key }) => key === 'slow');

    const replies = waiting.pipeline('INCR a', 'INCR slow', 'INCR b');
    await slow.reached;
    expect(await other.send('INCR', 'a')).toBe(':1');
    slow.release();

    expect(await replies).toEqual([':2', ':1', ':1']);
  });

  test('a slow commit that has lost a race is not repeated, and its key runs alone for longer', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    scene.intercept = async (call, proceed) => {
      if (isCommit(call) && writes(call, 'hot')) {
        scene.skippedMs += 600;
        await stage.kv().increment('hot');
      }
      return proceed();
    };

    await client.pipeline('INCR a', 'INCR hot', 'INCR b');
    scene.skippedMs += 2 * contestedMsMin;
    await stage.advanceTime(2 * sweepIntervalMs);

    expect(await client.pipeline('INCR a', 'INCR hot', 'INCR b')).toEqual([':2', ':3', ':2']);
    expect(scene.calls.filter(isCommit)).toHaveLength(1);
  });

  test('a command on a key that another client keeps changing runs alone', async () => {
    const scene = await stage.scene();
    const kv = stage.kv();
    scene.intercept = async (call, proceed) => {
      if (isCommit(call)) await kv.increment('hot');
      return proceed();
    };

    const replies = await (await scene.connect()).pipeline('INCR a', 'INCR hot', 'INCR b');

    expect(replies).toEqual([':1', `:${(await kv.get('hot'))!}`, ':1']);
    expect(scene.calls.filter(({ key }) => key === 'hot').at(-1)!.method).toBe('increment');
  });
});

describe('a write behind a message', () => {
  const script = ['EVAL', "redis.call('incr', KEYS[1]) return redis.call('publish', 'news', 'x')", 1, 'k'];

  test.each([
    ['PUBLISH', ['PUBLISH news x']],
    ['a transaction', ['MULTI', 'INCR k', 'PUBLISH news x', 'EXEC']],
    ['a script', [script]],
  ])('waits for the message of %s', async (_, publishing) => {
    const scene = await stage.scene();
    const [client, other] = await Promise.all([scene.connect(), scene.connect()]);
    await client.pipeline(...publishing);
    const message = holdBack(scene, isBatch);

    const replies = client.pipeline(...sets('a', 'b', 'c'), ...publishing, 'SET k later', ...sets('d', 'e'));
    await message.reached;
    expect(await other.send('MGET', 'c', 'd')).toBe('*2 $1 1 $-1');
    expect(await other.send('GET', 'k')).not.toBe('$5 later');
    message.release();

    expect((await replies).at(-1)).toBe('+OK');
  });

  test('waits although the reads between them do not', async () => {
    const scene = await stage.scene();
    const [client, other] = await Promise.all([scene.connect(), scene.connect()]);
    await client.send('PUBLISH', 'news', 'first');
    const message = holdBack(scene, isBatch);

    const replies = client.pipeline('PUBLISH news x', 'GET a', ...sets('a', 'b', 'c', 'd'));
    await until(() => scene.calls.some(({ key }) => key === 'a'));
    expect(await other.send('EXISTS', 'a', 'b')).toBe(':0');
    expect(scene.calls.filter((call) => writes(call, 'a'))).toEqual([]);
    message.release();

    expect(await replies).toEqual([':0', '$-1', '+OK', '+OK', '+OK', '+OK']);
  });

  test('overtakes a message that is held up', async () => {
    const scene = await stage.scene();
    const message = holdBack(scene, isBatch);

    const replies = (await scene.connect()).pipeline('PUBLISH news x', 'SET later 1');
    await message.reached;
    await stage.advanceTime(publishOrderMs);
    await until(() => stage.kv().has('later'));
    message.release();

    expect(await replies).toEqual([':0', '+OK']);
  });
});
