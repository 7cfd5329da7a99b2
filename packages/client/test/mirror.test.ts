import { describe, expect, it } from '@jest/globals';

import { watchingClient } from './fake-watches.js';

describe('a mirror', () => {
  async function mirrored(options: { bytesMax?: number; signal?: AbortSignal } = {}) {
    const stage = watchingClient({ valueEncoding: 'json' });
    const opening = stage.client.mirror({ prefix: 'a/', ...options });
    const call = await stage.nextCall();
    await call.send({ 'a/1': ['1', 1], 'a/2': ['2', 1] }, { syncedAtMs: 10 });
    const mirror = await opening;
    const told: string[] = [];
    mirror.onChange((event) =>
      told.push(`${event.type} ${'key' in event ? event.key : String(mirror.isStale)}`),
    );
    return { ...stage, call, mirror, told };
  }

  it('is read by full keys, and notifies listeners after it has applied a change', async () => {
    const { mirror, call, told } = await mirrored();
    expect([mirror.get('a/1'), mirror.get(Buffer.from('a/2')), mirror.get('1'), mirror.has('a/2')]).toEqual([
      1,
      2,
      undefined,
      true,
    ]);
    expect(mirror.getEntry('a/1')).toEqual({
      value: 1,
      version: { timestamp: 1, node: 1 },
      expiresAtMs: undefined,
    });
    const seen: unknown[] = [];
    const stop = mirror.onChange(() => seen.push(mirror.get('a/1')));
    await call.send({ 'a/1': ['3', 2] }, { syncedAtMs: 11 });
    stop();
    await call.send({}, { gone: [Buffer.from('a/2')] });
    expect([seen, told]).toEqual([[3], ['put a/1', 'gone a/2']]);
    expect([[...mirror], [...mirror.keys()], [...mirror.values()], mirror.size]).toEqual([
      [['a/1', 3]],
      ['a/1'],
      [3],
      1,
    ]);
  });

  it('keeps answering in an outage, and says since when it is stale', async () => {
    const { mirror, call, told, nextCall } = await mirrored();
    await call.mark(20);
    expect([mirror.isStale, mirror.staleSinceMs]).toEqual([false, undefined]);
    await call.fail();
    expect([mirror.isStale, mirror.staleSinceMs, mirror.get('a/2')]).toEqual([true, 20, 2]);
    await (await nextCall()).send({ 'a/1': ['1', 1] }, { syncedAtMs: 30 });
    expect([told, [...mirror]]).toEqual([['stale true', 'gone a/2', 'synced false'], [['a/1', 1]]]);
  });

  it('keeps a key whose value does not fit the encoding, and throws for that value', async () => {
    const { mirror, call, told } = await mirrored();
    await call.send({ 'a/1': ['{', 2] });
    expect([mirror.has('a/1'), told]).toEqual([true, ['put a/1']]);
    expect(() => mirror.get('a/1')).toThrow('not JSON');
    expect([mirror.size, mirror.get('a/2')]).toEqual([2, 2]);
  });

  it('copies its whole namespace without options, but rejects an undefined prefix', async () => {
    const { client, nextCall } = watchingClient();
    const opening = client.namespace('flag').mirror();
    const call = await nextCall();
    await call.send({ 'flag:search': ['on', 1] }, { syncedAtMs: 1 });
    expect([String(call.request.prefix), [...(await opening)]]).toEqual(['flag:', [['search', 'on']]]);
    await expect(client.mirror({ prefix: undefined } as object)).rejects.toThrow('exactly one');
  });

  // The marks of these tests lie in 1970, so the local clock is decades ahead of the nodes.

  it("hides an entry when it expires by the nodes' time, in every way of reading", async () => {
    const { mirror, call, pass } = await mirrored();
    await call.send({ 'a/1': ['1', 2, 510] });
    await pass(499);
    expect([mirror.get('a/1'), mirror.size]).toEqual([1, 2]);
    await pass(1);
    expect([mirror.get('a/1'), mirror.getEntry('a/1'), mirror.has('a/1')]).toEqual([
      undefined,
      undefined,
      false,
    ]);
    expect([mirror.size, [...mirror], [...mirror.keys()], [...mirror.values()]]).toEqual([
      1,
      [['a/2', 2]],
      ['a/2'],
      [2],
    ]);
    await call.mark(400);
    expect(mirror.has('a/1')).toBe(false);
    await call.send({ 'a/1': ['1', 3, 9_000] });
    expect([mirror.get('a/1'), mirror.size]).toEqual([1, 2]);
  });

  it('has a size that agrees with its keys while many entries expire, are renewed and go', async () => {
    const { mirror, call, pass } = await mirrored();
    const sizes = new Set<number>();
    for (let step = 1; step <= 300; step += 1) {
      await call.send({ [`a/${(step * 7) % 90}`]: ['0', step + 1, 3 * step + ((step * 37) % 400)] });
      if (step % 11 === 0) await call.send({}, { gone: [Buffer.from(`a/${step % 90}`)] });
      await pass(3);
      expect(mirror.size).toBe([...mirror.keys()].length);
      sizes.add(mirror.size);
    }
    expect(sizes.size).toBeGreaterThan(20);
  });

  it('expires no entries while it is stale, and revives none', async () => {
    const { mirror, call, pass, nextCall } = await mirrored();
    const entries = { 'a/1': ['1', 2, 100], 'a/2': ['2', 2, 300] } as const;
    await call.send(entries);
    await pass(200);
    await call.fail();
    const next = await nextCall();
    await pass(2_000);
    expect([mirror.isStale, [...mirror.keys()], mirror.size]).toEqual([true, ['a/2'], 1]);
    await next.send(entries, { syncedAtMs: 2_500 });
    expect([mirror.isStale, mirror.size]).toEqual([false, 0]);
  });

  it('keeps an entry while a silent node may be withholding its renewals', async () => {
    const { mirror, call, pass } = await mirrored();
    await call.send({ 'a/1': ['1', 2, 3_000] });
    for (let seconds = 1; seconds <= 8; seconds += 1) {
      await pass(1_000);
      expect(mirror.has('a/1')).toBe(true);
    }
    expect(mirror.isStale).toBe(true);
  });

  it("shows entries again that seemed expired by a node's fast clock", async () => {
    const { mirror, call, nextCall } = await mirrored();
    const entries = { 'a/1': ['1', 2, 60_000] } as const;
    await call.send(entries, { syncedAtMs: 3_600_000 });
    expect(mirror.has('a/1')).toBe(false);
    await call.fail();
    await (await nextCall()).send(entries, { syncedAtMs: 1_000 });
    expect([mirror.has('a/1'), mirror.size]).toEqual([true, 1]);
  });

  it('finds keys of other encodings by their bytes', async () => {
    const { client, nextCall } = watchingClient({ keyEncoding: 'json' });
    const opening = client.mirror({ prefix: '["user",' });
    await (await nextCall()).send({ '["user",1]': ['Ada', 1] }, { syncedAtMs: 1 });
    const mirror = await opening;
    expect([mirror.get(['user', 1]), mirror.has('["user",1]'), [...mirror.keys()]]).toEqual([
      'Ada',
      false,
      [['user', 1]],
    ]);
  });

  it('ends with a clear error when it exceeds bytesMax, and does not count replaced values', async () => {
    const { mirror, call, told } = await mirrored({ bytesMax: 1_400 });
    for (const timestamp of [2, 3, 4]) await call.send({ 'a/1': [`"${'x'.repeat(400)}"`, timestamp] });
    expect(mirror.isStale).toBe(false);
    await call.send({ 'a/3': ['3', 5] }, { syncedAtMs: 11 });
    await call.mark(12);
    expect(() => mirror.get('a/1')).toThrow(
      'more than 1400 bytes (each counts as its key and value plus 384 bytes): raise bytesMax',
    );
    expect([told.at(-1), call.signal.aborted]).toEqual(['stale true', true]);
  });

  it('that is full survives new keys that arrive before the deletes that made room for them', async () => {
    const { mirror, call } = await mirrored({ bytesMax: 800 });
    for (const key of [3, 4, 5]) {
      await call.send({ [`a/${key}`]: ['1', key] }, { syncedAtMs: 10 + key });
      await call.send({}, { gone: [Buffer.from(`a/${key - 2}`)] });
    }
    expect([...mirror.keys()]).toEqual(['a/4', 'a/5']);
  });

  it('that is full catches up after gaps in which all its keys were replaced', async () => {
    const { mirror, call, nextCall } = await mirrored({ bytesMax: 800 });
    await call.fail();
    const interrupted = await nextCall();
    await interrupted.send({ 'a/3': ['3', 2], 'a/4': ['4', 2] });
    await interrupted.fail();
    await (await nextCall()).send({ 'a/5': ['5', 3], 'a/6': ['6', 3] }, { syncedAtMs: 20 });
    expect([mirror.isStale, [...mirror.keys()]]).toEqual([false, ['a/5', 'a/6']]);
  });

  it.each([
    [100, []],
    [300, [1, 2]],
  ])('rejects if its first listing is larger than %d bytes', async (bytesMax, marks) => {
    const { client, nextCall } = watchingClient();
    const refusal = expect(client.mirror({ prefix: '', bytesMax })).rejects.toMatchObject({
      code: 'memory-full',
    });
    const call = await nextCall();
    await call.send({ a: ['v', 1] });
    for (const atMs of marks) await call.mark(atMs);
    await refusal;
  });

  it('rejects with the cause if it is not synced in time', async () => {
    const { client, cluster } = watchingClient();
    for (const endpoint of ['a:1', 'b:1']) cluster.node(endpoint).up = false;
    await expect(cluster.settle(client.mirror({ prefix: '', timeoutMs: 8_000 }))).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringMatching(/not synced within 8000 ms: .*no connection/),
    });
  });

  it('throws on reads after `close`, after its signal aborts, or after its client closes', async () => {
    const abort = new AbortController();
    const closed = await mirrored();
    const aborted = await mirrored({ signal: abort.signal });
    const orphan = await mirrored();
    closed.mirror.close();
    closed.mirror.close();
    abort.abort(new Error('enough'));
    await orphan.client.close().then(() => orphan.pass(0));
    expect(() => closed.mirror.has('a/1')).toThrow('the mirror was closed');
    expect(() => aborted.mirror.size).toThrow('enough');
    expect(() => [...orphan.mirror]).toThrow('the client was closed');
    expect([closed, aborted, orphan].map(({ call }) => call.signal.aborted)).toEqual([true, true, true]);
    // A listener that reads the mirror would throw.
    expect([closed, aborted, orphan].flatMap(({ told }) => told)).toEqual([]);
  });
});
