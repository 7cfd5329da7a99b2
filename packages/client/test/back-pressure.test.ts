/** The loop that the README recommends, for the calls that may wait before they have an operation. */
import { describe, expect, it } from '@jest/globals';

import type { KvClient } from '../src/index.js';
import { twoClients } from './two-clients.js';

/** This is more than the windows let through in these tests, so only calls that wait can reach it. */
const operationsMax = 1_000;

function open() {
  const scene = twoClients({ operationsMax });
  const { client, cluster } = scene;
  const sleep = (ms: number) => new Promise<void>((resolve) => void cluster.timers.after(ms, resolve));
  /** Starts the calls as the README says, and resolves to their errors once all have been started and have ended. */
  const loop = async (count: number, start: (key: string) => Promise<unknown>, onStarted?: () => unknown) => {
    const errors: unknown[] = [];
    const calls = [];
    for (let index = 0; index < count; index += 1) {
      if (client.needsDrain) await client.drained();
      calls.push(start(`key${index}`).catch((error: unknown) => errors.push(error)));
    }
    await onStarted?.();
    await Promise.all(calls);
    return errors;
  };
  return { ...scene, sleep, loop };
}

type Start = (client: KvClient, key: string, sleep: (ms: number) => Promise<void>) => Promise<unknown>;

async function* later(key: string) {
  yield await Promise.resolve(key);
}

describe('a loop that respects needsDrain', () => {
  it.each<[string, Start]>([
    ['updates', (client, key) => client.update(key, () => 'x')],
    ['updates of one key', (client) => client.update('one', () => 'x')],
    ['slow updates of one key', (client, _, sleep) => client.update('one', () => sleep(5).then(() => 'x'))],
    ['locks', (client, key) => client.lock(key).then((lock) => lock.release())],
    ['locks of one name', (client) => client.lock('one').then((lock) => lock.release())],
    ['transactions that only write', (client, key) => client.transaction((tx) => tx.put(key, 'x'))],
    [
      'slow transactions that only write',
      (client, key, sleep) => client.transaction((tx) => sleep(200).then(() => tx.put(key, 'x'))),
    ],
    ['commits', (client, key) => client.commit({ writes: [{ type: 'put', key, value: 'x' }] })],
    ['clears', (client, prefix) => client.clear({ prefix })],
    [
      'calls of getMany with an async iterable',
      async (client, key) => expect(await client.getMany(later(key))).toEqual([undefined]),
    ],
  ])('starts more %s than the client could hold, and none fails', async (_, start) => {
    const { client, settle, sleep, loop } = open();
    await settle(client.ready());
    const errors = await settle(loop(operationsMax + 100, (key) => start(client, key, sleep)));
    expect(errors.slice(0, 1)).toEqual([]);
    expect(client.needsDrain).toBe(false);
  });

  it.each<[string, (client: KvClient, inside: () => Promise<string>) => Promise<unknown>]>([
    ['an update of one key', (client, inside) => client.update('one', inside)],
    ['a transaction', (client, inside) => client.transaction(inside)],
    ['a lock', (client, inside) => client.lock('one').then((lock) => inside().then(() => lock.release()))],
  ])('does not deadlock if %s awaits drained() itself', async (_, start) => {
    const { client, settle, sleep, loop } = open();
    const inside = async () => {
      await sleep(1);
      while (client.needsDrain) await client.drained();
      return 'x';
    };
    expect(await settle(loop(100, () => start(client, inside)))).toEqual([]);
  });

  it('does not deadlock while it holds the lock that its calls wait for', async () => {
    const { client, settle, loop } = open();
    const held = await settle(client.lock('one'));
    const start = () => client.lock('one').then((lock) => lock.release());
    expect(await settle(loop(100, start, () => held.release()))).toEqual([]);
  });
});

it.each(['throw', 'are aborted', 'are closed'])('calls that %s leave no back pressure', async (end) => {
  const { client } = open();
  const controller = new AbortController();
  let fail = (): void => undefined;
  const result = new Promise((_, reject) => (fail = () => reject(new Error('failed'))));
  const calls = Array.from({ length: 100 }, () =>
    client.transaction(() => result, { signal: controller.signal }),
  );
  expect(client.needsDrain).toBe(true);
  const drained = client.drained();
  if (end === 'throw') fail();
  else if (end === 'are aborted') controller.abort();
  else await client.close();
  await Promise.allSettled([drained, ...calls]);
  expect(client.needsDrain).toBe(false);
});
