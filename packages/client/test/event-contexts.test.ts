import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { afterEach, expect, it } from '@jest/globals';

import { callContext } from '../src/diagnostics.js';
import { routed } from './routed-client.js';
import { refused, twoClients } from './two-clients.js';

const request = new AsyncLocalStorage<string>();
let stop = (): unknown => undefined;

afterEach(() => void stop());

/** Collects the key of each event, and the request in whose context it runs. */
function listen(channel: string) {
  const events: { key: string | undefined; request: string | undefined }[] = [];
  const listener = (event: unknown) =>
    events.push({ key: (event as { key?: Buffer }).key?.toString(), request: request.getStore() });
  subscribe(`kv:client:${channel}`, listener);
  stop = () => unsubscribe(`kv:client:${channel}`, listener);
  return events;
}

it('operations that share a batch each publish their event in the context of their own call', async () => {
  const { client, settle } = twoClients();
  const events = listen('operation');
  const handle = (key: string) =>
    Promise.all([
      client.put(key, 'v'),
      client.update(key, () => 'w'),
      client.getMany(Array<string>(300).fill(key)),
    ]);
  await settle(Promise.all(['a', 'b', 'c'].map((key) => request.run(key, handle, key))));
  expect(events.length).toBeGreaterThan(900);
  expect(events.filter((event) => event.key !== event.request)).toEqual([]);
});

it('a retry is reported in the context of its call', async () => {
  const { cluster, client, settle } = twoClients();
  const events = listen('retry');
  cluster.faults.get.push(undefined, refused);
  await settle(Promise.all(['a', 'b'].map((key) => request.run(key, () => client.get(key)))));
  expect(events).toEqual([{ request: 'b' }]);
});

it('a hedge is reported in the context of its call', async () => {
  const { cluster, client } = await routed({ coordinating: false });
  for (let reads = 0; reads < 70; reads += 1) await cluster.settle(client.get('k'));
  const events = listen('hedge');
  cluster.faults.get.push('hang');
  await cluster.settle(request.run('a', () => client.get('a')));
  expect(events).toEqual([{ key: 'a', request: 'a' }]);
});

it('each page of a range publishes its event in the context of its own call', async () => {
  const { client, settle } = twoClients();
  const events = listen('operation');
  await settle(Promise.all(['a', 'b'].map((prefix) => request.run(prefix, () => client.clear({ prefix })))));
  expect(events).toEqual([
    { key: 'a', request: 'a' },
    { key: 'b', request: 'b' },
  ]);
});

it('a lock is taken and released in the context of its call, and renewed outside it', async () => {
  const { client, pass, settle } = twoClients();
  const events = listen('operation');
  await request.run('a', async () => {
    const lock = await settle(client.lock('job', { ttlMs: 3000 }));
    await pass(3000);
    await settle(lock.release());
  });
  const requests = events.map((event) => event.request);
  expect([requests.shift(), requests.pop()]).toEqual(['a', 'a']);
  expect(new Set(requests)).toEqual(new Set([undefined]));
});

it('a connection event is published outside the context of any call', async () => {
  const { client, settle } = twoClients();
  const events = listen('connection');
  await settle(request.run('a', () => client.get('a')));
  expect(new Set(events.map((event) => event.request))).toEqual(new Set([undefined]));
});

it('no context is captured without subscribers', () => {
  expect(callContext()).toBeUndefined();
});
