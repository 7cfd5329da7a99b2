import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { ManualClock } from '@kv/testing';

import { routed } from './routed-client.js';
import { answerLost, refused, requestLost, twoClients } from './two-clients.js';

/** Node a is the first owner of every key. The clock is the fake cluster's. */
async function timedCluster() {
  const { cluster, client, asked } = await routed();
  const timed = async <T>(operation: Promise<T>) => {
    const beganAtMs = cluster.nowMs();
    const result = await cluster.settle(operation);
    return { result, tookMs: cluster.nowMs() - beganAtMs };
  };
  const freeze = (endpoint: string) => {
    for (const faults of Object.values(cluster.node(endpoint).faults))
      faults.push(...Array.from({ length: 50 }, () => 'hang' as const));
  };
  return { cluster, client, asked, timed, freeze };
}

describe('an unhealthy node (rule *Node health*)', () => {
  it('that froze while the client was idle gets no operation', async () => {
    const { cluster, client, asked, timed, freeze } = await timedCluster();
    freeze('a:1');
    await cluster.timers.advanceAsync(2_500);
    const { result, tookMs } = await timed(client.increment('n'));
    expect(result).toBe(1);
    expect(tookMs).toBeLessThan(50);
    expect(asked()).toEqual([{ method: 'increment', endpoint: 'b:1' }]);
  });

  it.each(['frozen', 'cut off'])(
    'that is %s has its increments retried elsewhere, and each counts once',
    async (how) => {
      const { cluster, client, timed, freeze } = await timedCluster();
      await cluster.settle(client.put('n', '10'));
      freeze('a:1');
      if (how === 'cut off') {
        cluster.node('a:1').faults.status.length = 0;
        cluster.node('a:1').sick = true;
      }
      const { result, tookMs } = await timed(Promise.all([1, 2, 3].map(() => client.increment('n'))));
      expect(result).toEqual([11, 12, 13]);
      expect(tookMs).toBeLessThan(1_500);
    },
  );

  it.each([
    { reporter: 'healthy', isSoon: true },
    { reporter: 'sick', isSoon: false },
  ])('is left sooner if a healthy node cannot reach its machine: %j', async ({ reporter, isSoon }) => {
    const { cluster, client, timed, freeze } = await timedCluster();
    freeze('a:1');
    cluster.node('b:1').unreachable = { ids: ['a:1'] };
    cluster.node('b:1').sick = reporter === 'sick';
    const { result, tookMs } = await timed(client.increment('n'));
    expect(result).toBe(1);
    expect(tookMs < 500).toBe(isSoon);
  });

  it('is looked for after a late answer: other nodes probe three times, or once if they are silent', async () => {
    const { cluster, client, asked, freeze } = await timedCluster();
    const from = cluster.calls.length;
    freeze('c:1');
    cluster.faults.increment.push({ slowMs: 3_000 });
    expect(await cluster.settle(client.increment('n'))).toBe(1);
    const callsAt = (node: string) => cluster.calls.slice(from).filter(({ endpoint }) => endpoint === node);
    const warning = { method: 'status', request: { probe: true } };
    expect(callsAt('b:1')).toMatchObject([warning, warning, warning]);
    expect(callsAt('c:1')).toMatchObject([warning]);
    expect(asked()).toEqual([{ method: 'increment', endpoint: 'a:1' }]);
  });

  it('is not diagnosed while the node answers the client, although a peer cannot reach it', async () => {
    const { cluster, client, asked } = await timedCluster();
    cluster.node('b:1').unreachable = { ids: ['a:1'] };
    cluster.faults.increment.push({ slowMs: 800 });
    expect(await cluster.settle(client.increment('n'))).toBe(1);
    expect(asked()).toEqual([{ method: 'increment', endpoint: 'a:1' }]);
  });

  it('that is frozen fails its attempts with the reason node-silent', async () => {
    const { cluster, client, timed, freeze } = await timedCluster();
    await cluster.settle(client.put('n', '10'));
    freeze('a:1');
    const reasons: unknown[] = [];
    const onRetry = (event: unknown) => reasons.push((event as { error: KvError }).error.reason);
    subscribe('kv:client:retry', onRetry);
    await timed(client.increment('n')).finally(() => unsubscribe('kv:client:retry', onRetry));
    expect(reasons).toEqual(['node-silent']);
  });

  it('is not diagnosed when all nodes are silent, so a slow increment still succeeds', async () => {
    const { cluster, client, freeze } = await timedCluster();
    for (const endpoint of ['a:1', 'b:1', 'c:1']) freeze(endpoint);
    cluster.faults.increment.push({ slowMs: 3_000 });
    expect(await cluster.settle(client.increment('n'))).toBe(1);
  });

  it("is not diagnosed because the client's own event loop was blocked during a check", async () => {
    const { cluster, client, asked } = await timedCluster();
    cluster.node('a:1').faults.status.push('hang');
    cluster.faults.increment.push({ slowMs: 1_500 });
    const count = client.increment('n');
    await cluster.timers.advanceAsync(200);
    (cluster.ports.clock as ManualClock).advance(800);
    expect(await cluster.settle(count)).toBe(1);
    expect(asked()).toEqual([{ method: 'increment', endpoint: 'a:1' }]);
  });

  it('does not hide with later refusals that it has stored an earlier attempt', async () => {
    const { cluster, client, settle } = twoClients();
    const stored = new KvError('unavailable', 'stored once', {
      outcome: 'unknown',
      required: 2,
      received: 1,
    });
    const cutOff = new KvError('unavailable', 'cut off', {
      outcome: 'not-applied',
      required: 2,
      received: 0,
    });
    cluster.faults.put.push({ fail: stored }, ...Array.from({ length: 50 }, () => ({ fail: cutOff })));
    await expect(settle(client.put('k', 'v'))).rejects.toMatchObject({ outcome: 'unknown', received: 1 });
  });

  it('is still used when no other node answers', async () => {
    const { cluster, client } = await timedCluster();
    cluster.node('a:1').sick = true;
    for (const endpoint of ['b:1', 'c:1']) {
      cluster.node(endpoint).up = false;
      cluster.node(endpoint).disconnect();
    }
    await cluster.timers.advanceAsync(2_500);
    expect(await cluster.settle(client.get('k', { consistency: 'one' }))).toBe('v');
  });

  it('is not looked for with checks while all nodes answer in time', async () => {
    const { cluster, client } = await timedCluster();
    const from = cluster.calls.length;
    for (let count = 0; count < 20; count += 1) {
      await cluster.settle(client.increment('n'));
      await cluster.timers.advanceAsync(500);
    }
    await cluster.timers.advanceAsync(60_000);
    expect(cluster.calls.slice(from).filter(({ method }) => method === 'status')).toEqual([]);
  });
});

describe('an atomic operation whose outcome is unknown (rule *Fences*)', () => {
  it('is fenced between its own bounds, and sent again above them', async () => {
    const { cluster, client, sent, settle } = twoClients();
    await settle(client.increment('n'));
    cluster.faults.increment.push(requestLost);
    cluster.faults.fence.push(requestLost);
    expect(await settle(client.increment('n'))).toBe(2);
    const [, lost, again] = sent('increment');
    const { key, stampAbove, stampNotAfter, operationId } = lost!;
    expect(sent('fence')).toEqual([1, 2].map(() => ({ key, stampAbove, stampNotAfter, operationId })));
    expect(again!['stampAbove']).toBe(stampNotAfter);
  });

  it('ends not-applied if it is refused after its fence', async () => {
    const { cluster, client, settle } = twoClients();
    const full = new KvError('memory-full', 'no room', { outcome: 'not-applied' });
    cluster.faults.putIf.push(requestLost, { fail: full });
    const put = client.put('k', 'v', { ifAbsent: true });
    await expect(settle(put)).rejects.toMatchObject({ code: 'memory-full', outcome: 'not-applied' });
  });

  it('is also fenced and repeated if it is a linearizable put of a contended key', async () => {
    const { cluster, client, sent, settle } = twoClients();
    cluster.isContended = true;
    cluster.faults.set.push(requestLost);
    await settle(client.put('k', 'v', { consistency: 'linearizable' }));
    expect([sent('set').length, sent('fence').length]).toEqual([2, 1]);
  });

  const olderNode = {
    fail: new KvError('invalid-argument', 'the operation asks for nothing this node knows'),
  };

  it.each([
    ['it took effect, and no node has its receipt', answerLost, []],
    ['the nodes know no fence', requestLost, [olderNode]],
    ['no fence gets through', requestLost, Array.from({ length: 50 }, () => refused)],
  ])('stays unknown, with its own error, if %s', async (_, fault, fenceFaults) => {
    const { cluster, client, sent, settle } = twoClients();
    cluster.faults.increment.push(fault);
    cluster.faults.fence.push(...fenceFaults);
    await expect(settle(client.increment('n'))).rejects.toMatchObject({
      message: expect.stringContaining('the connection was lost'),
      outcome: 'unknown',
    });
    expect(sent('increment')).toHaveLength(1);
  });
});
