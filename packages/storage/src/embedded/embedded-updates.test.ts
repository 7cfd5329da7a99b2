/** What only the embedded store promises. apps/workspace-checks tests what it has in common with the client. */
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  createManualClock,
  createMemoryFileSystem,
  type ManualClock,
  type MemoryFileSystem,
} from '@kv/testing';

import { deleteKey, isKvError } from '../index.js';
import type { AnyEncoding } from './encodings.js';
import { open } from './open.js';
import type { KvStore } from './store.js';
import type { StoreOptions } from './store-options.js';

const refused = (code: string) => ({ code, outcome: 'not-applied' });

describe('updates of the embedded store', () => {
  let fileSystem: MemoryFileSystem;
  let clock: ManualClock;
  let store: KvStore;
  let stores: { close(): Promise<void> }[];

  async function opened<V extends AnyEncoding = 'utf8'>(
    options: StoreOptions<'utf8', V> = {},
    on = createMemoryFileSystem(),
  ) {
    const made = await open('/store', { snapshotIntervalMs: 0, ...options }, { fileSystem: on, clock });
    stores.push(made);
    return made;
  }
  const afterCrash = () => opened({}, fileSystem.crash());

  beforeEach(async () => {
    stores = [];
    fileSystem = createMemoryFileSystem();
    clock = createManualClock({ nowMs: 1_750_000_000_000 });
    store = await opened({}, fileSystem);
  });

  afterEach(() => Promise.allSettled(stores.map((each) => each.close())));

  const writes: [name: string, write: () => Promise<unknown>, value: string | undefined][] = [
    ['a conditional put', () => store.put('k', '2', { ifVersion: store.getEntry('k')!.version }), '2'],
    ['a conditional delete', () => store.delete('k', { ifVersion: store.getEntry('k')!.version }), undefined],
    ['increment', () => store.increment('k'), '2'],
    ['update', () => store.update('k', () => '2'), '2'],
  ];

  it.each(writes)(
    '%s takes effect at once, and survives a crash once it has resolved',
    async (_, write, value) => {
      await store.put('k', '1');
      const written = write();
      expect(store.get('k')).toBe(value);
      await written;
      expect((await afterCrash()).getEntry('k')).toEqual(store.getEntry('k'));
    },
  );

  it('a crash does not take back what a refusal has shown', async () => {
    void store.put('k', 'first');
    expect(await store.put('k', 'second', { ifAbsent: true })).toMatchObject({ applied: false });
    expect((await afterCrash()).get('k')).toBe('first');

    const ifVersion = store.getEntry('k')!.version;
    void store.delete('k');
    expect(await store.delete('k', { ifVersion })).toEqual({ applied: false, current: undefined });
    expect((await afterCrash()).has('k')).toBe(false);
  });

  it('on a full disk a refusal shows a durable entry, and no other', async () => {
    await store.put('durable', '1');
    fileSystem.capacityBytes = 0;
    await expect(store.increment('lost')).rejects.toMatchObject({ code: 'disk-full', outcome: 'unknown' });
    expect(await store.put('durable', '2', { ifAbsent: true })).toMatchObject({ current: { value: '1' } });
    await expect(store.put('lost', '2', { ifAbsent: true })).rejects.toMatchObject(refused('disk-full'));
  });

  it('writes that share a failed sync each get an error with their own key and prefix', async () => {
    fileSystem.capacityBytes = 0;
    const writes = [1, 2].map((id) => store.namespace(id).increment(`k${id}`));
    const errors = await Promise.all(
      [...writes, store.put('k', 'v')].map((write) => write.catch((error: unknown) => error)),
    );
    expect((errors as Record<string, unknown>[]).map(({ code, prefix, key }) => [code, prefix, key])).toEqual(
      [
        ['disk-full', '1:', 'k1'],
        ['disk-full', '2:', 'k2'],
        ['disk-full', '', undefined],
      ],
    );
  });

  it('a batch or commit names the key that is in a damaged partition', async () => {
    await store.put('n:k', 'v');
    await store.snapshot();
    await store.close();
    for (const path of fileSystem.paths()) if (path.includes('snap')) await fileSystem.remove(path);
    const space = (await opened({}, fileSystem)).namespace('n');
    const writes = [{ type: 'put', key: 'k', value: 'w' }] as const;
    const named = { code: 'corrupt', prefix: 'n:', key: 'k' };
    await expect(space.batch(writes)).rejects.toMatchObject({ ...named, place: 'writes[0]' });
    await expect(space.commit({ writes })).rejects.toMatchObject({ ...named, place: 'writes[0]' });
    const checks = [{ key: 'k', ifAbsent: true }] as const;
    await expect(space.commit({ checks })).rejects.toMatchObject({ ...named, place: 'checks[0]' });
  });

  it('a version does not return when the key is deleted and the store is opened again at the same time', async () => {
    await store.put('k', 'old');
    const ifVersion = store.getEntry('k')!.version;
    await store.delete('k');
    await store.snapshot();
    const again = await afterCrash();
    await again.put('k', 'new');
    expect(await again.delete('k', { ifVersion })).toMatchObject({ applied: false });
  });

  it('a batch gives each key a new version, takes no conditions, and leaves a view as it was', async () => {
    await store.put('k', 'old', { ttlMs: 1000 });
    const entry = store.getEntry('k')!;
    const view = store.view();
    await store.batch([{ type: 'put', key: 'k', value: 'old' }]);
    expect(view.getEntry('k')).toEqual(entry);
    expect(await store.put('k', 'new', { ifVersion: entry.version })).toMatchObject({ applied: false });
    const conditional = { type: 'put', key: 'k', value: 'new', ifAbsent: true } as const;
    await expect(store.batch([conditional])).rejects.toThrow('batch takes no conditions');
    view.close();
  });

  it('an expired key is absent, from the millisecond of its expiry on', async () => {
    await store.increment('k', 5, { ttlMs: 1000 });
    const ifVersion = store.getEntry('k')!.version;
    clock.advance(999);
    expect(await store.put('k', '0', { ifAbsent: true })).toMatchObject({ applied: false });
    clock.advance(1);
    expect(await store.put('k', '0', { ifVersion, keepTtl: true })).toEqual({
      applied: false,
      current: undefined,
    });
    expect(await store.increment('k', 1, { ttlMs: 1000 })).toBe(1);
    const slowly = (current: string | undefined) => (clock.advance(1000), `after ${current}`);
    expect(await store.update('k', slowly)).toBe('after undefined');
    expect(store.getEntry('k')!.expiresAtMs).toBeUndefined();
  });

  it('a full store counts, refuses conditions and deletes, and takes no new key', async () => {
    store = await opened({ memoryBytesMax: 10_000 });
    await store.increment('counter');
    for (
      let index = 0;
      await store.put(`${index}`, '').then(
        () => true,
        () => false,
      );
      index += 1
    );
    await expect(store.put('another', 'v', { ifAbsent: true })).rejects.toMatchObject(refused('memory-full'));
    await expect(store.increment('another')).rejects.toMatchObject(refused('memory-full'));
    await expect(store.update('another', () => 'v')).rejects.toMatchObject(refused('memory-full'));
    expect(store.has('another')).toBe(false);
    expect(await store.increment('counter')).toBe(2);
    expect(await store.put('0', 'v', { ifAbsent: true })).toMatchObject({ applied: false });
    expect(await store.delete('0', { ifVersion: store.getEntry('0')!.version })).toMatchObject({
      applied: true,
    });
  });

  it('close keeps what has taken effect, and refuses an update that was still waiting', async () => {
    const counted = store.increment('counter');
    const inTheWay = store.put('counter', '0', { ifAbsent: true });
    const waiting = store.update('k', () => Promise.resolve('v'));
    await store.close();
    expect([await counted, (await inTheWay).applied]).toEqual([1, false]);
    await expect(waiting).rejects.toMatchObject({ code: 'closed' });
    await expect(store.increment('counter')).rejects.toMatchObject({ code: 'closed' });
    expect([...(await afterCrash()).entries()]).toEqual([['counter', '1']]);
  });

  it('updates of one key that are issued together share their syncs', async () => {
    const { syncs } = store.stats();
    const append = (current = '') => Promise.resolve(`${current}x`);
    await Promise.all(Array.from({ length: 100 }, () => store.update('k', append)));
    expect(store.get('k')).toHaveLength(100);
    expect(store.stats().syncs - syncs).toBeLessThan(5);
  });

  it('update deletes a key if the function returns deleteKey', async () => {
    await Promise.all(['a', 'b'].map((key) => store.put(key, '1')));
    expect(await store.update('a', () => deleteKey)).toBeUndefined();
    expect(await store.update('b', () => Promise.resolve(deleteKey))).toBeUndefined();
    expect(await store.update('absent', () => deleteKey)).toBeUndefined();
    expect([...store.keys()]).toEqual([]);
  });

  it("the package's isKvError recognises a failure of the store", async () => {
    await store.put('k', 'no number');
    expect(await store.increment('k').catch(isKvError)).toBe(true);
  });

  it('a function that writes its own key, or never returns, fails and lets the next update through', async () => {
    const writing = store.update('k', () => (void store.put('k', 'inner'), 'outer'));
    await expect(writing).rejects.toMatchObject(refused('invalid-argument'));
    const hanging = store.update('k', () => new Promise<string>(() => undefined), { timeoutMs: 1 });
    expect(await store.update('k', (current) => `${current}!`)).toBe('inner!');
    await expect(hanging).rejects.toMatchObject(refused('timeout'));
  });

  it('a sum that a number would round, or that exceeds valueBytesMax, is not written', async () => {
    await store.increment('k', Number.MAX_SAFE_INTEGER);
    await expect(store.increment('k')).rejects.toMatchObject(refused('invalid-argument'));
    expect(await store.increment('k', 1n)).toBe(2n ** 53n);
    await expect((await opened({ valueBytesMax: 1 })).increment('k', 10)).rejects.toThrow('valueBytesMax');
  });

  it('at encoding view the previous value stays right when it is replaced', async () => {
    const viewed = await opened({ valueEncoding: 'view' });
    await viewed.put('k', 'one');
    const result = await viewed.put('k', 'two', { ifVersion: viewed.getEntry('k')!.version });
    await viewed.update('k', (current) => current!.subarray(1));
    expect(result).toMatchObject({ previous: new TextEncoder().encode('one') });
    expect(viewed.get('k')).toEqual(new TextEncoder().encode('wo'));
  });

  it('an encoding that reads the store does not redirect the write', async () => {
    const reading = (text: string): string => (nested.has('other'), text);
    const valueEncoding = {
      name: 'reading',
      encode: reading,
      decode: (bytes: Uint8Array) => reading(Buffer.from(bytes).toString()),
    };
    const nested: KvStore<'utf8', typeof valueEncoding> = await opened({ valueEncoding });
    await nested.update('k', () => 'one');
    await nested.put('k', 'two', { ifVersion: nested.getEntry('k')!.version });
    expect([...nested.entries()]).toEqual([['k', 'two']]);
  });

  it('delete can still be handed to forEach', async () => {
    await store.put('k', 'v');
    // oxlint-disable-next-line typescript/no-misused-promises -- as applications do it
    ['k'].forEach(store.delete.bind(store));
    expect(store.has('k')).toBe(false);
  });
});
