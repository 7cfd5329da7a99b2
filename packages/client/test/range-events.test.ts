import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import { KvClient, type OperationEvent } from '../src/index.js';
import { twoClients } from './two-clients.js';

let events: OperationEvent[];
const record = (event: unknown): void => void events.push(event as OperationEvent);

beforeEach(() => {
  events = [];
  subscribe('kv:client:operation', record);
});

afterEach(() => void unsubscribe('kv:client:operation', record));

const prefix = 'user:';

/** The fake cluster returns these four keys in two pages. */
function withFourKeys() {
  const clients = twoClients();
  for (const id of [1, 2, 3, 4]) clients.cluster.stored.set(`${prefix}${id}`, Buffer.from('v'));
  clients.cluster.scanAnswers = () => [{ next: Buffer.from(`${prefix}3`) }, {}];
  return clients;
}

function pageEvent(name: string, error?: unknown) {
  const endpoint = expect.stringMatching(/^[ab]:1$/);
  return { name, key: Buffer.from(prefix), endpoint, durationMs: expect.any(Number), error };
}

async function drain(items: AsyncIterable<unknown>): Promise<unknown[]> {
  const all: unknown[] = [];
  for await (const item of items) all.push(item);
  return all;
}

it.each(['entries', 'keys', 'values', 'scan'] as const)(
  '%s publishes an event for each page',
  async (name) => {
    const { client, settle } = withFourKeys();
    await settle(drain(client[name]({ prefix })));
    expect(events).toEqual([pageEvent(name), pageEvent(name)]);
  },
);

it('clear publishes an event for each page, and one for each deleted key', async () => {
  const { client, settle } = withFourKeys();
  await settle(client.clear({ prefix }));
  expect(events.map(({ name }) => name)).toEqual(['clear', 'clear', 'delete', 'delete', 'delete', 'delete']);
});

it('the event of a range without bounds has an empty key', async () => {
  const { client, settle } = twoClients();
  await settle(drain(client.keys()));
  expect(events).toMatchObject([{ name: 'keys', key: Buffer.alloc(0) }]);
});

it.each([
  [{ gt: 'user:1' }, 'user:1'],
  [{ gt: 'user:1\0' }, 'user:1\0'],
  [{ gte: 'user:1' }, 'user:1'],
  [{ prefix, gt: 'user:1' }, 'user:1'],
  [{ prefix, gt: prefix }, prefix],
  [{ prefix, gt: 'a' }, prefix],
])('the event of the range %j has the key %j', async (range, key) => {
  const { client, settle } = twoClients();
  await settle(drain(client.keys(range)));
  expect(events.map((event) => event.key)).toEqual([Buffer.from(key)]);
});

it.each([
  ['entries', {}],
  ['values', {}],
  ['scan', {}],
  ['scan', { ordered: true }],
] as const)('%s with %j publishes the error of a value that cannot be decoded', async (name, options) => {
  const { cluster, client, settle } = withFourKeys();
  const version = { timestamp: cluster.serverTime(), node: 1 };
  cluster.scanAnswers = () => [
    { entries: [{ key: Buffer.from(prefix), value: Buffer.from('v'), version, expiresAtMs: 0 }] },
  ];
  const error = await settle(drain(client.typed()[name]({ prefix, ...options }))).catch(
    (why: unknown) => why,
  );
  expect(error).toMatchObject({ code: 'invalid-argument' });
  expect(events).toEqual([
    pageEvent(name),
    { ...pageEvent(name, error), endpoint: undefined, durationMs: 0 },
  ]);
});

it('keys publishes the error of a key that cannot be decoded, in the context of its call', async () => {
  const { cluster, settle } = withFourKeys();
  const client = new KvClient('a:1', { keyEncoding: 'json' }, cluster.ports);
  const request = new AsyncLocalStorage<string>();
  const contexts: unknown[] = [];
  const noteContext = (): void => void contexts.push(request.getStore());
  subscribe('kv:client:operation', noteContext);
  const error = await settle(request.run('mine', () => drain(client.keys()))).catch((why: unknown) => why);
  unsubscribe('kv:client:operation', noteContext);
  expect(error).toMatchObject({ code: 'invalid-argument' });
  expect(events.map((event) => event.error)).toEqual([undefined, error]);
  expect(contexts).toEqual(['mine', 'mine']);
});

it('the event of a failed page carries its error', async () => {
  const { cluster, client, settle } = withFourKeys();
  cluster.faults.range.push(undefined, { fail: new KvError('permission-denied', 'not for this user') });
  const denied = expect.objectContaining({ code: 'permission-denied' });
  await expect(settle(drain(client.entries({ prefix })))).rejects.toEqual(denied);
  expect(events).toEqual([pageEvent('entries'), pageEvent('entries', denied)]);
});

it.each([
  { leaves: false, pages: 4 },
  { leaves: true, pages: 2 },
])('a prefetched page has an event only while the loop goes on: %j', async ({ leaves, pages }) => {
  const { cluster, client, settle } = withFourKeys();
  cluster.rangeEntriesMax = 1;
  if (leaves) cluster.faults.range.push(undefined, undefined, 'hang');
  const read = async () => {
    for await (const key of client.keys({ prefix })) if (leaves && key === `${prefix}2`) break;
  };
  await settle(read());
  await settle(client.close());
  expect(events).toEqual(Array.from({ length: pages }, () => pageEvent('keys')));
});
