import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { DeleteRequest, PutRequest, TicketRequest } from '@kv/proto';
import * as fc from 'fast-check';

import { KvClient } from '../src/index.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';
import type { Fault } from './fake-node.js';

const endpoints = ['a:1', 'b:1', 'c:1'];
const linearizable = { consistency: 'linearizable' } as const;
const lost = { failAfter: new KvError('unavailable', 'connection dropped') };
const refused = { fail: new KvError('overloaded', 'full', { outcome: 'not-applied' }) };
const expired = { fail: new KvError('clock-drift', 'ticket expired', { outcome: 'unknown' }) };

function requests<R>(cluster: FakeCluster, method: string): R[] {
  return cluster.calls.filter((call) => call.method === method).map(({ request }) => request as R);
}

/** Every node's next calls of a method meet these faults, whichever node is asked. */
function plan(cluster: FakeCluster, method: 'put' | 'ticket', faults: readonly Fault[], later?: Fault): void {
  const shared = [...faults];
  for (const endpoint of endpoints) {
    Object.assign(cluster.node(endpoint).faults, {
      [method]: { shift: () => (shared.length > 0 ? shared.shift() : later) },
    });
  }
}

describe('a linearizable write (rule *Tickets*)', () => {
  it('gets a ticket first, and is stored with the ticket as its version', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient(endpoints, linearizable, cluster.ports);
    const { version } = await cluster.settle(client.put('k', 'v'));
    const [put] = requests<PutRequest>(cluster, 'put');
    expect(put!.ticket).toEqual(version);
    expect(put).toMatchObject({ stampAbove: 0, stampNotAfter: 0 });
    await cluster.settle(client.delete('k'));
    const [removal] = requests<DeleteRequest>(cluster, 'delete');
    expect(removal!.ticket!.timestamp).toBeGreaterThan(version.timestamp);
    expect(await cluster.settle(client.get('k'))).toBeUndefined();
    expect(requests(cluster, 'ticket')).toHaveLength(2);
  });

  it('is retried with the same request, at whichever node answers', async () => {
    const cluster = createFakeCluster();
    plan(cluster, 'put', [lost, 'hang']);
    const client = new KvClient(endpoints, linearizable, cluster.ports);
    await cluster.settle(client.put('k', 'v', { ttlMs: 1_000 }));
    const [first, ...others] = requests<PutRequest>(cluster, 'put');
    expect(others).toEqual([first, first]);
    expect(requests(cluster, 'ticket')).toHaveLength(1);
    const asked = cluster.calls.filter(({ method }) => method === 'put').map(({ endpoint }) => endpoint);
    expect(new Set(asked).size).toBe(3);
  });

  it('retries the request for a ticket, and fails as not applied if it gets none', async () => {
    const cluster = createFakeCluster();
    plan(cluster, 'ticket', [lost, 'hang']);
    const client = new KvClient(endpoints, linearizable, cluster.ports);
    await cluster.settle(client.put('k', 'v'));
    expect(requests(cluster, 'put')).toHaveLength(1);
    plan(cluster, 'ticket', [], lost);
    const failure = { code: 'unavailable', outcome: 'not-applied' };
    await expect(cluster.settle(client.put('k', 'w'))).rejects.toMatchObject(failure);
    plan(cluster, 'ticket', [], 'hang');
    const silence = { code: 'timeout', outcome: 'not-applied' };
    await expect(cluster.settle(client.put('k', 'w'))).rejects.toMatchObject(silence);
    expect(requests(cluster, 'put')).toHaveLength(1);
  });

  it('fails as unknown if its ticket has expired, and asks for no second ticket', async () => {
    const cluster = createFakeCluster();
    plan(cluster, 'put', [], expired);
    const client = new KvClient(endpoints, linearizable, cluster.ports);
    const writing = cluster.settle(client.put('k', 'v'));
    await expect(writing).rejects.toMatchObject({ code: 'clock-drift', outcome: 'unknown' });
    await expect(writing).rejects.toThrow(/ticket expired/);
    expect(requests(cluster, 'ticket')).toHaveLength(1);
  });

  it('fails as not applied if every attempt to store it was refused', async () => {
    const cluster = createFakeCluster();
    plan(cluster, 'put', [], refused);
    const client = new KvClient(endpoints, linearizable, cluster.ports);
    await expect(cluster.settle(client.put('k', 'v'))).rejects.toMatchObject({ outcome: 'not-applied' });
  });

  it('checks a node again whose connection has ended between the two rounds', async () => {
    const cluster = createFakeCluster();
    const client = new KvClient('a:1', {}, cluster.ports);
    await cluster.settle(client.ready());
    plan(cluster, 'ticket', [{ slowMs: 20 }]);
    const put = client.put('k', 'v');
    await cluster.timers.advanceAsync(10);
    const callsBefore = cluster.calls.length;
    cluster.node('a:1').disconnect();
    await cluster.settle(put);
    const methods = cluster.calls.slice(callsBefore).map(({ method }) => method);
    expect(methods.slice(0, methods.indexOf('put'))).toContain('status');
  });

  it.each([
    ['renews a ticket that nodes have refused for seconds', refused, 2],
    ['keeps an old ticket that a node may have stored', lost, 1],
  ])('%s', async (_, first, tickets) => {
    const cluster = createFakeCluster();
    const slow = { ...refused, afterMs: 2_600 };
    plan(cluster, 'put', [first, slow, slow]);
    const client = new KvClient(endpoints, { ...linearizable, timeoutMs: 20_000 }, cluster.ports);
    const { version } = await cluster.settle(client.put('k', 'v'));
    const sent = requests<PutRequest>(cluster, 'put').map(({ ticket }) => ticket!.timestamp);
    expect(new Set(sent).size).toBe(tickets);
    expect(version.timestamp).toBe(sent.at(-1));
  });

  it('orders the next write of its key after an abandoned one (rule *Bounds*), at every level', async () => {
    const cluster = createFakeCluster();
    plan(cluster, 'put', ['hang']);
    const client = new KvClient(['a:1'], { consistency: 'quorum' }, cluster.ports);
    const given = client.put('k', 'abandoned', { ...linearizable, timeoutMs: 300 });
    await expect(cluster.settle(given)).rejects.toMatchObject({ code: 'timeout', outcome: 'unknown' });
    const { timestamp } = requests<PutRequest>(cluster, 'put')[0]!.ticket!;
    await cluster.settle(client.put('k', 'next'));
    expect(requests<PutRequest>(cluster, 'put').at(-1)!.stampAbove).toBe(timestamp);
    plan(cluster, 'put', ['hang']);
    await expect(cluster.settle(client.put('k', 'x', { timeoutMs: 300 }))).rejects.toMatchObject({
      outcome: 'unknown',
    });
    const { stampNotAfter } = requests<PutRequest>(cluster, 'put').at(-1)!;
    await cluster.settle(client.put('k', 'last', linearizable));
    expect(requests<TicketRequest>(cluster, 'ticket').at(-1)!.stampAbove).toBe(stampNotAfter);
  });

  it('takes effect at most once however its attempts end, and never overwrites a later write', async () => {
    const fault = fc.constantFrom<Fault>(undefined, lost, refused, 'hang', expired);
    const faults = fc.array(fault, { maxLength: 4 });
    const write = fc.record({ put: faults, ticket: faults });
    await fc.assert(
      fc.property(fc.integer(), fc.array(write, { minLength: 1, maxLength: 5 }), async (seed, writes) => {
        const cluster = createFakeCluster(seed);
        const client = new KvClient(endpoints, linearizable, cluster.ports);
        const tickets = new Set<number>();
        for (const [index, planned] of writes.entries()) {
          plan(cluster, 'put', planned.put);
          plan(cluster, 'ticket', planned.ticket);
          const before = requests(cluster, 'put').length;
          const outcome = await cluster.settle(
            client.put('k', `v${index}`).then(
              () => 'ok',
              (error: unknown) => (error as KvError).outcome,
            ),
          );
          const [first, ...others] = requests<PutRequest>(cluster, 'put').slice(before);
          for (const other of others) expect(other).toEqual(first);
          if (first !== undefined) tickets.add(first.ticket!.timestamp);
          const value = cluster.stored.get('k');
          const shown = value === undefined ? undefined : Buffer.from(value).toString();
          if (outcome === 'ok') expect(shown).toBe(`v${index}`);
          if (outcome === 'not-applied') expect(shown).not.toBe(`v${index}`);
        }
        const stores = requests<PutRequest>(cluster, 'put').map(({ value }) => value.toString());
        expect(tickets.size).toBe(new Set(stores).size);
      }),
      { numRuns: 60 },
    );
  });
});
