import { inspect } from 'node:util';

import { expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';

import type { KvClient } from '../src/index.js';
import { twoClients } from './two-clients.js';

type Call = (client: KvClient<'utf8', 'json'>) => Promise<unknown>;

const key = 'cart:4711';

async function checkoutHandler(call: () => Promise<unknown>): Promise<KvError> {
  try {
    await call();
  } catch (error) {
    return error as KvError;
  }
  throw new Error('the call did not fail');
}

function expectNamed(error: KvError, operation: string, given: unknown): void {
  const fields = Object.fromEntries(Object.entries(error));
  expect(fields['operation']).toBe(operation);
  expect(error.key).toBe(given);
  expect(inspect(error)).not.toContain(key);
  expect(error.stack).toContain('checkoutHandler');
  expect(error.stack).not.toContain(key);
}

type Case = [operation: string, key: string | undefined, Call];

const reads: Case[] = [
  ['get', key, (client) => client.get(key)],
  ['getEntry', key, (client) => client.getEntry(key)],
  ['getMany', key, (client) => client.getMany([key])],
  ['update', key, (client) => client.update(key, () => 1)],
];

it.each<Case>([
  ...reads,
  ['has', key, (client) => client.has(key)],
  ['put', key, (client) => client.put(key, 1, { ifAbsent: true })],
  ['delete', key, (client) => client.delete(key)],
  ['touch', key, (client) => client.touch(key, { keepTtl: false })],
  ['increment', key, (client) => client.increment(key)],
  ['putMany', key, (client) => client.putMany([[key, 1]])],
  ['putMany', key, (client) => client.putMany([{ key, value: 1 }])],
  ['deleteMany', key, (client) => client.deleteMany([key])],
  ['lock', key, (client) => client.lock(key)],
  ['explain', key, (client) => client.explain(key)],
  ['commit', undefined, (client) => client.commit({ writes: [{ type: 'delete', key }] })],
  ['transaction', undefined, (client) => client.transaction((tx) => tx.delete(key))],
  ['clear', undefined, (client) => client.clear()],
  ['keys', undefined, (client) => client.keys()[Symbol.asyncIterator]().next()],
  ['scan', undefined, (client) => client.scan().next()],
  ['mirror', undefined, (client) => client.mirror({ key, timeoutMs: 100 })],
  ['ready', undefined, (client) => client.ready()],
])('in an outage, the error of %s names the call and its caller', async (operation, given, call) => {
  const { cluster, client, settle } = twoClients({ valueEncoding: 'json', timeoutMs: 200 });
  for (const endpoint of ['a:1', 'b:1']) cluster.node(endpoint).up = false;
  expectNamed(await settle(checkoutHandler(() => call(client))), operation, given);
});

it.each<Case>([...reads, ['tx.get', key, (client) => client.transaction((tx) => tx.get(key))]])(
  '%s names the key whose value is not JSON',
  async (operation, given, call) => {
    const { cluster, client, settle } = twoClients({ valueEncoding: 'json' });
    cluster.stored.set(key, Buffer.from('plain text'));
    expectNamed(await settle(checkoutHandler(() => call(client))), operation, given);
  },
);

it('the error for an invalid argument names the key as the caller gave it', async () => {
  const bytes = Buffer.from(key);
  expectNamed(await checkoutHandler(() => twoClients().client.put(bytes, 'v', { ttlMs: -1 })), 'put', bytes);
});

it('the error of a failed release names its lock', async () => {
  const { cluster, client, settle } = twoClients({ timeoutMs: 200 });
  const lock = await settle(client.lock(key));
  for (const endpoint of ['a:1', 'b:1']) cluster.node(endpoint).up = false;
  expectNamed(await settle(checkoutHandler(() => lock.release())), 'release', key);
});

it('calls that fail together each name their own key', async () => {
  const { client } = twoClients();
  const errors = ['a', 'b'].map((each) => checkoutHandler(() => client.get(each)));
  await client.close();
  expect(await Promise.all(errors)).toMatchObject([{ key: 'a' }, { key: 'b' }]);
});

it('an aborted call rejects with the reason of its signal, unchanged', async () => {
  const reason = new KvError('timeout', 'the lock was lost');
  const { stack } = reason;
  await expect(twoClients().client.get(key, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
  expect([reason.operation, reason.key, reason.stack]).toEqual([undefined, undefined, stack]);
});
