import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { afterEach, beforeEach, expect, it } from '@jest/globals';

import { type ClientConnection, type ConnectionEvent, KvClient } from '../src/index.js';
import { createFakeCluster } from './fake-cluster.js';

const large = 'v'.repeat(2 ** 20 + 1);
let downs = 0;

function countDowns(event: unknown): void {
  if ((event as ConnectionEvent).state === 'down') downs += 1;
}

beforeEach(() => {
  downs = 0;
  subscribe('kv:client:connection', countDowns);
});
afterEach(() => void unsubscribe('kv:client:connection', countDowns));

/** Starts a client of two nodes, whose connections move bytes for `movesMs`. */
async function start(movesMs = 0) {
  const cluster = createFakeCluster();
  const stopsAtMs = cluster.nowMs() + movesMs;
  const listeners: (() => void)[] = [];
  const connect = (endpoint: string): ClientConnection => ({
    ...cluster.ports.transport!.connect(endpoint),
    onLargeAnswer: (listener) => void listeners.push(listener),
    get receivedBytes() {
      return Math.min(cluster.nowMs(), stopsAtMs);
    },
  });
  const client = new KvClient(['a:1', 'b:1'], {}, { ...cluster.ports, transport: { connect } });
  await cluster.settle(client.get('warm'));
  const node = cluster.node(cluster.calls.find(({ method }) => method === 'get')!.endpoint);
  const receiveLargeAnswer = (): void => {
    for (const listener of listeners) listener();
    cluster.timers.after(500, receiveLargeAnswer);
  };
  return { cluster, client, node, receiveLargeAnswer };
}

it.each([
  ['keeps a node that receives a large value slowly', large, Infinity, 0],
  ['leaves a node that has frozen before a large value is sent', large, 0, 1],
  ['leaves a node that freezes while it receives a large value', large, 500, 1],
  ['leaves a node that takes 3 s for a value of only 1 MiB', large.slice(1), Infinity, 1],
])('a client %s', async (_, value, movesMs, expectedDowns) => {
  const { cluster, client, node } = await start(movesMs);
  node.faults.put.push({ slowMs: 3_000 });
  node.faults.status.push({ slowMs: 3_000 });
  await cluster.settle(client.put('k', value));
  expect(downs).toBe(expectedDowns);
});

it('reads behind large answers wait, or end as overloaded, and their node stays in use', async () => {
  const { cluster, client, node, receiveLargeAnswer } = await start();
  node.faults.get.push({ slowMs: 4_000 }, 'hang', 'hang');
  node.faults.status.push('hang', 'hang');
  receiveLargeAnswer();
  const results = await cluster.settle(Promise.allSettled(['a', 'b', 'c'].map((key) => client.get(key))));
  const refused = { reason: { code: 'overloaded' } };
  expect(results).toMatchObject([{ status: 'fulfilled' }, refused, refused]);
  expect(downs).toBe(0);
});
