import { describe, expect, jest, test } from '@jest/globals';
import { type Commit, KvError } from '@kv/client';

import {
  commitSliceMs,
  conflictsBeforeHold,
  joinedKeysMax,
  publishOrderMs,
  waveConflictsMax,
  waveKeysMax,
  waveValueBytesMax,
} from '../src/limits.js';
import { isBatch } from './pubsub-stage.js';
import { type Call, codeOf, createStage, holdBack, refuse, type Scene, until } from './stage.js';

const stage = createStage();
const range = (length: number) => Array.from({ length }, (_, index) => index);
const sets = (...keys: string[]) => keys.map((key) => `SET ${key} 1`);
const appends = (...keys: string[]) => keys.map((key) => `APPEND ${key} 1`);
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

  test('a long pipeline of writes takes one commit for each 512 keys', async () => {
    const scene = await stage.scene();

    const replies = await (await scene.connect()).pipeline(...sets(...range(2 * waveKeysMax).map(String)));

    expect(new Set(replies)).toEqual(new Set(['+OK']));
    expect(methodsOf(scene)).toEqual(['commit', 'commit']);
  });

  test('a large MGET stays out of the commit of the writes behind it', async () => {
    const scene = await stage.scene();

    await (
      await scene.connect()
    ).pipeline(['MGET', ...range(joinedKeysMax + 1)], ...sets('a', 'b', 'c', 'd'));

    expect(methodsOf(scene)).toEqual(['getAtomic', 'commit']);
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

    const replies = (await scene.connect()).pipeline(...appends('a', 'b', 'c'));
    await commit.reached;
    await stage.kv().put('b', 'old');
    commit.release();

    expect(await replies).toEqual([':1', ':4', ':1']);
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

describe('increments in a wave', () => {
  const max = 2n ** 63n - 1n;

  test('they read nothing, keep the expiry, and do not conflict with another writer', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    const commit = holdBack(scene, isCommit);

    const replies = client.pipeline(
      'INCR a',
      'DECRBY b 2',
      'SET c 1',
      'INCRBY a 5',
      'DECR b',
      `INCRBY d ${max}`,
    );
    await commit.reached;
    await stage.kv().put('a', '10', { ttlMs: 600_000 });
    commit.release();

    expect(await replies).toEqual([':11', ':-2', '+OK', ':16', ':-3', `:${max}`]);
    expect(methodsOf(scene)).toEqual(['commit']);
    expect(await stage.kv().getEntry('a')).toMatchObject({ value: '16', expiresAtMs: expect.any(Number) });
  });

  test.each([
    ['a text', 'SET bad x', '-ERR value is not an integer or out of range'],
    ['a leading zero', 'SET bad 01', '-ERR value is not an integer or out of range'],
    ['an overflow', `SET bad ${max}`, '-ERR increment or decrement would overflow'],
    ['a list', 'RPUSH bad 1', '-WRONGTYPE Operation against a key holding the wrong kind of value'],
  ])('one that meets %s fails alone', async (_, preparation, error) => {
    const client = await (await stage.scene()).connect();
    await client.pipeline(preparation);

    const replies = await client.pipeline('INCR a', 'INCR bad', 'SET b 1', 'INCR a');

    expect(replies).toEqual([':1', error, '+OK', ':2']);
  });

  test.each([
    ['INCR n', '-ERR'],
    ['DECR n', `:${max - 1n}`],
  ])('an overflow between them fails only its own command, before %s', async (last, reply) => {
    const client = await (await stage.scene()).connect();
    await client.send('SET', 'n', String(max - 1n));

    const replies = await client.pipeline('INCR n', 'INCR a', 'INCR n', 'INCR b', last);

    expect(replies.map(codeOf)).toEqual([`:${max}`, ':1', '-ERR', ':1', reply]);
  });

  test('one without a right fails alone', async () => {
    const scene = await stage.scene();
    refuse(scene, (call) => writes(call, 'secret'), 'permission-denied', 'not-applied');

    const replies = await (await scene.connect()).pipeline('INCR a', 'INCR secret', 'INCR b', 'INCR a');

    expect(replies.map(codeOf)).toEqual([':1', '-NOPERM', ':1', ':2']);
  });

  test('a script sees them on a key that it has not declared', async () => {
    const client = await (await stage.scene()).connect();
    const script = ['EVAL', "return redis.call('get', 'n')", 1, 'other'];

    expect(await client.pipeline('INCR n', script, 'INCR n')).toEqual([':1', '$1 1', ':2']);
  });

  test('those behind a command that must wait for the next commit wait too', async () => {
    const scene = await stage.scene();
    const client = await scene.connect();
    // Between the reads and the first commit, time passes so fast that the draft takes only some of the commands.
    const time = { nowMs: 0, stepMs: 0 };
    Object.defineProperty(scene, 'skippedMs', { get: () => (time.nowMs += time.stepMs) });
    scene.intercept = (call, proceed) => {
      time.stepMs = call.key === 'c' && !scene.calls.some(isCommit) ? commitSliceMs + 1 : 0;
      return proceed();
    };

    const replies = await client.pipeline('INCR n', ...appends('a', 'b', 'c'), 'INCR n');

    expect(replies).toEqual([':1', ':1', ':1', ':1', ':2']);
    expect(writes(scene.calls.find(isCommit)!, 'c')).toBe(false);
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

    const replies = waiting.pipeline('INCR a', 'APPEND slow 1', 'INCR b');
    await slow.reached;
    expect(await other.send('INCR', 'a')).toBe(':1');
    slow.release();

    expect(await replies).toEqual([':2', ':1', ':1']);
  });

  test('a slow commit that has lost a race is split, and not repeated', async () => {
    const scene = await stage.scene();
    scene.intercept = async (call, proceed) => {
      if (isCommit(call)) {
        scene.skippedMs += 600;
        await stage.kv().put('hot', 'old');
      }
      return proceed();
    };

    expect(await (await scene.connect()).pipeline(...appends('a', 'hot', 'b'))).toEqual([':1', ':4', ':1']);
    expect(scene.calls.filter(isCommit)).toHaveLength(1);
  });

  test('a commit that has lost twice holds its keys until it ends', async () => {
    const scene = await stage.scene();
    const release = jest.fn();
    scene.intercept = async (call, proceed) => {
      if (call.method === 'holdKeys') return { release };
      if (isCommit(call) && !methodsOf(scene).includes('holdKeys')) await stage.kv().increment('hot');
      if (isCommit(call)) expect(release).not.toHaveBeenCalled();
      return proceed();
    };

    expect(await (await scene.connect()).pipeline(...appends('a', 'hot', 'b'))).toEqual([':1', ':2', ':1']);
    expect(scene.calls.filter(isCommit)).toHaveLength(conflictsBeforeHold + 1);
    expect(scene.calls.find(({ method }) => method === 'holdKeys')!.keys).toEqual(['a', 'hot', 'b']);
    expect(release).toHaveBeenCalledTimes(1);
  });

  test('a command on a key that keeps changing runs alone at last, if the keys cannot be held', async () => {
    const scene = await stage.scene();
    const kv = stage.kv();
    scene.intercept = async (call, proceed) => {
      if (call.method === 'holdKeys') throw new KvError('timeout', 'no hold', { outcome: 'not-applied' });
      if (isCommit(call)) await kv.increment('hot');
      return proceed();
    };

    const replies = await (await scene.connect()).pipeline(...appends('a', 'hot', 'b'));

    expect(replies).toEqual([':1', ':3', ':1']);
    expect(await kv.get('hot')).toBe(`${waveConflictsMax}1`);
    expect(methodsOf(scene)).toContain('holdKeys');
    expect(scene.calls.filter(({ key }) => key === 'hot').at(-1)!.method).toBe('put');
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
