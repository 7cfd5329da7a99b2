import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { type ConnectionEvent, KvClient, type KvClientOptions } from '../src/index.js';
import { backoffMsFirst } from '../src/limits/retries.js';
import { createFakeCluster } from './fake-cluster.js';
import { members, ringOf, routed } from './routed-client.js';

const owners = members.slice(0, 3);

/** Returns a client that has said nothing for three seconds. The fake nodes record a check as `status`. */
async function idle(options: KvClientOptions = {}) {
  const { cluster, client } = await routed(options);
  await cluster.timers.advanceAsync(3_000);
  const run = async <T>(operation: () => Promise<T>) => {
    const [from, beganAtMs] = [cluster.calls.length, cluster.nowMs()];
    const result = await cluster.settle(operation());
    const calls = cluster.calls.slice(from);
    return { result, calls, methods: calls.map(({ method }) => method), tookMs: cluster.nowMs() - beganAtMs };
  };
  const freeze = (endpoint: string) => {
    for (const faults of Object.values(cluster.node(endpoint).faults))
      faults.push(...Array.from({ length: 50 }, () => 'hang' as const));
  };
  return { cluster, client, run, freeze };
}

describe('after an idle time (rule *Node health*)', () => {
  it('a get goes to two owners without a check', async () => {
    const { client, run } = await idle();
    expect(await run(() => client.get('k'))).toMatchObject({
      result: 'v',
      methods: ['replicaRead', 'replicaRead'],
    });
  });

  it('a get of a large value goes to two owners without a check', async () => {
    const { cluster, client, run } = await idle();
    const result = 'v'.repeat(20_000);
    cluster.stored.set('large', Buffer.from(result));
    expect(await run(() => client.get('large'))).toMatchObject({
      result,
      methods: ['replicaRead', 'replicaRead'],
    });
  });

  it('the first write after such a get waits for a check, and the second does not', async () => {
    const { client, run } = await idle();
    await run(() => client.get('k'));
    expect((await run(() => client.put('k', 'w'))).methods[0]).toBe('status');
    expect((await run(() => client.put('k', 'x'))).methods).not.toContain('status');
  });

  it('a get does not overtake a put that waits for its check', async () => {
    const { client, run } = await idle();
    const { result } = await run(() => Promise.all([client.put('k', 'w'), client.get('k')]));
    expect(result[1]).toBe('w');
  });

  it('a get that has waited for one check does not skip that of a second owner', async () => {
    const { client, run } = await idle();
    const { methods } = await run(() =>
      Promise.all([client.get('k', { consistency: 'one' }), client.get('k')]),
    );
    expect(methods.filter((method) => method !== 'status')).toEqual(['get', 'get']);
  });

  it.each<KvClientOptions>([{ consistency: 'one' }, { coordinating: false }, { timeoutMs: 99 }])(
    'a get with %j waits for a check',
    async (options) => {
      const { client, run } = await idle(options);
      const { methods } = await run(() => client.get('k'));
      expect([methods[0], methods.at(-1)]).toEqual(['status', 'get']);
    },
  );

  it.each(owners)('a get takes at most 100 ms if %s has frozen', async (frozen) => {
    const { client, run, freeze } = await idle();
    freeze(frozen);
    const { result, tookMs } = await run(() => client.get('k'));
    expect(result).toBe('v');
    expect(tookMs).toBeLessThanOrEqual(100);
  });

  it('a get is retried without a pause if two owners disagree and the first turns out to be sick', async () => {
    const { cluster, client, run } = await idle();
    for (const [index, owner] of owners.entries())
      cluster.node(owner).shows = () => ({ member: index + 1, identity: Buffer.from(owner) });
    cluster.faults.get.push({ fail: new KvError('unavailable', 'this node is cut off') });
    const { result, methods, tookMs } = await run(() => client.get('k'));
    expect([result, methods.filter((method) => method === 'get')]).toEqual(['v', ['get', 'get']]);
    expect(tookMs).toBeLessThan(backoffMsFirst / 2);
  });

  it.each(owners)('none of many gets is sent to the frozen node %s as its coordinator', async (frozen) => {
    const { client, run, freeze } = await idle();
    freeze(frozen);
    const { calls } = await run(() => client.getMany(Array.from({ length: 100 }, (_, index) => `k${index}`)));
    expect(calls.filter(({ method, endpoint }) => method === 'get' && endpoint === frozen)).toEqual([]);
  });

  it.each(owners)('a get finds %s by checks if the client reaches no other node', async (reached) => {
    const { client, run, freeze } = await idle();
    for (const owner of owners) if (owner !== reached) freeze(owner);
    const { result, tookMs } = await run(() => client.get('k'));
    expect(result).toBe('v');
    expect(tookMs).toBeLessThan(150);
  });
});

it.each([
  { endpoint: 'a:1', way: 'on its stream', isStreamUsed: true },
  { endpoint: 'proxy:1', way: 'by its status', isStreamUsed: false },
])('the node at $endpoint is checked $way', async ({ endpoint, isStreamUsed }) => {
  const cluster = createFakeCluster();
  cluster.describeResponse = ringOf(3);
  let streamedChecks = 0;
  const connect = (address: string) => {
    const connection = cluster.ports.transport!.connect(address);
    connection.check = (request, call) => {
      streamedChecks += 1;
      return connection.status(request, call);
    };
    return connection;
  };
  const client = new KvClient(endpoint, { routing: false }, { ...cluster.ports, transport: { connect } });
  cluster.faults.get.push({ slowMs: 200 });
  await cluster.settle(client.get('k'));
  expect(cluster.calls.filter(({ method }) => method === 'status').length).toBeGreaterThan(1);
  expect(streamedChecks > 0).toBe(isStreamUsed);
});

it('nodes that are all a little slow are not checked in a circle', async () => {
  const { cluster, client } = await routed();
  for (const owner of owners)
    cluster.node(owner).faults.status.push(...Array.from({ length: 100 }, () => ({ slowMs: 50 })));
  cluster.faults.replicaRead.push({ slowMs: 200 });
  const from = cluster.calls.length;
  await cluster.settle(client.get('k'));
  await cluster.timers.advanceAsync(2_000);
  expect(cluster.calls.slice(from).filter(({ method }) => method === 'status')).toHaveLength(3);
});

it.each([
  ['sick', 'the node is cut off from its peers, or its disk is slow or hangs'],
  ['frozen', 'the node has not answered for 1000 ms'],
  ['disconnected', 'the connection to the node has ended'],
])('the event that a %s node is down names the cause', async (how, message) => {
  const { cluster, client, run, freeze } = await idle();
  const events: ConnectionEvent[] = [];
  const onEvent = (event: unknown) => events.push(event as ConnectionEvent);
  subscribe('kv:client:connection', onEvent);
  if (how === 'sick') cluster.node('a:1').sick = true;
  else if (how === 'frozen') freeze('a:1');
  else cluster.node('a:1').disconnect();
  await run(() => client.increment('n'));
  await cluster.timers.advanceAsync(1_500);
  unsubscribe('kv:client:connection', onEvent);
  expect(events[0]).toMatchObject({
    endpoint: 'a:1',
    state: 'down',
    error: { code: 'unavailable', message },
  });
});
