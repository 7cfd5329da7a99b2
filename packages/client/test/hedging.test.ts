import { afterEach, describe, expect, it } from '@jest/globals';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { KvError } from '@kv/errors';
import { type DescribeResponse, MemberState } from '@kv/proto';

import { KvClient, type KvClientOptions } from '../src/index.js';
import { createFakeCluster, type FakeCluster } from './fake-cluster.js';

const members = ['a:1', 'b:1', 'c:1'];
/** All three members own every key. */
const ring: DescribeResponse = {
  epoch: 1,
  isChanging: false,
  isRecovery: false,
  clusterId: 'c',
  replicationFactor: 3,
  members: members.map((address, index) => ({
    ...{
      id: address,
      number: index + 1,
      address,
      zone: '',
      role: '',
      partitionsLeft: 0,
      isVoter: true,
      state: MemberState.UP,
    },
  })),
  partitions: [{ members: [1, 2, 3], leaving: [], joining: [] }],
  keyHash: { algorithm: 'xxh32', seed: 0, shift: 32 },
};

/** Returns a client that has made many reads of 4 milliseconds each. */
async function experienced(options: KvClientOptions = {}) {
  const cluster = createFakeCluster();
  cluster.describeResponse = ring;
  const client = new KvClient(['a:1'], { coordinating: false, ...options }, cluster.ports);
  for (let round = 0; round < 3; round += 1) await cluster.settle(client.get('warm'));
  for (let round = 0; round < 70; round += 1) {
    cluster.faults.get.push({ slowMs: 4 });
    await cluster.settle(client.get('k'));
  }
  const from = cluster.calls.length;
  return { cluster, client, asked: () => askedSince(cluster, from) };
}

function askedSince(cluster: FakeCluster, from: number): string[] {
  return cluster.calls
    .slice(from)
    .filter(({ method }) => method !== 'status')
    .map(({ endpoint }) => endpoint);
}

describe('a slow read', () => {
  it('is also sent to a second owner, whose answer is used, and the first request is cancelled', async () => {
    const { cluster, client, asked } = await experienced();
    cluster.stored.set('k', Buffer.from('v'));
    cluster.faults.get.push('hang');
    const read = client.get('k');
    await cluster.timers.advanceAsync(3);
    expect(asked()).toHaveLength(1);
    await cluster.timers.advanceAsync(10);
    expect(await read).toBe('v');
    expect(asked()).toHaveLength(2);
    expect(new Set(asked()).size).toBe(2);
    expect(cluster.calls.at(-2)!.options.signal.aborted).toBe(true);
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it('is hedged although two owners have answered all earlier reads directly', async () => {
    const { cluster, client, asked } = await experienced({ coordinating: true });
    expect(cluster.calls.at(-1)!.method).toBe('replicaRead');
    cluster.faults.get = ['hang'];
    const read = client.get('k', { consistency: 'one' });
    await cluster.timers.advanceAsync(20);
    expect(new Set(asked()).size).toBe(2);
    await read;
  });

  it('is not hedged after one of two owners was late, as with a large value and low bandwidth', async () => {
    const { cluster, client, asked } = await experienced({ coordinating: true });
    cluster.faults.replicaRead = ['hang'];
    cluster.faults.get = [{ slowMs: 100 }];
    await cluster.settle(client.get('k'));
    const [late, answering] = asked();
    expect(asked()).toEqual([late, answering, answering]);
  });

  it('uses the answer of the first node if the hedge hangs or fails', async () => {
    const { cluster, client, asked } = await experienced();
    cluster.faults.get.push({ slowMs: 20 }, 'hang');
    expect(await cluster.settle(client.get('k'))).toBeUndefined();
    cluster.faults.get.push({ slowMs: 20 }, { fail: new KvError('corrupt', 'the copy met damage') });
    expect(await cluster.settle(client.get('k'))).toBeUndefined();
    expect(asked()).toHaveLength(4);
    await client.close();
    expect(cluster.timers.pending).toBe(0);
  });

  it('is hedged no more than one time in twenty', async () => {
    const { cluster, client, asked } = await experienced();
    for (let round = 0; round < 60; round += 1) {
      cluster.faults.get.push({ slowMs: 40 });
      await cluster.settle(client.get('k'));
    }
    const copies = asked().length - 60;
    expect(copies).toBeGreaterThan(0);
    expect(copies).toBeLessThanOrEqual(130 / 20);
  });

  it('is not hedged with hedging: false', async () => {
    const { cluster, client, asked } = await experienced({ hedging: false });
    cluster.faults.get.push({ slowMs: 100 });
    await cluster.settle(client.get('k'));
    expect(asked()).toHaveLength(1);
  });

  it('goes to a second owner after half of a short timeout, if its usual latency is not known yet', async () => {
    const { cluster, client, asked } = await experienced({ hedging: false });
    cluster.faults.get.push('hang');
    await cluster.settle(client.get('k', { consistency: 'all', timeoutMs: 100 }));
    expect(new Set(asked()).size).toBe(2);
  });

  it('differs from a slow write, which is never hedged', async () => {
    const { cluster, client, asked } = await experienced();
    for (const round of ['ticket', 'put'] as const) cluster.faults[round].push({ slowMs: 40 });
    await cluster.settle(client.put('k', 'v'));
    expect(asked()).toHaveLength(2);
    expect(cluster.writesTogetherMax).toBe(1);
  });
});

describe('diagnostics', () => {
  const heard: [string, unknown][] = [];
  const names = ['operation', 'retry', 'hedge', 'connection'].map((name) => `kv:client:${name}`);
  const listener = (message: unknown, name: string | symbol): void =>
    void heard.push([String(name), message]);

  afterEach(() => {
    for (const name of names) unsubscribe(name, listener);
    heard.length = 0;
  });

  const messages = (name: string): unknown[] =>
    heard.filter(([channel]) => channel === `kv:client:${name}`).map(([, message]) => message);

  it('publish events for operations, retries, hedges and connections', async () => {
    const { cluster, client, asked } = await experienced();
    for (const name of names) subscribe(name, listener);
    cluster.faults.get.push('hang');
    await cluster.settle(client.get('k'));
    const [from, to] = asked();
    expect(messages('hedge')).toEqual([{ key: Buffer.from('k'), from, to }]);
    cluster.faults.put.push({ fail: new KvError('unavailable', 'lost') });
    await cluster.settle(client.put('k', 'v'));
    const failed = asked()[2];
    expect(messages('retry')).toMatchObject([
      { kind: 'write', endpoint: failed, error: { code: 'unavailable' } },
    ]);
    // The node that failed has to answer a status check before it is used again.
    await cluster.settle(client.get('k'));
    expect(messages('connection')).toMatchObject([
      { endpoint: failed, state: 'down' },
      { endpoint: failed, state: 'up' },
    ]);
    await client.close();
    await client.get('k').catch(() => undefined);
    expect(messages('operation')).toMatchObject([
      { name: 'get', key: Buffer.from('k'), endpoint: from, error: undefined },
      { name: 'put', endpoint: failed, error: undefined },
      { name: 'get', error: undefined },
    ]);
  });

  it('publish nothing without subscribers', async () => {
    const { cluster, client } = await experienced();
    await cluster.settle(client.get('k'));
    expect(heard).toEqual([]);
  });
});
