import { subscribe, unsubscribe } from 'node:diagnostics_channel';

import { expect, it } from '@jest/globals';
import type { KVServiceImplementation } from '@kv/proto';
import { ServerError, Status } from 'nice-grpc';

import { KvClient } from '../src/index.js';
import { cleanups, now, serve, tickingPorts } from './grpc-node.js';

const version = { timestamp: now, node: 1 };
const page = { momentMs: 7, entries: [{ key: Buffer.from('k'), value: Buffer.from('v'), version }] };
const unavailable = new ServerError(Status.UNAVAILABLE, 'the node is gone');

async function clientOf(pages?: KVServiceImplementation['export'], timeoutMs = 5_000) {
  const client = new KvClient(
    [(await serve(pages ? { export: pages } : {})).endpoint],
    { timeoutMs },
    tickingPorts,
  );
  cleanups.push(() => client.close());
  return client;
}

it("retries an export until a node accepts it, beyond the client's timeout", async () => {
  let calls = 0;
  const client = await clientOf(async function* () {
    if ((calls += 1) < 3) await Promise.reject(unavailable);
    yield* [{}, { ...page, isLast: true }];
  }, 1);
  const pages = [];
  for await (const each of client.export()) pages.push(each);
  expect(pages).toMatchObject([{ momentMs: 7, entries: [{ key: 'k', value: 'v' }] }]);
});

it('an export publishes an event for its start and for each page', async () => {
  const client = await clientOf(async function* () {
    yield* await Promise.resolve([{}, { ...page, isLast: true }]);
  });
  const events: unknown[] = [];
  const record = (event: unknown): void => void events.push(event);
  subscribe('kv:client:operation', record);
  cleanups.push(() => void unsubscribe('kv:client:operation', record));
  await client.export({ prefix: 'k' }).next();
  const event = { name: 'export', key: Buffer.from('k'), error: undefined };
  expect(events).toMatchObject([event, event]);
});

it('an export publishes the error of a value that cannot be decoded', async () => {
  const { endpoint } = await serve({
    async *export() {
      yield* await Promise.resolve([{}, { ...page, isLast: true }]);
    },
  });
  const client = new KvClient([endpoint], { valueEncoding: 'json' }, tickingPorts);
  const events: unknown[] = [];
  const record = (event: unknown): void => void events.push(event);
  subscribe('kv:client:operation', record);
  cleanups.push(
    () => client.close(),
    () => void unsubscribe('kv:client:operation', record),
  );
  const misfit = { code: 'invalid-argument' };
  await expect(client.export().next()).rejects.toMatchObject(misfit);
  expect(events.at(-1)).toMatchObject({ name: 'export', error: misfit });
});

it.each(['the node is gone', 'the export was cut short'])(
  'an export fails instead of resuming from another snapshot after "%s"',
  async (message) => {
    let calls = 0;
    const client = await clientOf(async function* () {
      calls += 1;
      yield* [{}, page];
      if (message === unavailable.details) await Promise.reject(unavailable);
    });
    const pages = client.export();
    await pages.next();
    await expect(pages.next()).rejects.toThrow(message);
    expect(calls).toBe(1);
  },
);

it.each(['leaves', 'aborts', 'closes the client'])(
  'an export cancels its call when the reader %s',
  async (end) => {
    let ended: Promise<unknown> | undefined;
    const client = await clientOf(async function* (_, { signal }) {
      ended = new Promise((resolve) => signal.addEventListener('abort', resolve));
      yield* [{}, page];
      await ended;
    });
    const reader = new AbortController();
    const pages = client.export({ signal: reader.signal });
    await pages.next();
    if (end === 'leaves') await pages.return();
    else {
      const next = pages.next();
      if (end === 'aborts') reader.abort();
      else void client.close();
      await expect(next).rejects.toBeDefined();
    }
    await expect(ended).resolves.toBeDefined();
  },
);
