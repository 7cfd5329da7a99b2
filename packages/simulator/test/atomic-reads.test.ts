import { describe, expect, it } from '@jest/globals';

import { simulateDrawn as simulate, type Surroundings } from '../src/simulate/simulate.js';
import { atomically } from './ring-writers.js';

async function run<Result>(
  scenario: (surroundings: Surroundings) => Promise<Result>,
  nodes = 3,
): Promise<Result> {
  return (await simulate({ seed: 1, nodes, scenario })).result;
}

const keysOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `key${index}`);

describe('an atomic read', () => {
  it.each([3, 5])('returns entries, or only their metadata, in the order of the keys on %i nodes', (nodes) =>
    run(async ({ client, sleep }) => {
      const kv = client();
      const keys = keysOf(12);
      await kv.putMany(
        keys.slice(0, 6).map((key) => [key, 'put'] as const),
        { ttlMs: 60_000 },
      );
      await kv.commit({ writes: keys.slice(6).map((key) => ({ type: 'put', key, value: 'committed' })) });
      await kv.delete('key1');
      await kv.put('key2', 'brief', { ttlMs: 10 });
      await sleep(1_000);
      keys.push('never', 'key0');
      const stored = await Promise.all(keys.map((key) => kv.getEntry(key)));
      const expected = stored.map((entry) => entry && { ...entry, valueBytes: entry.value.length });
      expect(expected.filter((entry) => entry === undefined)).toHaveLength(3);
      expect(await kv.getAtomic(keys)).toEqual(expected);
      const heads = expected.map((entry) => entry && { ...entry, value: undefined });
      expect(await kv.getAtomic(keys, { omitValues: true })).toEqual(heads);

      await kv.put('key7', 'new');
      const cached = await kv.getAtomic(keys, { omitValues: stored.map((entry) => entry?.version) });
      expect(cached.map((entry) => entry?.value)).toEqual(
        keys.map((key) => (key === 'key7' ? 'new' : undefined)),
      );
      expect(await kv.getAtomic([])).toEqual([]);
    }, nodes),
  );

  it('sees the earlier writes of its client, also if they are not awaited', () =>
    run(async ({ client }) => {
      const kv = client();
      const writes = [kv.put('a', '1'), kv.put('a', '2'), kv.increment('b')];
      expect(await atomically(kv)(['a', 'b', 'a'])).toEqual(['2', '1', '2']);
      await Promise.all(writes);
    }));

  it('leaves a frozen node as soon as a get does', () =>
    run(async ({ client, nodes, nowMs, sleep }) => {
      const kv = client();
      for (const node of [...nodes, ...nodes]) {
        await kv.getAtomic(['a', 'b']);
        node.pause(1_500);
        const beganAtMs = nowMs();
        await kv.getAtomic(['a', 'b']);
        expect(nowMs() - beganAtMs).toBeLessThan(200);
        await sleep(3_000);
      }
    }));

  it('names the argument that is wrong', () =>
    run(async ({ client }) => {
      const kv = client();
      await expect(kv.getAtomic('a' as never)).rejects.toThrow('another iterable is needed');
      await expect(kv.getAtomic(['a', ''])).rejects.toThrow('the key is empty');
      await expect(kv.getAtomic(['a'], { omitValues: [] })).rejects.toThrow('one item for each key');
      await expect(kv.getAtomic(['a'], { omitValues: [{} as never] })).rejects.toThrow(
        'a boolean, a version or undefined',
      );
      await expect(kv.getAtomic(['a'], { onPart: 1 as never })).rejects.toThrow(
        'onPart: a function is needed',
      );
      await expect(kv.getAtomic(['a'], { consistency: 'one' } as never)).rejects.toThrow('consistency');
      await expect(kv.holdKeys(keysOf(1_025))).rejects.toThrow('a hold has at most 1024 keys');
    }));
});

describe('a transaction that only reads', () => {
  it.each(['another', 'its own'])(
    'ends although its keys depend on a key that %s client keeps writing',
    (who) =>
      run(async ({ client, nowMs }) => {
        const kv = client();
        const writer = who === 'another' ? client() : kv;
        let longestMs = 0;
        let isDone = false;
        const writing = (async () => {
          for (let head = 0; !isDone; head += 1) {
            await writer.put(`item${head}`, String(head), { consistency: 'quorum' });
            const beganAtMs = nowMs();
            await writer.put('head', String(head), { consistency: 'quorum' });
            longestMs = Math.max(longestMs, nowMs() - beganAtMs);
          }
        })();
        for (let count = 0; count < 5; count += 1) {
          let attempts = 0;
          const [head, item] = await kv.transaction(async (tx) => {
            attempts += 1;
            const found = await tx.get('head');
            return [found, await tx.get(`item${found}`)];
          });
          expect(item).toBe(head);
          expect(attempts).toBeLessThanOrEqual(5);
        }
        isDone = true;
        await writing;
        expect(longestMs).toBeLessThan(150);
      }),
  );
});

describe('a hold', () => {
  it('delays the writes of its keys until it is released, but neither reads nor other keys', () =>
    run(async ({ client, sleep }) => {
      const [holder, other] = [client(), client()];
      await other.put('a', '0');
      const hold = await holder.holdKeys(['a', 'b', 'c', 'd']);
      const writes = [
        other.put('a', '1'),
        other.increment('b'),
        other.put('c', '1', { consistency: 'quorum' }),
        other.commit({ writes: ['free', 'd'].map((key) => ({ type: 'put', key, value: '1' })) }),
      ];
      await other.put('e', '1');
      await sleep(60);
      const read = () => atomically(holder)(['a', 'b', 'c', 'd', 'e']);
      expect(await read()).toEqual(['0', undefined, undefined, undefined, '1']);
      hold.release();
      await sleep(60);
      expect(await read()).toEqual(['1', '1', '1', '1', '1']);
      await Promise.all(writes);
    }));

  it('lets the commits of two holders pass', () =>
    run(async ({ client, nowMs }) => {
      const holders = [client(), client()];
      await Promise.all(holders.map((kv) => kv.put('a', '0')));
      await Promise.all(holders.map((kv) => kv.holdKeys(['a', 'b'])));
      const beganAtMs = nowMs();
      await Promise.all(
        holders.map((kv) =>
          kv.commit({ writes: ['a', 'b'].map((key) => ({ type: 'put', key, value: '1' })) }),
        ),
      );
      expect(nowMs() - beganAtMs).toBeLessThan(100);
    }));

  it.each(['client', 'node'])('delays a write for its bound at most if its %s dies', (dying) =>
    run(async ({ client, nodes, nowMs }) => {
      const holder = client({ routing: false }, ['a']);
      const writer = client({ routing: false }, ['b']);
      await writer.put('a', '0', { consistency: 'quorum' });
      await holder.holdKeys(['a']);
      const beganAtMs = nowMs();
      if (dying === 'client') await holder.close();
      else nodes[0]!.pause(5_000);
      await writer.put('a', '1', { consistency: 'quorum' });
      expect(nowMs() - beganAtMs).toBeGreaterThan(150);
      expect(nowMs() - beganAtMs).toBeLessThan(250);
    }),
  );
});
