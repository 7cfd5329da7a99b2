import { runInNewContext } from 'node:vm';

import { describe, expect, it, jest } from '@jest/globals';

import { testCluster } from '../src/index.js';

describe('a test cluster', () => {
  it('goes on without one of its nodes, and takes it back', async () => {
    const cluster = await testCluster({ nodes: 3, time: 'ticking' });
    const client = cluster.client();
    await client.put('k', 'before');
    cluster.nodes[0]!.kill();
    expect(await client.get('k')).toBe('before');
    await client.put('k', 'meanwhile');
    await cluster.nodes[0]!.start();
    await cluster.nodes[0]!.serving();
    cluster.cutOff('b');
    expect(await client.get('k')).toBe('meanwhile');
    cluster.heal('b');
    await cluster.stop();
  });

  it('closes its clients at the end of a block with await using', async () => {
    let client;
    {
      await using cluster = await testCluster({ time: 'ticking' });
      client = cluster.client();
      await client.put('k', 'v');
    }
    await expect(client.get('k')).rejects.toMatchObject({ code: 'closed' });
  });

  it('exports one moment', async () => {
    const cluster = await testCluster({ nodes: 3, time: 'ticking' });
    const client = cluster.client();
    for (const key of ['a', 'b']) await client.put(key, 'before');
    const values: string[] = [];
    for await (const { entries } of client.export()) {
      values.push(...entries.map(({ value }) => value));
      await client.put('b', 'after');
    }
    expect(values).toEqual(['before', 'before']);
    await cluster.stop();
  });

  it('evicts keys under its prefixes, and no others', async () => {
    const cluster = await testCluster({
      nodes: 1,
      memoryBytesMax: 2 ** 20,
      evictPrefixes: ['cache:'],
      time: 'ticking',
    });
    const client = cluster.client();
    await client.put('cache:small', 'v');
    for await (const { type } of client.watch({ prefix: 'cache:' })) {
      if (type === 'put') await client.put('large', 'v'.repeat(650_000));
      if (type === 'gone') break;
    }
    expect([await client.has('cache:small'), await client.has('large')]).toEqual([false, true]);
    await cluster.stop();
  });

  it('offers conditions, counters, touches and locks', async () => {
    const cluster = await testCluster({ nodes: 3, time: 'ticking' });
    const [first, second] = [cluster.client(), cluster.client()];
    const claims = await Promise.all(
      [first, second].map((client) => client.put('name', 'mine', { ifAbsent: true })),
    );
    expect(claims.filter(({ applied }) => applied)).toHaveLength(1);
    expect(await first.touch('name', { ttlMs: 60_000 })).toBe(true);
    expect(await second.update('name', (name) => `${name}!`)).toBe('mine!');
    const sums = await Promise.all([first, second, first].map((client) => client.increment('visits')));
    expect(sums.sort()).toEqual([1, 2, 3]);
    const lock = await first.lock('job');
    expect(await second.tryLock('job')).toBeUndefined();
    const waiting = second.lock('job');
    await lock.release();
    expect((await waiting).token).toBeGreaterThan(lock.token);
    await cluster.stop();
  });

  it('keeps a watch and a mirror current across the restart of each node', async () => {
    const cluster = await testCluster({ nodes: 3, time: 'ticking' });
    const [reader, writer] = [cluster.client(), cluster.client()];
    await writer.put('flags/old', 'on');
    const mirror = await reader.mirror({ prefix: 'flags/' });
    expect([...mirror]).toEqual([['flags/old', 'on']]);
    const watch = reader.watch({ key: 'flags/last' });
    const told: string[] = [];
    const readUntil = async (wanted: string): Promise<void> => {
      do {
        const event = (await watch.next()).value!;
        told.push(event.type === 'put' ? `put ${event.value}` : event.type);
      } while (told.at(-1) !== wanted);
    };
    await readUntil('synced');
    for (const node of cluster.nodes) {
      await node.stop();
      await writer.put('flags/last', node.id);
      await readUntil(`put ${node.id}`);
      await node.start();
      await node.serving();
    }
    expect(told).toContain('stale');
    const isLastLeft = new Promise<void>((resolve) => {
      mirror.onChange(() => mirror.size === 1 && mirror.get('flags/last') === 'c' && resolve());
    });
    await writer.delete('flags/old');
    await isLastLeft;
    await writer.delete('flags/last');
    await readUntil('gone');
    await cluster.stop();
    await expect(readUntil('never')).rejects.toMatchObject({ code: 'closed' });
  }, 120_000);

  it('fails as a cluster without a quorum does', async () => {
    const cluster = await testCluster({ nodes: 3, time: 'ticking' });
    const client = cluster.client({ timeoutMs: 500 });
    await cluster.nodes[0]!.stop();
    await cluster.nodes[1]!.stop();
    await expect(client.put('k', 'v')).rejects.toMatchObject({ name: 'KvError' });
    await cluster.stop();
  });

  it('on ticking time lets nothing time out or expire while the process is held up', async () => {
    const cluster = await testCluster({ latencyMs: 2, time: 'ticking' });
    const client = cluster.client({ timeoutMs: 900 });
    const put = client.put('k', 'v', { expiresAtMs: cluster.clock.nowMs() + 900 });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
    await put;
    expect(await client.get('k')).toBe('v');
    await new Promise<void>((resolve) => cluster.timers.after(1_000, resolve));
    expect(await client.get('k')).toBeUndefined();
    await cluster.stop();
  });

  it.each([1, 3])(
    'of %i nodes expires keys and locks when its time is moved on, and goes on working',
    async (nodes) => {
      const cluster = await testCluster({ nodes, time: 'ticking' });
      const client = cluster.client();
      await client.put('hour', 'v', { ttlMs: 3_600_000 });
      await client.put('day', 'v', { ttlMs: 86_400_000 });
      const lock = await client.lock('lock');
      const mirror = await client.mirror({ key: 'hour' });
      const gone = new Promise((resolve) => mirror.onChange(({ type }) => type === 'gone' && resolve(type)));
      const fired: number[] = [];
      for (const ms of [2_000_000, 1_000_000]) cluster.timers.after(ms, () => fired.push(ms));

      await cluster.advanceTime(3_601_000);
      expect([fired, lock.signal.aborted]).toEqual([[1_000_000, 2_000_000], true]);
      expect(await client.getMany(['hour', 'day', 'lock'])).toEqual([undefined, 'v', undefined]);
      expect(await client.increment('count')).toBe(1);
      await gone;
      for (const ms of [-1, NaN, 1e15])
        await expect(cluster.advanceTime(ms)).rejects.toThrow('advanceTime: expected');
      await cluster.stop();
    },
  );

  it('works with the globals of a DOM', async () => {
    class DomTarget {
      addEventListener = jest.fn();
      removeEventListener = jest.fn();
    }
    const real = { Uint8Array, EventTarget, AbortSignal };
    Object.assign(globalThis, {
      Uint8Array: runInNewContext('Uint8Array') as unknown,
      EventTarget: DomTarget,
      AbortSignal: DomTarget,
    });
    try {
      const cluster = await testCluster({ time: 'ticking' });
      const client = cluster.client();
      await client.put('k', 'v', { signal: new DomTarget() as unknown as AbortSignal });
      expect((await client.mirror({ key: 'k' })).get('k')).toBe('v');
      await cluster.stop();
    } finally {
      Object.assign(globalThis, real);
    }
  });

  it('refuses an unknown kind of time', async () => {
    await expect(testCluster({ time: 'fake' as never })).rejects.toThrow("expected 'real' or 'ticking'");
  });

  it('has 1 to 9 nodes', async () => {
    await expect(testCluster({ nodes: 10, time: 'ticking' })).rejects.toThrow(RangeError);
    const cluster = await testCluster({ nodes: 1, time: 'ticking' });
    await cluster.client().put('k', 'v');
    await cluster.stop();
  });
});
