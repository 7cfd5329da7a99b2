import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect } from 'node:http2';

import { beforeAll, expect, it, jest } from '@jest/globals';
import { type KvClient, type KvError, valueBytesMax } from '@kv/client';

import type { LocalCluster } from '../src/start-nodes.js';
import { eventually } from './eventually.js';
import { range } from './in-flight.js';
import { createStage } from './stage.js';

jest.setTimeout(240_000);

type Entry = Readonly<Record<'key' | 'value', string>>;

const stage = createStage();
const keys = range(4).map((index) => `large/${index}`);
const valueOf = (key: string): string => key.padEnd(valueBytesMax, key.at(-1));
let cluster: LocalCluster;
let client: KvClient;

async function intactKeysIn(entries: AsyncIterable<Entry> | Iterable<Entry>): Promise<string[]> {
  const found = [];
  for await (const { key, value } of entries) if (value === valueOf(key)) found.push(key);
  return found.sort();
}

beforeAll(async () => {
  // With one partition, a repair asks for all large values in one message.
  cluster = await stage.cluster({ extraArguments: ['--partitions', '1'] });
  client = stage.client(cluster.endpoints);
});

it('the first values of 8 MiB are stored while a node is down, and repair brings them to it', async () => {
  const away = cluster.nodes[2]!;
  for (const each of stage.clientOfEach(cluster)) await each.increment('small');
  await away.kill();
  await Promise.all(keys.map((key) => client.put(key, valueOf(key))));
  away.start();
  await away.waitUntilServing();
  await eventually('it has all keys', async () => (await client.status(away.address)).keys > keys.length);
  const own = stage.client([away.address]);
  expect(await intactKeysIn(own.scan({ consistency: 'one' }))).toEqual(keys);
});

it('a transaction and an update replace one value of 8 MiB by another', async () => {
  const key = keys[0]!;
  await client.transaction((tx) => {
    tx.put(key, valueOf('other'));
    tx.put('small', '0');
  });
  await client.update(key, (value) => (value === valueOf('other') ? valueOf(key) : 'wrong'));
  expect((await client.get(key)) === valueOf(key)).toBe(true);
});

it('a node without copies serves many of them at once, in gets, scans, exports and watches', async () => {
  const newcomer = await stage.node('node4', '--join', cluster.endpoints[0]!);
  newcomer.start();
  await newcomer.waitUntilServing();
  const through = stage.client([newcomer.address]);
  const areIntact = keys.map(async (key) => (await through.get(key)) === valueOf(key));
  expect(await Promise.all(areIntact)).not.toContain(false);
  expect(await intactKeysIn(through.scan({ prefix: 'large/' }))).toEqual(keys);
  const exported = [];
  for await (const { entries } of through.export()) exported.push(...(await intactKeysIn(entries)));
  expect(exported).toEqual(keys);
  const mirror = await through.mirror({ prefix: 'large/' });
  expect(keys.filter((key) => mirror.get(key) === valueOf(key))).toEqual(keys);
  mirror.close();
  expect((await through.status(newcomer.address)).keys).toBe(0);
});

it('a large write is refused as overloaded while too many others arrive, and its neighbours apply once', async () => {
  const { address } = cluster.nodes[0]!;
  const uploader = connect(`http://${address}`);
  stage.atEnd(() => uploader.destroy());
  const headers = { ':method': 'POST', ':path': '/kv.v1.KV/Session', 'content-type': 'application/grpc' };
  const uploads = range(40).map(() => uploader.request(headers).resume());
  const beginningOf8MiB = Buffer.from([0, 0, 0x80, 0, 0, 1]);
  for (const upload of uploads) upload.write(beginningOf8MiB);
  await Promise.any(uploads.map((upload) => once(upload, 'trailers')));

  const own = stage.client([address]);
  const retried: KvError[] = [];
  const onRetry = (event: unknown): void => void retried.push((event as { error: KvError }).error);
  subscribe('kv:client:retry', onRetry);
  stage.atEnd(() => unsubscribe('kv:client:retry', onRetry));
  // These increments move the session to a frame socket. The later attempts begin on HTTP/2 again.
  for (let count = 0; count < 100; count += 1) await own.increment('neighbours');
  const writes = [
    own.increment('neighbours'),
    own.put('late', 'v'.repeat(3 * 2 ** 20)),
    own.increment('neighbours'),
  ];
  await eventually(
    'the put has been refused several times',
    () => retried.filter(({ code }) => code === 'overloaded').length > 4,
  );
  uploader.destroy();
  await Promise.all(writes);
  expect(retried.filter(({ outcome }) => outcome !== 'not-applied')).toEqual([]);
  expect(await own.get('neighbours')).toBe('102');
});
