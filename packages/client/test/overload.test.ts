/** What a client does when it has more work than its node can take (protocol rule *Window*). */
import { describe, expect, it } from '@jest/globals';
import { isKvError, KvError } from '@kv/errors';
import { costOf } from '@kv/proto';
import type { ManualClock } from '@kv/testing';

import { KvClient } from '../src/index.js';
import { heldCostMax, manyUnderWayFirst, windowFirst } from '../src/limits/load.js';
import { NodeClock } from '../src/nodes/estimates/node-clock.js';
import { TimestampBounds } from '../src/nodes/estimates/timestamp-bounds.js';
import { HotKeys, slotOf } from '../src/nodes/routing/hot-keys.js';
import { createFakeCluster } from './fake-cluster.js';
import type { Fault } from './fake-node.js';

const firstIncrements = Math.ceil(windowFirst / costOf('update', 0));
const refusal = { fail: new KvError('overloaded', 'busy', { outcome: 'not-applied', retryAfterMs: 100 }) };

async function openClient() {
  const cluster = createFakeCluster();
  const client = new KvClient('a:1', {}, cluster.ports);
  await cluster.settle(client.ready());
  const sent = (method: string) => cluster.calls.filter((call) => call.method === method).length;
  const meet = (count: number, fault: Fault) =>
    cluster.faults.increment.push(...new Array<Fault>(count).fill(fault));
  /** Makes the node as slow for checks as for increments, so that no check overtakes them. */
  const slowDown = (slowMs: number) => {
    meet(2_000, { slowMs });
    cluster.faults.status.push(...new Array<Fault>(100).fill({ slowMs }));
  };
  const stall = (stallMs: number) => (cluster.ports.clock as ManualClock).advance(stallMs);
  /** Resolves to the errors. */
  const burst = async (count: number) => {
    const ends = await Promise.allSettled(
      Array.from({ length: count }, (_, key) => client.increment(`${key}`)),
    );
    return ends.flatMap((end) => (end.status === 'rejected' ? [end.reason as KvError] : []));
  };
  return { cluster, client, sent, meet, slowDown, stall, burst };
}

describe('a burst', () => {
  it('doubles its window with each round trip, however long that takes', async () => {
    const { cluster, sent, slowDown, burst } = await openClient();
    slowDown(500);
    const errors = burst(1_000);
    await cluster.timers.advanceAsync(400);
    expect(sent('increment')).toBe(firstIncrements);
    await cluster.timers.advanceAsync(1_000);
    expect(sent('increment')).toBe(7 * firstIncrements);
    expect(await cluster.settle(errors)).toEqual([]);
  });

  it('rejects as overloaded the operations that could not be answered in time, without sending them', async () => {
    const { cluster, sent, slowDown, burst } = await openClient();
    slowDown(900);
    const errors = await cluster.settle(burst(2_000));
    expect(errors).toHaveLength(2_000 - sent('increment'));
    expect(new Set(errors.map(({ code, outcome }) => `${code} ${outcome}`))).toEqual(
      new Set(['overloaded not-applied']),
    );
    expect(errors[0]!.message).toContain('the cluster is overloaded');
  });

  it('gives the reason cluster-overloaded to a write that times out after a refusal', async () => {
    const { cluster, meet, burst } = await openClient();
    meet(1, refusal);
    meet(100, 'hang');
    const errors = await cluster.settle(burst(1));
    expect(errors[0]).toMatchObject({ code: 'timeout', reason: 'cluster-overloaded' });
  });

  it('almost stops while the node refuses it, and does not treat that node as unhealthy', async () => {
    const { cluster, sent, meet, burst } = await openClient();
    const checks = sent('status');
    meet(5_000, refusal);
    expect(await cluster.settle(burst(500))).toHaveLength(500);
    expect(sent('increment')).toBeLessThan(3 * firstIncrements);
    expect(sent('status')).toBe(checks);
  });

  it('lets the node use the whole timeout for its first writes', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1', 'b:1'], {}, cluster.ports);
    await cluster.settle(client.ready());
    const put = (_: unknown, key: number) => client.put(`${key}`, 'v', { consistency: 'quorum' });
    await cluster.settle(Promise.all(Array.from({ length: 4 * windowFirst }, put)));
    expect(cluster.calls.find(({ method }) => method === 'put')!.options.timeoutMs).toBe(5_000);
  });

  it('sends no more to a node that has only just caught up with its checks', async () => {
    const { cluster, sent, meet, burst } = await openClient();
    meet(firstIncrements, { slowMs: 1_200 });
    cluster.faults.status.push({ slowMs: 700 });
    const errors = burst(200);
    await cluster.timers.advanceAsync(1_150);
    expect(sent('increment')).toBe(firstIncrements);
    expect(await cluster.settle(errors)).toEqual([]);
  });

  it.each([
    ['keeps its writes at a node that refuses work and is silent for 1.5 s', 1_500, 1],
    ['leaves a node that has refused work and then stays silent', 4_000, 2],
  ])('%s', async (_, silentMs, attempts) => {
    const cluster = createFakeCluster();
    const client = new KvClient(['a:1', 'b:1'], {}, cluster.ports);
    await cluster.settle(client.ready());
    cluster.faults.increment.push(refusal);
    await cluster.settle(client.increment('refused once'));
    const { endpoint } = cluster.calls.findLast(({ method }) => method === 'increment')!;
    cluster.node(endpoint).faults.status.push({ slowMs: silentMs });
    cluster.faults.put.push({ slowMs: 600 + silentMs });
    await cluster.settle(client.put('key', 'v', { consistency: 'quorum' }));
    expect(cluster.calls.filter(({ method }) => method === 'put')).toHaveLength(attempts);
  });

  it('holds up neither reads nor the extensions of a lock', async () => {
    const { cluster, client, sent, meet, burst } = await openClient();
    const lock = await cluster.settle(client.lock('lock', { ttlMs: 2_000 }));
    meet(5_000, refusal);
    const errors = burst(200);
    void client.get('k');
    await cluster.timers.advanceAsync(2_400);
    expect([client.needsDrain, sent('get'), lock.signal.aborted]).toEqual([true, 1, false]);
    // No update has succeeded for half of the timeout, so those that still wait are given up unsent.
    await cluster.timers.advanceAsync(600);
    expect([client.needsDrain, lock.signal.aborted]).toEqual([false, false]);
    await cluster.settle(errors);
  });

  it('sends no waiting operations to a node that has failed meanwhile', async () => {
    const { cluster, sent, meet, burst } = await openClient();
    meet(firstIncrements, { slowMs: 50 });
    const errors = burst(200);
    await cluster.timers.advanceAsync(10);
    cluster.node('a:1').disconnect();
    cluster.faults.status.push({ slowMs: 200 });
    await cluster.timers.advanceAsync(100);
    expect(sent('increment')).toBe(firstIncrements);
    expect(await cluster.settle(errors)).toEqual([]);
  });

  it('fails its waiting operations as not applied when the client is closed', async () => {
    const { cluster, client, sent, meet, burst } = await openClient();
    meet(200, 'hang');
    const errors = burst(200);
    await cluster.timers.advanceAsync(10);
    await client.close();
    expect((await errors).filter(({ outcome }) => outcome === 'unknown')).toHaveLength(firstIncrements);
    expect(sent('increment')).toBe(firstIncrements);
  });
});

it.each([
  ['succeeds if the event loop has stalled meanwhile', 1_000, 0],
  ['ends unknown otherwise', 0, firstIncrements],
])('a write of a burst that is answered just after its deadline %s', async (_, stallMs, unknown) => {
  const { cluster, meet, burst } = await openClient();
  meet(firstIncrements, { slowMs: 5_500 });
  const ended = burst(200);
  await cluster.timers.advanceAsync(100);
  (cluster.ports.clock as ManualClock).advance(stallMs);
  const errors = await cluster.settle(ended);
  expect(errors.filter(({ outcome }) => outcome === 'unknown')).toHaveLength(unknown);
});

it('a write does not wait for hours because its machine was suspended', async () => {
  const { cluster, meet, burst } = await openClient();
  meet(200, 'hang');
  let errors: KvError[] = [];
  void burst(200).then((all) => (errors = all));
  await cluster.timers.advanceAsync(100);
  (cluster.ports.clock as ManualClock).advance(3_600_000);
  await cluster.timers.advanceAsync(100);
  expect(errors).toHaveLength(200);
});

describe('a blocked event loop in the client', () => {
  it('drops no operation while there is time left', async () => {
    const { cluster, stall, burst } = await openClient();
    const ended = burst(200);
    stall(4_500);
    expect(await cluster.settle(ended)).toEqual([]);
  });

  it.each([
    ['lets puts keep their tickets if it recurs every two seconds', 2_100, 20],
    ['makes puts replace tickets that may have expired, but only once', 12_000, 40],
  ])('%s', async (_, stallMs, tickets) => {
    const { cluster, client, sent, stall } = await openClient();
    const compute = (chunks: number) => {
      stall(stallMs);
      if (chunks > 1) cluster.timers.nextTurn(() => compute(chunks - 1));
    };
    cluster.timers.nextTurn(() => compute(6));
    const puts = Array.from({ length: 20 }, (_, key) => client.put(`${key}`, 'v', { timeoutMs: 100_000 }));
    await cluster.settle(Promise.all(puts));
    expect([sent('ticket'), sent('put')]).toEqual([tickets, 20]);
  });

  it('is named in the timeout error, which does not blame the cluster', async () => {
    const { cluster, stall, burst } = await openClient();
    const ended = burst(200);
    stall(6_000);
    const errors = await cluster.settle(ended);
    expect(
      new Set(errors.map(({ code, outcome, message }) => `${code} ${outcome} ${message.split('; ')[1]}`)),
    ).toEqual(
      new Set(['timeout not-applied the event loop of this process was blocked for at least 5850 ms']),
    );
  });

  it('does not fail a get whose answer has not been read yet', async () => {
    const { cluster, client, stall } = await openClient();
    cluster.faults.get.push({ slowMs: 1_300 });
    const got = client.get('k', { timeoutMs: 1_000 });
    await cluster.timers.advanceAsync(1);
    stall(1_200);
    expect(await cluster.settle(got)).toBeUndefined();
  });
});

it('operations that are stuck at a responsive node hold up no others, and do not report overload', async () => {
  const { cluster, client, meet, burst } = await openClient();
  meet(1_000, 'hang');
  const stuck = burst(1_000);
  expect(await cluster.settle(client.increment('well', 1, { timeoutMs: 1_000 }))).toBe(1);
  expect((await cluster.settle(stuck)).filter(({ message }) => message.includes('overloaded'))).toEqual([]);
});

it('the window counts a get by the size of the last answers', async () => {
  const { cluster, client, sent } = await openClient();
  await cluster.settle(client.put('k', 'v'.repeat(1_000_000)));
  await cluster.settle(client.getMany(['k', 'k', 'k', 'k']));
  cluster.faults.get.push(...new Array<Fault>(20).fill({ slowMs: 50 }));
  const got = client.getMany(new Array<string>(20).fill('k'));
  await cluster.timers.advanceAsync(10);
  expect(sent('get')).toBe(4 + 2);
  await cluster.settle(got);
});

describe('back pressure', () => {
  it.each(['the waiting operations have been sent', 'the client is closed'])(
    'lasts until %s',
    async (end) => {
      const { cluster, client, slowDown, burst } = await openClient();
      slowDown(100);
      const ended = burst(100);
      await cluster.timers.advanceAsync(10);
      expect(client.needsDrain).toBe(true);
      const drained = client.drained();
      if (end === 'the client is closed') await client.close();
      await cluster.settle(drained);
      expect(client.needsDrain).toBe(false);
      await cluster.settle(ended);
    },
  );

  it.each([
    ['new', 0, 2 * manyUnderWayFirst],
    ['used', 400, windowFirst + heldCostMax],
  ])('keeps putMany of a %s client from taking entries that could only wait', async (_, earlier, most) => {
    const { cluster, client, burst } = await openClient();
    await cluster.settle(burst(earlier));
    cluster.faults.put.push(...new Array<Fault>(2_000).fill({ slowMs: 100 }));
    let drawn = 0;
    function* entries() {
      while (drawn < 2_000) yield [`k${(drawn += 1)}`, 'v'] as const;
    }
    const stored = client.putMany(entries());
    await cluster.timers.advanceAsync(50);
    expect(drawn).toBe(most);
    expect((await cluster.settle(stored)).filter(isKvError)).toEqual([]);
  });
});

it.each([
  ['it succeeds with the default timeout', undefined, 'applied'],
  ['it ends unknown with its own timeoutMs', 5_000, 'unknown'],
])('a commit under load is answered just after its deadline: %s', async (_, timeoutMs, end) => {
  const { cluster, client } = await openClient();
  cluster.faults.commit.push(refusal, { slowMs: 5_200 });
  const done = client.transaction((tx) => ['x', 'y'].forEach((key) => tx.put(key, 'v')), { timeoutMs });
  expect(
    await cluster.settle(
      done.then(
        () => 'applied',
        (error: unknown) => (error as KvError).outcome,
      ),
    ),
  ).toBe(end);
});

it('an operation that was refused several times is not held up by a slow one in a small window', async () => {
  const { cluster, client, meet } = await openClient();
  meet(3, refusal);
  meet(1, { slowMs: 4_500 });
  const refused = client.increment('refused');
  while (cluster.faults.increment.length > 1) await cluster.timers.advanceAsync(5);
  const slow = client.increment('slow').catch(() => undefined);
  expect(await cluster.settle(Promise.race([refused.then(() => 'refused'), slow]))).toBe('refused');
});

it('a burst of transactions reads few more keys than it can commit', async () => {
  const { cluster, client, sent } = await openClient();
  cluster.faults.commit.push(...new Array<Fault>(2_000).fill({ slowMs: 1_000 }));
  cluster.faults.status.push(...new Array<Fault>(100).fill({ slowMs: 900 }));
  const count = (key: string) => client.transaction(async (tx) => tx.put(key, `${await tx.has(key)}`));
  await cluster.settle(Promise.allSettled(Array.from({ length: 2_000 }, (_, key) => count(`${key}`))));
  expect(sent('commit')).toBeGreaterThan(2 * firstIncrements);
  expect(sent('get')).toBeLessThan(2 * sent('commit'));
});

it('a commit that was refused for load is sent again, and its function runs once', async () => {
  const { cluster, client, sent } = await openClient();
  cluster.faults.commit.push(refusal, refusal);
  let runs = 0;
  await cluster.settle(
    client.transaction((tx) => {
      runs += 1;
      for (const key of ['a', 'b']) tx.put(key, 'v');
    }),
  );
  expect([runs, sent('commit')]).toEqual([1, 3]);
});

it('an answer that was read late does not set the server time back', () => {
  const timestamps = new TimestampBounds();
  const clock = new NodeClock();
  timestamps.observe(clock, 2 ** 50, 0);
  const estimate = timestamps.serverTime(600);
  timestamps.observe(clock, 2 ** 50, 600, 0);
  expect(timestamps.serverTime(600)).toBe(estimate);
});

it('a burst on different keys does not count as hot', () => {
  const hotKeys = new HotKeys();
  const verdicts = new Set<boolean>();
  for (let key = 0; key < 65_000; key += 1) {
    verdicts.add(hotKeys.goesHome(slotOf(key), true));
    hotKeys.beginWrite(slotOf(key));
  }
  expect([...verdicts]).toEqual([false]);
});
