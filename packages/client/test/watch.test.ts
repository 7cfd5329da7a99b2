import { describe, expect, it } from '@jest/globals';
import { KvError } from '@kv/errors';
import type { Timestamp } from '@kv/hlc';
import type { ManualClock } from '@kv/testing';
import { backlogBytesMax } from '@kv/watch';

import type { Watch, WatchEvent } from '../src/index.js';
import { listingSilenceMsMax, markSilenceMsMax, watchQuietMsMax } from '../src/limits.js';
import { contactTimeoutMs } from '../src/limits/health.js';
import { watchingClient } from './fake-watches.js';
import { twoClients } from './two-clients.js';

/** Reads a watch in the background. */
function read<K, V>(watch: Watch<K, V>) {
  const events: WatchEvent<K, V>[] = [];
  const ended = (async () => {
    for await (const event of watch) events.push(event);
  })();
  ended.catch(() => undefined);
  const take = () =>
    events.splice(0).map((event) => ('key' in event ? `${event.type} ${String(event.key)}` : event.type));
  return { events, ended, take };
}

describe('a watch', () => {
  it('yields entries with their version and expiry, marks with their time, and removed keys', async () => {
    const { client, nextCall } = watchingClient({ valueEncoding: 'json' });
    const { events } = read(client.watch({ prefix: 'a/' }));
    const call = await nextCall();
    expect(call.request).toEqual({ prefix: Buffer.from('a/'), key: Buffer.alloc(0) });
    const entry = { key: Buffer.from('a/1'), value: Buffer.from('[1]'), version: { timestamp: 5, node: 1 } };
    await call.send({}, { entries: [{ ...entry, expiresAtMs: 99 }], syncedAtMs: 7 });
    await call.send({}, { gone: [entry.key] });
    expect(events).toEqual([
      { type: 'put', key: 'a/1', value: [1], version: entry.version, expiresAtMs: 99 },
      { type: 'synced', atMs: 7 },
      { type: 'gone', key: 'a/1' },
    ]);
  });

  it('yields stale once after a failure, resumes at another node, and yields only the differences', async () => {
    const { client, nextCall } = watchingClient();
    const { take } = read(client.watch({ prefix: '' }));
    const first = await nextCall();
    await first.send({ same: ['v', 1], changed: ['v', 1], deleted: ['v', 1] }, { syncedAtMs: 1 });
    take();
    await first.fail();
    const second = await nextCall();
    expect(second.endpoint).not.toBe(first.endpoint);
    await second.fail();
    await (await nextCall()).send({ same: ['v', 1], changed: ['w', 2] }, { syncedAtMs: 2 });
    expect(take()).toEqual(['stale', 'put changed', 'gone deleted', 'synced']);
  });

  it('resumes from saved versions', async () => {
    const { client, nextCall } = watchingClient();
    const version = { timestamp: 1 as Timestamp, node: 1 };
    const { take } = read(
      client.watch({
        prefix: '',
        known: new Map([
          ['same', version],
          ['deleted', version],
        ]),
      }),
    );
    await (await nextCall()).send({ same: ['v', 1], new: ['v', 2] }, { syncedAtMs: 1 });
    expect(take()).toEqual(['put new', 'gone deleted', 'synced']);
  });

  it('becomes stale when marks stop although changes arrive, and ignores the old call afterwards', async () => {
    const { client, nextCall, pass } = watchingClient();
    const { take } = read(client.watch({ prefix: '' }));
    const call = await nextCall();
    await call.mark();
    await pass(markSilenceMsMax - 1);
    await call.send({ a: ['v', 1] });
    expect(take()).toEqual(['synced', 'put a']);
    await pass(1);
    await call.send({ a: ['late', 2] });
    expect([take(), call.signal.aborted]).toEqual([['stale'], true]);
  });

  it('waits for a long listing as long as pages come', async () => {
    const { client, nextCall, pass } = watchingClient();
    const { take } = read(client.watch({ prefix: '' }));
    const call = await nextCall();
    for (const key of ['a', 'b'])
      await pass(listingSilenceMsMax - 1).then(() => call.send({ [key]: ['v', 1] }));
    expect(take()).toEqual(['put a', 'put b']);
    await pass(listingSilenceMsMax);
    expect(take()).toEqual(['stale']);
  });

  it('does not become stale because its reader pauses', async () => {
    const { client, nextCall, pass } = watchingClient();
    const watch = client.watch({ key: 'a' });
    const first = watch.next();
    const call = await nextCall();
    await call.mark();
    await first;
    await call.send({ a: [Buffer.alloc(backlogBytesMax), 1] });
    // The backlog is full, so the node cannot send its marks.
    await pass(10 * markSilenceMsMax);
    const { take } = read(watch);
    await pass(0);
    expect(take()).toEqual(['put a']);
  });

  it('pauses longer after each call that fails quickly, even if it was synced', async () => {
    const { client, nextCall, cluster } = watchingClient();
    read(client.watch({ prefix: '' }));
    const pausesMs: number[] = [];
    for (let call = await nextCall(); pausesMs.length < 7;) {
      await call.mark().then(() => call.fail());
      const failedAtMs = cluster.nowMs();
      call = await nextCall();
      pausesMs.push(cluster.nowMs() - failedAtMs);
    }
    expect(pausesMs.at(-1)).toBeGreaterThan(10 * pausesMs[0]!);
  });

  it('is stale if it begins in an outage, and is synced when the outage ends', async () => {
    const { client, cluster, nextCall, pass } = watchingClient();
    for (const endpoint of ['a:1', 'b:1']) cluster.node(endpoint).up = false;
    const { take } = read(client.watch({ prefix: '' }));
    await pass(60_000);
    cluster.node('b:1').up = true;
    await (await nextCall()).mark();
    expect(take()).toEqual(['stale', 'synced']);
  });

  it('yields an undecodable value as an error with its key, skips an undecodable key, and continues', async () => {
    const { client, nextCall } = watchingClient({ valueEncoding: 'json' });
    const { events } = read(client.watch({ prefix: '' }));
    await (await nextCall()).send({ bad: ['{', 1], '\xff': ['1', 1], good: ['2', 1] });
    expect(events).toMatchObject([
      { type: 'put', key: 'bad', value: undefined, error: { code: 'invalid-argument' } },
      { type: 'put', key: 'good', value: 2 },
    ]);
  });
});

describe('a watch at a quiet node', () => {
  async function synced(options = {}) {
    const stage = watchingClient();
    const { take } = read(stage.client.watch({ prefix: '', ...options }));
    const call = await stage.nextCall();
    await call.mark();
    take();
    return { ...stage, call, take, node: stage.cluster.node(call.endpoint) };
  }

  it('moves to another node once its own has not answered a check', async () => {
    const { call, node, take, pass, nextCall } = await synced();
    node.faults.status.push('hang');
    await pass(watchQuietMsMax + contactTimeoutMs);
    expect(take()).toEqual(['stale']);
    expect((await nextCall()).endpoint).not.toBe(call.endpoint);
  });

  it('stays if the answer to a check was not read because the event loop was blocked', async () => {
    const { cluster, node, take, pass } = await synced();
    node.faults.status.push('hang');
    await pass(watchQuietMsMax);
    (cluster.ports.clock as ManualClock).advance(2 * contactTimeoutMs);
    await pass(watchQuietMsMax);
    expect(take()).toEqual([]);
  });

  it('stays while the node answers, and shares one check a second with the other watches', async () => {
    const { client, cluster, call, take, pass, nextCall } = await synced();
    read(client.watch({ key: 'a' }));
    const other = await nextCall();
    const checks = () => cluster.calls.filter(({ method }) => method === 'status').length;
    await other.mark();
    const before = checks();
    for (let second = 0; second < 9; second += 1)
      await pass(1_000).then(() => Promise.all([call.mark(), other.mark()]));
    expect(checks() - before).toBe(9);
    await pass(markSilenceMsMax - 1);
    expect(take()).not.toContain('stale');
  });

  it('that is batched tells the node so, and becomes stale only when marks stop', async () => {
    const { call, node, take, pass } = await synced({ batched: true });
    node.faults.status.push('hang');
    await pass(markSilenceMsMax - 1);
    expect([call.request.batched, take()]).toEqual([true, []]);
    await pass(1);
    expect(take()).toEqual(['stale']);
  });
});

describe('a slow reader', () => {
  /** Its watch is synced, and it has taken the key `old`. */
  async function busy() {
    const stage = watchingClient();
    const watch = stage.client.watch({ prefix: '' });
    const first = Promise.all([watch.next(), watch.next()]);
    const call = await stage.nextCall();
    await call.send({ old: ['v', 1] }, { syncedAtMs: 1 });
    await first;
    const next = async () => (await stage.cluster.settle(watch.next())).value;
    return { ...stage, watch, call, next };
  }

  it('gets the last state of each key and the last mark, and no event for a key that came and went', async () => {
    const { watch, call, pass } = await busy();
    for (let state = 2; state <= 30; state += 1) {
      await call.send({ a: [String(state), state], [`brief${state}`]: ['v', state], old: ['w', state] });
      await call.send({}, { gone: [Buffer.from(`brief${state}`), Buffer.from('old')], syncedAtMs: state });
    }
    const { events } = read(watch);
    await pass(0);
    expect(events).toMatchObject([
      { type: 'put', key: 'a', value: '30' },
      { type: 'gone', key: 'old' },
      { type: 'synced', atMs: 30 },
    ]);
  });

  it('gets the current state of each key, and a mark although keys keep changing', async () => {
    const { call, next } = await busy();
    const told = [];
    for (let state = 2; state <= 4; state += 1) {
      await call.send({ a: [String(state), state], b: [String(state), state] }, { syncedAtMs: state });
      told.push(await next());
    }
    expect(told).toMatchObject([{ key: 'a', value: '2' }, { key: 'b', value: '3' }, { atMs: 2 }]);
  });

  it('makes the client stop receiving when its backlog is full', async () => {
    const { call, next } = await busy();
    await call.send({ large: [Buffer.alloc(backlogBytesMax), 2] });
    await call.send({ large: ['small', 3] });
    expect(await next()).toMatchObject({ key: 'large', version: { timestamp: 2 } });
    expect(await next()).toMatchObject({ key: 'large', value: 'small' });
  });

  it('gets stale at once after a gap, and the unread changes from the next listing', async () => {
    const { watch, call, nextCall } = await busy();
    await call.send({ a: ['v', 2] }, { gone: [Buffer.from('old')] });
    await call.fail();
    const { take } = read(watch);
    await (await nextCall()).send({ a: ['v', 2] }, { syncedAtMs: 2 });
    expect(take()).toEqual(['stale', 'put a', 'gone old', 'synced']);
  });
});

describe('a watch ends', () => {
  it('when its loop is left, or `return` is called while it waits, and leaves no timer', async () => {
    const { client, cluster, calls, nextCall, pass } = watchingClient();
    const left = (async () => {
      for await (const { type } of client.watch({ key: 'a' })) if (type === 'synced') break;
    })();
    await (await nextCall()).mark();
    await left;
    const waiting = client.watch({ key: 'a' });
    const { ended } = read(waiting);
    await nextCall();
    await Promise.all([waiting.return(), ended]);
    await pass(60_000);
    expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, true]);
    expect(cluster.timers.pending).toBe(0);
  });

  it('with the reason of its signal, and frees its call although nobody reads', async () => {
    const { client, nextCall } = watchingClient();
    const abort = new AbortController();
    const watch = client.watch({ prefix: '', signal: abort.signal });
    const first = watch.next();
    const call = await nextCall();
    await call.send({ a: ['v', 1], b: ['v', 1] });
    await first;
    abort.abort('enough');
    expect(call.signal.aborted).toBe(true);
    await expect(watch.next()).rejects.toBe('enough');
    await expect(client.watch({ prefix: '', signal: abort.signal }).next()).rejects.toBe('enough');
  });

  it('with `closed` when the client is closed, in a call, in a pause, and before it began', async () => {
    const { client, nextCall } = watchingClient();
    const calling = read(client.watch({ key: 'a' }));
    await nextCall();
    const pausing = read(client.watch({ key: 'b' }));
    await (await nextCall()).fail();
    await client.close();
    for (const { ended } of [calling, pausing, read(client.watch({ key: 'c' }))])
      await expect(ended).rejects.toMatchObject({ code: 'closed' });
  });

  it('when its permission is revoked', async () => {
    const { client, nextCall } = watchingClient();
    const { ended } = read(client.watch({ prefix: '' }));
    await (await nextCall()).fail(new KvError('permission-denied', 'no right'));
    await expect(ended).rejects.toMatchObject({ code: 'permission-denied' });
  });

  it.each([
    ['unimplemented', /the reason/],
    ['overloaded', /the reason/],
    ['unauthenticated', /the reason/],
  ] as const)('without an event when a few nodes refuse it as %s', async (code, message) => {
    const { client, cluster, refusals } = watchingClient();
    refusals.push(...Array.from({ length: 3 }, () => new KvError(code, 'the reason')));
    const { ended, events } = read(client.watch({ prefix: '' }));
    await expect(cluster.settle(ended)).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
    });
    expect(events).toEqual([]);
  });

  it('not because nodes are overloaded, once it has started', async () => {
    const { client, refusals, nextCall, pass } = watchingClient();
    const { take } = read(client.watch({ prefix: '' }));
    const call = await nextCall();
    refusals.push(...Array.from({ length: 6 }, () => new KvError('overloaded', 'too many watches')));
    await call.fail();
    await pass(0);
    await (await nextCall()).mark();
    expect(take()).toEqual(['stale', 'synced']);
  });

  it('when the transport has no watches', async () => {
    const { client, settle } = twoClients();
    await expect(settle(client.watch({ key: 'a' }).next())).rejects.toMatchObject({ code: 'unimplemented' });
  });
});

it.each([
  [undefined, /options/],
  [{}, /exactly one of them; prefix: '' means all keys/],
  [{ key: undefined }, /exactly one/],
  [{ key: 'a', prefix: 'a' }, /exactly one/],
  [{ key: '' }, /the key is empty/],
  [{ prefix: 5 }, /prefix/],
  [{ prefx: 'a' }, /did you mean prefix/],
  [{ prefix: 'a', batched: 1_000 }, /batched: true or false/],
  [{ prefix: 'a', signal: {} }, /AbortSignal/],
  [{ prefix: 'a', known: { a: 1 } }, /known: pairs of a key and its version/],
  [{ prefix: 'a', known: [['a', 'value']] }, /known: the version of an entry/],
])('watch(%j) throws at once', (options, message) => {
  expect(() => watchingClient().client.watch(options as never)).toThrow(message);
});

describe('the waiter for a lock', () => {
  async function waiting() {
    const stage = watchingClient();
    const held = await stage.cluster.settle(stage.client.lock('l', { ttlMs: 60_000 }));
    const state = { hasLock: false };
    void stage
      .connect()
      .lock('l')
      .then(() => (state.hasLock = true));
    const call = await stage.nextCall();
    await call.send({ l: ['holder', 1] }, { syncedAtMs: 1 });
    await stage.pass(100);
    const requests = () => stage.cluster.calls.filter(({ method }) => method === 'putIf').length;
    return { ...stage, held, state, call, requests };
  }

  it('does not poll while its watch shows a holder, and is woken by the release', async () => {
    const { cluster, held, state, call, requests, pass } = await waiting();
    const before = requests();
    await pass(3_000);
    expect(requests()).toBe(before);
    await cluster.settle(held.release());
    await call.send({}, { gone: [Buffer.from('l')] });
    await pass(0);
    expect([state.hasLock, call.signal.aborted]).toEqual([true, true]);
  });

  it('polls while its watch is stale', async () => {
    const { cluster, held, state, call, pass } = await waiting();
    await call.fail();
    await pass(200);
    await cluster.settle(held.release());
    await pass(500);
    expect(state.hasLock).toBe(true);
  });
});
