/**
 * An error about one of many keys names that key. The secured clusters of `apps/local-cluster` test this for
 * permissions.
 */
import { PassThrough, Readable } from 'node:stream';
import { text as readText } from 'node:stream/consumers';

import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { run, systemIo } from '@kv/cli';
import type { KvClient, KvError } from '@kv/client';
import { testCluster, type TestCluster } from '@kv/simulator';

let cluster: TestCluster;
let client: KvClient;
beforeEach(async () => {
  cluster = await testCluster({ time: 'ticking', quotas: { 'full:': 1_000 } });
  client = cluster.client();
  await client.put('full:old', 'x'.repeat(2_000), { consistency: 'all' });
});
afterEach(() => cluster.stop());

const put = (key: string, value = 'new') => ({ type: 'put', key, value }) as const;

const errorOf = (call: Promise<unknown>): Promise<KvError> =>
  call.then(
    () => Promise.reject(new Error('the call has succeeded')),
    (error: unknown) => error as KvError,
  );

it('an update that fails under a hold names no place', async () => {
  const rival = cluster.client();
  let runs = 0;
  const change = async (): Promise<string> => {
    if ((runs += 1) > 8) return 'x'.repeat(3_000);
    await rival.put('full:old', 'x'.repeat(2_000));
    return 'short';
  };
  const error = await errorOf(client.update('full:old', change));
  expect([runs, error.code, error.key, error.place]).toEqual([9, 'memory-full', 'full:old', undefined]);
});

it.each([
  ['a full quota', 'memory-full', [put('a'), put('full:secret'), put('b')], 1],
  ['a full quota on its only key', 'memory-full', [put('full:secret')], 0],
  ['a long key', 'invalid-argument', [put('a'), put('secret'.repeat(200))], 1],
  ['a long value', 'invalid-argument', [put('a'), put('secret', 'x'.repeat(9 * 2 ** 20))], 1],
  ['a key that it writes twice', 'invalid-argument', [put('secret'), put('a'), put('secret')], 2],
])(
  'a commit that fails for %s names the key, and only its place in the message',
  async (_, code, writes, index) => {
    const error = await errorOf(
      client.commit({ checks: [{ key: 'c', ifAbsent: true as const }].slice(0, index), writes }),
    );
    const place = `writes[${index}]`;
    expect(error).toMatchObject({
      code,
      outcome: 'not-applied',
      operation: 'commit',
      key: writes[index]!.key,
      place,
    });
    expect(error.message.startsWith(`${place}: `)).toBe(true);
    expect(error.message).not.toContain('secret');
  },
);

it('a transaction over several namespaces names the key with the prefix of its own namespace', async () => {
  const transaction = client.namespace('tenant').transaction((tx) => {
    tx.put('a', 'new');
    client.namespace('full', 7).in(tx).put('b', 'new');
  });
  const error = await errorOf(transaction);
  expect([error.operation, error.prefix, error.key]).toEqual(['transaction', 'full:7:', 'b']);
});

it('a key outside all namespaces does not get the prefix of the transaction', async () => {
  const error = await errorOf(
    client.namespace('tenant').transaction((tx) => client.in(tx).put('full:b', 'new')),
  );
  expect([error.prefix, error.key]).toEqual(['', 'full:b']);
});

it('the error has the key as the caller gave it, before its encoding', async () => {
  const key = { id: 7 };
  const full = cluster.client({ keyEncoding: 'json' }).namespace('full');
  const error = await errorOf(full.commit({ writes: [{ type: 'put', key, value: 'new' }] }));
  expect(error.key).toBe(key);
});

it('a commit names the checked key whose owner is down', async () => {
  await using single = await testCluster({ nodes: 2, replicationFactor: 1, time: 'ticking' });
  const own = single.client({ timeoutMs: 3_000 });
  const keys = Array.from({ length: 16 }, (_, index) => `key${index}`);
  await own.ready();
  await single.nodes[1]!.stop();
  const { results = [] } = await errorOf(own.getMany(keys, { timeoutMs: 300 }));
  const [up, down] = [keys[results.indexOf(undefined)]!, keys[results.findIndex(Boolean)]!];
  const checks = [up, down].map((key) => ({ key, ifAbsent: true as const }));
  expect(await errorOf(own.commit({ checks, writes: [put(up)] }))).toMatchObject({
    key: down,
    place: 'checks[1]',
  });
});

it('a transaction that times out on conflicts names the contested key', async () => {
  const hot = client.namespace('hot');
  const transaction = client.namespace('tenant').transaction(
    async (tx) => {
      await tx.get('quiet');
      await hot.in(tx).get('counter');
      await hot.increment('counter');
      await cluster.advanceTime(300);
      tx.put('result', 'new');
    },
    { timeoutMs: 1_000 },
  );
  const error = await errorOf(transaction);
  expect([error.reason, error.prefix, error.key]).toEqual(['transaction-conflict', 'hot:', 'counter']);
  expect(error.message).not.toContain('counter');
});

it('a range gives a key that does not fit the encoding as bytes', async () => {
  await cluster.client({ keyEncoding: 'binary' }).namespace('raw').put(Uint8Array.of(0xff), 'x');
  const error = await errorOf(client.namespace('raw').keys()[Symbol.asyncIterator]().next());
  expect([error.prefix, error.key]).toEqual(['raw:', Buffer.of(0xff)]);
});

it.each([
  [['commit'], /^kv: memory-full: writes\[1\]: .*; the key is full:b\n$/],
  [['commit', '--json'], /"message":"writes\[1\]: .*"key":"full:b"/],
])('kv %j prints the key that has failed', async (argv, line) => {
  const stderr = new PassThrough();
  await run(argv, {
    ...systemIo(new AbortController().signal),
    env: {},
    stderr,
    stdin: () => Readable.from([Buffer.from(JSON.stringify({ writes: [put('a'), put('full:b')] }))]),
    connect: (_, options) => cluster.client(options),
  });
  expect(await readText(stderr.end())).toMatch(line);
});
