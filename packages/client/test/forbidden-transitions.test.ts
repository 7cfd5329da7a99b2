import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { PutRequest } from '@kv/proto';

import { type ClientTransport, KvClient } from '../src/index.js';
import { lateOperationMs } from '../src/limits/health.js';
import { Operation } from '../src/operations/lifecycle/base-operation.js';
import { createFakeCluster } from './fake-cluster.js';

let defects: unknown[] = [];
const onDefect = (error: unknown): void => void defects.push(error);

beforeEach(() => {
  defects = [];
  subscribe('kv:client:defect', onDefect);
});
afterEach(() => void unsubscribe('kv:client:defect', onDefect));

/**
 * An operation is its own wire message, so a transport can collect the operations, and a test can call them
 * out of turn.
 */
async function connected() {
  const cluster = createFakeCluster();
  const sent: Pick<Operation, 'state' | 'released' | 'answered'>[] = [];
  const transport: ClientTransport = {
    connect(endpoint) {
      const connection = cluster.ports.transport!.connect(endpoint);
      const exchange: typeof connection.exchange = (operations, sink) => {
        for (const each of operations) if (each instanceof Operation) sent.push(each);
        return connection.exchange(operations, sink);
      };
      return { ...connection, exchange };
    },
  };
  const client = new KvClient(['a:1'], { operationsMax: 2 }, { ...cluster.ports, transport });
  await cluster.settle(client.put('k', 'v'));
  sent.length = 0;
  return { cluster, client, sent };
}

describe('a forbidden transition', () => {
  it('fails a get as internal, and leaves the other operations and the client working', async () => {
    const { cluster, client, sent } = await connected();
    cluster.faults.get.push('hang', { slowMs: 10 });
    const [broken, other] = [client.get('k'), client.get('k')];
    await cluster.timers.advanceAsync(0);
    sent[0]!.released(0);
    await expect(broken).rejects.toMatchObject({
      code: 'internal',
      outcome: undefined,
      message: expect.stringContaining('the transition release is not allowed in the state at-coordinator'),
    });
    expect(await cluster.settle(other)).toBe('v');
    expect(await cluster.settle(Promise.all([client.get('k'), client.get('k')]))).toEqual(['v', 'v']);
    expect(defects).toHaveLength(1);
    await cluster.timers.advanceAsync(lateOperationMs);
    expect(cluster.timers.pending).toBe(0);
  });

  it('cancels a put in flight, reports it as unknown, and orders the next write of the key after it', async () => {
    const { cluster, client, sent } = await connected();
    cluster.faults.put.push('hang');
    const broken = client.put('k', 'old');
    await cluster.timers.advanceAsync(0);
    const abandoned = cluster.calls.at(-1)!;
    sent[0]!.released(0);
    await expect(broken).rejects.toMatchObject({ code: 'internal', outcome: 'unknown' });
    expect(abandoned.options.signal.aborted).toBe(true);
    const { version } = await cluster.settle(client.put('k', 'new'));
    expect(version.timestamp).toBeGreaterThan((abandoned.request as PutRequest).ticket!.timestamp);
  });

  it('fails a put that pauses between attempts, and sends no further attempt', async () => {
    const { cluster, client, sent } = await connected();
    cluster.faults.put.push({ failAfter: new KvError('overloaded', 'busy', { retryAfterMs: 100 }) });
    const broken = client.put('k', 'new');
    await cluster.timers.advanceAsync(0);
    expect(sent[0]!.state).toBe('pausing');
    sent[0]!.answered({ id: 0 }, 0);
    await expect(broken).rejects.toMatchObject({ code: 'internal', outcome: 'unknown' });
    await cluster.timers.advanceAsync(1_000);
    // These are the two rounds of the first attempt.
    expect(sent).toHaveLength(2);
  });
});

it('an operation that a subscriber aborts between two transitions is not retried, and reports no defect', async () => {
  const { cluster, client, sent } = await connected();
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  cluster.faults.get.push({ fail: new KvError('unavailable', 'no quorum') });
  subscribe('kv:client:retry', abort);
  const read = cluster.settle(client.get('k', { signal: controller.signal }));
  await expect(read.finally(() => unsubscribe('kv:client:retry', abort))).rejects.toMatchObject({
    name: 'AbortError',
  });
  await cluster.timers.advanceAsync(1_000);
  expect(sent).toHaveLength(1);
  expect(defects).toEqual([]);
});
