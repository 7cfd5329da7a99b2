import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { KvClient, type KvClientOptions } from '../src/index.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';
import { members, ringOf, routed } from './routed-client.js';

const endpoints = ['a:1', 'b:1', 'c:1'];
const down = new KvError('unavailable', 'connection dropped');

function clientOf(cluster: FakeCluster, options: KvClientOptions = {}): KvClient {
  return new KvClient(endpoints, options, cluster.ports);
}

/** Returns the endpoints that were sent this method, in order. */
function sentTo(cluster: FakeCluster, method: string): string[] {
  return cluster.calls.filter((call) => call.method === method).map(({ endpoint }) => endpoint);
}

/** A node answers this after a restart if its clock was far ahead before. */
const notReady = new KvError('unavailable', 'the clock is not ready', {
  outcome: 'not-applied',
  retryAfterMs: 3_600_000,
});

const ownDiskFull = new KvError('disk-full', 'no room here', { outcome: 'not-applied' });

describe('failover', () => {
  it('retries at another node at once if a node asks it to wait for an hour', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.settle(client.get('k'));
    const [first] = sentTo(cluster, 'get');
    cluster.node(first!).faults.put.push({ fail: notReady });
    const put = client.put('k', 'v');
    await cluster.timers.advanceAsync(1_000);
    expect(sentTo(cluster, 'put')).toHaveLength(2);
    await cluster.settle(put);
    await client.close();
  });

  it.each([
    [1, 1],
    [2, 2],
  ])('after %i failures for a silent owner, has sent an increment to %i nodes', async (times, nodes) => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    const facts = { outcome: 'not-applied', reason: 'owner-silent' } as const;
    const fail = new KvError('unavailable', 'the owner of the key did not answer', facts);
    cluster.faults.increment.push(...Array.from({ length: times }, () => ({ fail })));
    await cluster.settle(client.increment('k'));
    expect(new Set(sentTo(cluster, 'increment')).size).toBe(nodes);
    await client.close();
  });

  it('does no I/O before the first operation', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.timers.advanceAsync(60_000);
    expect(cluster.calls).toEqual([]);
    expect(cluster.timers.pending).toBe(0);
    await client.close();
  });

  it('asks the endpoints for their status first, then stays with one', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    for (let i = 0; i < 5; i += 1) await cluster.settle(client.put('k', String(i)));
    expect(cluster.calls.map(({ method }) => method).join(' ')).toBe(
      `status status status${' ticket put'.repeat(5)}`,
    );
    expect(new Set(sentTo(cluster, 'put')).size).toBe(1);
  });

  it('shares the first health checks between operations that start together', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.settle(Promise.all(['a', 'b', 'c'].map((key) => client.get(key))));
    expect(sentTo(cluster, 'status').sort()).toEqual(endpoints);
  });

  it('begins at different endpoints in different clients', async () => {
    const first = new Set<string>();
    for (let seed = 1; seed <= 20; seed += 1) {
      const cluster = createFakeCluster(seed);
      await cluster.settle(clientOf(cluster).get('k'));
      first.add(sentTo(cluster, 'get')[0]!);
    }
    expect(first).toEqual(new Set(endpoints));
  });

  it('reaches the one endpoint that is up, sending nothing to the others', async () => {
    for (const survivor of endpoints) {
      const cluster = createFakeCluster();
      for (const endpoint of endpoints) cluster.node(endpoint).up = endpoint === survivor;
      const client = clientOf(cluster);
      await cluster.settle(client.put('k', 'v'));
      await cluster.settle(client.put('k', 'v'));
      expect(sentTo(cluster, 'put')).toEqual([survivor, survivor]);
      expect(sentTo(cluster, 'status')).toEqual([survivor]);
    }
  });

  it('moves to the next endpoint when a call fails, and stays there', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.settle(client.get('k'));
    const [first] = sentTo(cluster, 'get');
    cluster.node(first!).faults.get.push({ fail: down });
    await cluster.settle(client.get('k'));
    await cluster.settle(client.get('k'));
    const second = endpoints[(endpoints.indexOf(first!) + 1) % 3]!;
    expect(sentTo(cluster, 'get')).toEqual([first, first, second, second]);
  });

  it('moves once, not once per operation, when many fail together', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.settle(client.get('k'));
    const [first] = sentTo(cluster, 'get');
    const node = cluster.node(first!);
    for (let i = 0; i < 10; i += 1) node.faults.get.push({ fail: down });
    await cluster.settle(Promise.all(Array.from({ length: 10 }, () => client.get('k'))));
    const second = endpoints[(endpoints.indexOf(first!) + 1) % 3]!;
    expect(new Set(sentTo(cluster, 'get').slice(11))).toEqual(new Set([second]));
    expect(sentTo(cluster, 'status').slice(endpoints.length)).toEqual([]);
  });

  it('ignores the time of a node whose clock is not ready', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.settle(client.get('k'));
    const [first] = sentTo(cluster, 'get');
    const second = cluster.node(endpoints[(endpoints.indexOf(first!) + 1) % 3]!);
    second.serving = false;
    second.skewMs = 3_600_000;
    cluster.node(first!).faults.put.push({ fail: down });
    second.faults.put.push({ fail: notReady });
    await cluster.settle(client.put('k', 'v', { consistency: 'quorum' }));
    for (const { request } of cluster.calls.filter(({ method }) => method === 'put')) {
      const { stampNotAfter } = request as { stampNotAfter: number };
      expect(stampNotAfter).toBeLessThan(cluster.serverTime() + 60_000 * 4_096);
    }
    expect(sentTo(cluster, 'put').length).toBeGreaterThan(1);
    await client.close();
  });

  it('leaves a silent endpoint in time for another to answer', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster, { timeoutMs: 400 });
    await cluster.settle(client.get('k'));
    cluster.node(sentTo(cluster, 'get')[0]!).faults.get.push('hang');
    await cluster.settle(client.get('k'));
    for (const endpoint of endpoints) cluster.node(endpoint).faults.status.push('hang');
    const other = clientOf(cluster, { timeoutMs: 10_000 });
    await cluster.settle(other.get('k'));
    expect(new Set(sentTo(cluster, 'status'))).toEqual(new Set(endpoints));
  });

  it('rejects at the deadline with the failure of each endpoint', async () => {
    const cluster = createFakeCluster();
    for (const endpoint of endpoints) cluster.node(endpoint).up = false;
    const failure = await cluster.settle(
      clientOf(cluster)
        .put('k', 'v')
        .catch((error: unknown) => error),
    );
    expect(failure).toMatchObject({ name: 'KvError', code: 'unavailable', outcome: 'not-applied' });
    for (const endpoint of endpoints) expect((failure as Error).message).toContain(endpoint);
  });

  it('completes hundreds of puts after an outage, without asking the nodes more often meanwhile', async () => {
    const cluster = createFakeCluster();
    for (const endpoint of endpoints) {
      cluster.node(endpoint).faults.status.push(...Array.from({ length: 99 }, () => ({ fail: down })));
    }
    const client = clientOf(cluster);
    const puts = Array.from({ length: 300 }, (_, index) => client.put(`k${index}`, 'v'));
    await cluster.timers.advanceAsync(3_000);
    expect(sentTo(cluster, 'status').length).toBeLessThanOrEqual(3 * 61);
    expect(sentTo(cluster, 'put')).toHaveLength(0);
    for (const endpoint of endpoints) cluster.node(endpoint).faults.status.length = 0;
    await cluster.settle(Promise.all(puts));
  });

  it('finds a cluster that came back', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    for (const endpoint of endpoints) cluster.node(endpoint).up = false;
    await expect(cluster.settle(client.get('k'))).rejects.toMatchObject({ code: 'unavailable' });
    for (const endpoint of endpoints) cluster.node(endpoint).up = true;
    await expect(cluster.settle(client.get('k'))).resolves.toBeUndefined();
  });

  it('gives the node half of the remaining time, or all of it if no other node can be tried', async () => {
    const cluster = createFakeCluster();
    const client = clientOf(cluster);
    await cluster.settle(client.get('k'));
    await cluster.settle(client.get('k', { timeoutMs: 1_000 }));
    expect(cluster.calls.at(-1)!.options.timeoutMs).toBe(500);
    const single = new KvClient(['a:1'], {}, cluster.ports);
    await cluster.settle(single.get('k', { timeoutMs: 1_000 }));
    expect(cluster.calls.at(-1)!.options.timeoutMs).toBe(1_000);
  });
});

describe('ready', () => {
  it('waits until an endpoint serves', async () => {
    const cluster = createFakeCluster();
    for (const endpoint of endpoints) cluster.node(endpoint).up = false;
    const client = clientOf(cluster);
    let isReady = false;
    const ready = client.ready({ timeoutMs: 60_000 }).then(() => (isReady = true));
    await cluster.timers.advanceAsync(3_000);
    cluster.node('b:1').up = true;
    cluster.node('b:1').serving = false;
    await cluster.timers.advanceAsync(3_000);
    expect(isReady).toBe(false);
    cluster.node('b:1').serving = true;
    await cluster.settle(ready);
  });

  it('rejects at its deadline with the cause of the wait', async () => {
    const cluster = createFakeCluster();
    cluster.node('b:1').serving = false;
    cluster.node('a:1').up = cluster.node('c:1').up = false;
    await expect(cluster.settle(clientOf(cluster).ready({ timeoutMs: 500 }))).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringMatching('b:1 answers, but is not ready for requests yet'),
    });
  });
});

describe('retries', () => {
  it.each(['invalid-argument', 'memory-full', 'disk-full'] as const)(
    'are not made after %s, which any node would repeat',
    async (code) => {
      const cluster = createFakeCluster();
      const counted = { required: 2, received: 0 };
      for (const endpoint of endpoints) {
        const { faults } = cluster.node(endpoint);
        faults.get.push({ fail: new KvError(code, 'no', counted) });
        faults.put.push({ fail: new KvError(code, 'no', { outcome: 'not-applied', ...counted }) });
      }
      const client = clientOf(cluster);
      await expect(cluster.settle(client.get('k'))).rejects.toMatchObject({ code });
      await expect(cluster.settle(client.put('k', 'v'))).rejects.toMatchObject({
        code,
        outcome: 'not-applied',
      });
      expect(cluster.calls.slice(endpoints.length).map(({ method }) => method)).toEqual([
        'get',
        'ticket',
        'put',
      ]);
    },
  );

  it('continue until the deadline, with growing pauses', async () => {
    const cluster = createFakeCluster();
    cluster.faults.get.push(...Array.from({ length: 99 }, () => ({ fail: down })));
    const reading = clientOf(cluster)
      .get('k')
      .catch((error: unknown) => error);
    const attempts: number[] = [];
    for (let second = 0; second < 5; second += 1) {
      const before = sentTo(cluster, 'get').length;
      await cluster.timers.advanceAsync(1_000);
      attempts.push(sentTo(cluster, 'get').length - before);
    }
    expect(await reading).toMatchObject({ code: 'unavailable' });
    expect(attempts[0]).toBeGreaterThan(4);
    for (const later of attempts.slice(2, 4)) {
      expect(later).toBeGreaterThan(0);
      expect(later).toBeLessThanOrEqual(2);
    }
  });

  // Another node may not have this fault, or may run a newer release.
  it.each(['internal', 'unimplemented'] as const)(
    'stop after three attempts that fail with %s',
    async (code) => {
      const cluster = createFakeCluster();
      cluster.faults.get.push(...Array.from({ length: 9 }, () => ({ fail: new KvError(code, 'no') })));
      await expect(cluster.settle(clientOf(cluster).get('k'))).rejects.toMatchObject({ code });
      expect(sentTo(cluster, 'get')).toHaveLength(3);
    },
  );

  it.each(members.slice(0, 3))('find another node if %s has a full disk', async (full) => {
    const { cluster, client } = await routed({ coordinating: false });
    cluster.node(full).faults.put.push(...Array.from({ length: 999 }, () => ({ fail: ownDiskFull })));
    // Many writes of one key go to one node.
    const puts = Promise.all(Array.from({ length: 50 }, () => client.put('k', 'v')));
    // These reads find out that the node answers.
    for (let ms = 0; ms < 300; ms += 2) {
      void client.get('k');
      await cluster.timers.advanceAsync(2);
    }
    await cluster.settle(puts);
  });

  it.each([
    ['has a full disk', ownDiskFull],
    ['has a wrong clock', new KvError('clock-drift', 'my clock is wrong', { outcome: 'not-applied' })],
    ['is not ready to write', notReady],
    ['has a bug', new KvError('internal', 'no', { outcome: 'not-applied' })],
  ])('find another member if the only endpoint of a new client %s', async (_, fail) => {
    const cluster = createFakeCluster();
    cluster.describeResponse = ringOf(3);
    const { faults } = cluster.node('a:1');
    for (const method of ['ticket', 'put'] as const)
      faults[method].push(...Array.from({ length: 99 }, () => ({ fail })));
    const client = new KvClient('a:1', {}, cluster.ports);
    await cluster.settle(client.put('k', 'v'));
    expect(sentTo(cluster, 'put')).toEqual(['b:1']);
    for (let i = 0; i < 10; i += 1) await cluster.settle(client.put(`k${i}`, 'v'));
  });

  it('return to the only endpoint if the other members cannot be reached', async () => {
    const cluster = createFakeCluster();
    cluster.describeResponse = ringOf(3);
    for (const endpoint of ['b:1', 'c:1']) cluster.node(endpoint).up = false;
    cluster.node('a:1').faults.put.push({ fail: ownDiskFull });
    await cluster.settle(new KvClient('a:1', {}, cluster.ports).put('k', 'v'));
    expect(sentTo(cluster, 'put')).toEqual(['a:1', 'a:1']);
  });

  it('end with the permanent error, and not with an earlier transient one', async () => {
    const cluster = createFakeCluster();
    const lost = new KvError('unavailable', 'none of two replicas', { required: 2, received: 0 });
    cluster.faults.put.push({ fail: lost }, ...Array.from({ length: 9 }, () => ({ fail: ownDiskFull })));
    await expect(cluster.settle(clientOf(cluster).put('k', 'v'))).rejects.toMatchObject({
      code: 'disk-full',
      outcome: 'unknown',
    });
  });

  it('wait at least as long as an overloaded node asks for', async () => {
    const cluster = createFakeCluster();
    for (const endpoint of endpoints) {
      cluster.node(endpoint).faults.get.push({
        fail: new KvError('overloaded', 'full', { retryAfterMs: 700 }),
      });
    }
    const client = clientOf(cluster);
    const got = client.get('k').catch(() => undefined);
    await cluster.timers.advanceAsync(690);
    expect(sentTo(cluster, 'get')).toHaveLength(1);
    await cluster.timers.advanceAsync(20);
    expect(sentTo(cluster, 'get')).toHaveLength(2);
    await cluster.settle(got);
  });

  it('of a read keep the replica counts of an earlier error', async () => {
    const cluster = createFakeCluster();
    const told = new KvError('unavailable', 'one of two replicas', { required: 2, received: 1 });
    cluster.faults.get.push({ fail: told }, ...Array.from({ length: 99 }, () => ({ fail: down })));
    await expect(cluster.settle(clientOf(cluster).get('k'))).rejects.toMatchObject({
      code: 'unavailable',
      required: 2,
      received: 1,
      outcome: undefined,
    });
  });
});
