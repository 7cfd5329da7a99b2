/** Labels, `watchLock`, `requireIn`, and the keys of a lock beside other data, in a simulated cluster. */
import { describe, expect, it } from '@jest/globals';
import { isLockEntry, type LockState, type StandardSchema } from '@kv/client';

import { all, clientsOf, simulated, type World } from './simulated.js';

describe('watchLock', () => {
  it('follows the holders with their labels and tokens, also through a death and an outage', async () => {
    await simulated(async (world) => {
      const [first, second, observer] = await clientsOf(world, 3);
      const stop = new AbortController();
      let state: LockState | undefined;
      const follow = async (): Promise<void> => {
        for await (state of observer!.namespace('n').watchLock('leader', { signal: stop.signal }));
      };
      const ended = follow().catch((reason: unknown) => reason);
      const stateAfter = (ms: number) => world.sleep(ms).then(() => state);
      expect(await stateAfter(100)).toEqual({ holders: [], isStale: false });

      const { token } = await first!.lock('n:leader', { label: 'a/ä', ttlMs: 2_000 });
      const waiting = second!.lock('n:leader', { ttlMs: 60_000 });
      expect((await stateAfter(3_000))?.holders).toEqual([{ permit: 0, label: 'a/ä', token }]);
      await first!.close();
      const lock = await waiting;
      expect((await stateAfter(100))?.holders).toEqual([{ permit: 0, label: undefined, token: undefined }]);

      const heal = world.partition([observer!], ['a', 'b', 'c']);
      await lock.release();
      expect(await stateAfter(6_000)).toMatchObject({ holders: [{ permit: 0 }], isStale: true });
      heal();
      expect(await stateAfter(8_000)).toEqual({ holders: [], isStale: false });
      stop.abort('enough');
      expect(await ended).toBe('enough');
    });
  });

  it('fails with closed when its client closes', async () => {
    await simulated(async ({ client }) => {
      const observer = client();
      const states = observer.watchLock('leader');
      await states.next();
      await observer.close();
      await expect(states.next()).rejects.toMatchObject({
        code: 'closed',
        operation: 'watchLock',
        key: 'leader',
      });
    });
  });
});

describe('a transaction with requireIn', () => {
  it('commits while the lock is held, and not after its release', async () => {
    await simulated(async ({ client }) => {
      const own = client().namespace('n');
      const lock = await own.lock('job', { minHoldMs: 5_000 });
      const write = (text: string) =>
        own.transaction(async (tx) => {
          tx.put('report', text);
          await lock.requireIn(tx);
        });
      await write('held');
      await lock.release();
      await expect(write('released')).rejects.toMatchObject({ code: 'unavailable', outcome: 'not-applied' });
      expect(await own.get('report')).toBe('held');
    });
  });

  it('does not commit if the lock changes hands between the check and the commit, unknown to its holder', async () => {
    await simulated(async (world) => {
      const [holder, successor] = await clientsOf(world, 2);
      const lock = await holder!.lock('job');
      const late = holder!.transaction(async (tx) => {
        tx.put('report', 'late');
        await lock.requireIn(tx);
        await successor!.delete('job');
        await successor!.lock('job');
      });
      await expect(late).rejects.toThrow('no longer held');
      expect(lock.signal.aborted).toBe(false);
      expect(await holder!.get('report')).toBeUndefined();
    });
  });
});

describe('the keys of waiters, labels and permits', () => {
  const objects: StandardSchema<object> = {
    '~standard': {
      version: 1,
      validate: (value) => (value instanceof Object ? { value } : { issues: [{ message: 'no object' }] }),
    },
  };

  /** Stores three objects in a namespace, and between them a lock with two holders and a waiter. Its name is JSON too. */
  async function lockAmongData(world: World) {
    const [holder, waiter] = await clientsOf(world, 2);
    await holder!.namespace('n').putMany(['"a"', '"y"', '"z"'].map((key) => [key, '{}']));
    for (const label of ['one', 'two']) await holder!.lock('n:"job"', { permits: 2, label });
    waiter!.lock('n:"job"', { permits: 2 }).catch(() => undefined);
    await world.sleep(100);
    return holder!;
  }

  it('begin with the name, and are entries of a lock to isLockEntry', async () => {
    await simulated(async (world) => {
      await lockAmongData(world);
      const entries = await all(world.client({ valueEncoding: 'binary' }).scan({ prefix: 'n:"job"' }));
      expect(entries.map(isLockEntry)).toEqual([true, true, true, true, true]);
    });
  });

  it('fail no typed range, scan or mirror, and do not count towards a limit', async () => {
    await simulated(async (world) => {
      const typed = (await lockAmongData(world)).namespace('n').typed(objects);
      expect(await all(typed.values())).toEqual([{}, {}, {}]);
      for (const limit of [1, 2, 3]) {
        expect(await all(typed.entries({ limit }))).toHaveLength(limit);
        expect(await all(typed.scan({ limit }))).toHaveLength(limit);
      }
      expect([...(await typed.mirror()).values()]).toEqual([{}, {}, {}]);
    });
  });

  it('fail no range or clear of a client with JSON keys', async () => {
    await simulated(async (world) => {
      await lockAmongData(world);
      const json = world.client({ keyEncoding: 'json' }).namespace('n');
      expect(await all(json.keys())).toEqual(['a', 'job', 'y', 'z']);
      expect(await json.clear()).toBe(8);
    });
  });
});
