import { Client, credentials } from '@grpc/grpc-js';
import { afterEach, beforeAll, expect, it } from '@jest/globals';
import { KvClient, type Timers } from '@kv/client';

import type { LocalCluster, LocalNode } from '../src/index.js';
import { eventually } from './eventually.js';
import { inFlight, range } from './in-flight.js';
import { metricOf } from './metrics.js';
import { reflectedWatch } from './reflected-watch.js';
import { runCommand } from './run-command.js';
import { createStage } from './stage.js';
import { eventsUntil, isSynced } from './watching.js';

const stage = createStage();
const mebibyte = 2 ** 20;
let cluster: LocalCluster;
/** This node serves every watch of this file. */
let node: LocalNode;
let client: KvClient;

beforeAll(async () => {
  cluster = await stage.cluster({ httpPort: 0, durability: 'os' });
  node = cluster.nodes[0]!;
  client = stage.client([node.address]);
});

afterEach(() => untilWatchesAre(0));

const metric = (name: string): Promise<number> => metricOf(cluster, node, name);
const untilWatchesAre = (count: number): Promise<void> =>
  eventually(`the node serves ${count} watches`, async () => (await metric('kv_watches')) === count);

it('a loop that is left, an aborted signal, a closed mirror and a closed client each free the watch of the node', async () => {
  for await (const event of client.watch({ prefix: 'freed/' })) {
    expect([event.type, await metric('kv_watches')]).toEqual(['synced', 1]);
    break;
  }
  await untilWatchesAre(0);

  const [abort, other] = [new AbortController(), stage.client([node.address])];
  await eventsUntil(client.watch({ key: 'freed/key', signal: abort.signal }), isSynced);
  const [mirror] = await Promise.all([client, other].map((each) => each.mirror({ prefix: 'freed/' })));
  expect(await metric('kv_watches')).toBe(3);
  abort.abort();
  await untilWatchesAre(2);
  mirror!.close();
  await untilWatchesAre(1);
  await other.close();
});

it('reads that overtake the third copy of a write are not reported as repairs', async () => {
  const events = client.watch({ prefix: 'fresh/' })[Symbol.asyncIterator]();
  await events.next();
  const writes = 300;
  for (const index of range(writes)) {
    await client.put(`fresh/${index}`, 'v');
    while ((await events.next()).value?.type !== 'put');
  }
  await events.return?.();
  const earlyCopies = await metric('kv_read_early_copies_total');
  expect(earlyCopies).toBeGreaterThan(0);
  // On a busy machine a few reads come later than the copy should have.
  expect(await metric('kv_read_write_backs_total')).toBeLessThan(earlyCopies / 2);
});

it('after unref() an open mirror lets its process end', async () => {
  await client.put('unref/key', 'read');
  const application = `
    import { KvClient } from '@kv/client';
    const mirror = await new KvClient('${node.address}').unref().mirror({ prefix: 'unref/' });
    console.log(mirror.get('unref/key'));
  `;
  const words = ['--input-type=module', '-e', application];
  expect(await runCommand(process.execPath, words, { cwd: import.meta.dirname })).toMatchObject({
    exitCode: 0,
    stdout: 'read\n',
  });
});

it('one client has more watches than a connection has streams, and its operations go on', async () => {
  const keys = range(600).map((index) => `many/${index}`);
  const watches = keys.map((key) => client.watch({ key }));
  await Promise.all(watches.map((watch) => eventsUntil(watch, isSynced)));
  expect(await metric('kv_watches')).toBe(keys.length);

  await client.putMany(keys.map((key) => [key, `of ${key}`]));
  // Unlike a put, these need a stream of their own.
  expect(await client.touch('many/0', { keepTtl: false })).toBe(true);
  expect(await client.status(node.address)).toMatchObject({ serving: true });
  const told = await Promise.all(watches.map((watch) => eventsUntil(watch, ({ type }) => type === 'put')));
  expect(told.map((events) => events.at(-1))).toMatchObject(keys.map((key) => ({ key, value: `of ${key}` })));
  await Promise.all(watches.map((watch) => watch.return()));
});

it('a reader that does not read costs the node bounded memory, holds up no writer, and later gets a correct copy', async () => {
  // Their values take 24 MiB, which is more than the client's backlog and the window of HTTP/2 hold.
  const keys = range(192).map((index) => `unread/${index}`);
  const valueOf = (round: number): string => String(round).padEnd(mebibyte / 8, '.');
  const watch = client.watch({ prefix: 'unread/' });
  await eventsUntil(watch, isSynced);
  const readsBefore = await metric('kv_watch_reads_total');

  // 96 MiB, written by the client whose watch is clogged.
  const rounds = 4;
  for (const round of range(rounds)) await inFlight(16, keys, (key) => client.put(key, valueOf(round)));
  expect(await metric('kv_watches')).toBe(1);
  expect(await metric('kv_connection_bytes')).toBeLessThan(16 * mebibyte);
  // The node has not even fetched the values that it could not send. A watch that keeps up takes two or three reads for each write.
  expect((await metric('kv_watch_reads_total')) - readsBefore).toBeLessThan(rounds * keys.length);

  const [deleted, kept] = [keys.slice(0, 8), keys.slice(8)];
  await client.deleteMany(deleted);
  const writtenAtMs = Date.now();
  const events = await eventsUntil(
    watch,
    (event) => event.type === 'synced' && event.atMs > writtenAtMs + 500,
  );
  await watch.return();
  const copy = new Map<string, number>();
  for (const event of events) {
    if (event.type === 'put') copy.set(event.key, parseInt(event.value!));
    if (event.type === 'gone') copy.delete(event.key);
  }
  expect(copy).toEqual(new Map(kept.map((key) => [key, rounds - 1])));
});

it('a waiter for a lock is woken by its watch, and not by a timer', async () => {
  const timers = forgetfulTimers();
  const waiter = new KvClient(node.address, { routing: false, timeoutMs: 20_000 }, { timers });
  stage.atEnd(() => waiter.close());
  const held = await client.lock('awaited', { ttlMs: 600_000 });
  const waiting = waiter.lock('awaited');
  await untilWatchesAre(1);
  timers.forgetPending();
  await held.release();
  const lock = await waiting;
  expect(lock.token).toBeGreaterThan(held.token);
  await lock.release();
});

it('a stock gRPC client finds Watch by reflection and follows it', async () => {
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  await client.put('stock/listed', 'before');
  const stock = new Client(node.address, credentials.createInsecure());
  stage.atEnd(() => stock.close());
  const call = await reflectedWatch(stock, { prefix: base64('stock/') });
  const messages: object[] = [];
  call.on('data', (message: object) => messages.push(message)).on('error', () => undefined);
  const untilTold = (field: string) =>
    eventually(`${field} is told`, () => messages.some((each) => field in each));

  await untilTold('synced_at_ms');
  expect(messages.slice(0, 3)).toMatchObject([
    {},
    { entries: [{ key: base64('stock/listed'), value: base64('before') }] },
    { synced_at_ms: expect.any(Number) },
  ]);
  await client.delete('stock/listed');
  await untilTold('gone');
  expect(messages).toContainEqual({ gone: [base64('stock/listed')] });
  call.cancel();
});

/** Real timers. Those that are pending at a chosen moment never fire. */
function forgetfulTimers(): Timers & { forgetPending(): void } {
  const made: NodeJS.Timeout[] = [];
  return {
    after(delayMs, callback) {
      const timer = setTimeout(callback, delayMs);
      made.push(timer);
      return () => clearTimeout(timer);
    },
    nextTurn: (callback) => void setImmediate(callback),
    forgetPending() {
      for (const timer of made) clearTimeout(timer);
    },
  };
}
