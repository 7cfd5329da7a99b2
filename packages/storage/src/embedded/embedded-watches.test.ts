import { describe, expect, it } from '@jest/globals';
import { deleteKey } from '@kv/arguments';
import { createSeededRandom } from '@kv/testing';

import { epochMs } from '../../test/engine-harness.js';
import { reading, storeToWatch } from '../../test/watch-harness.js';
import { watchNotedBytesMax, watchPageKeysMax } from '../limits.js';
import { open } from './open.js';

/** A watch of `a` that has told its listing. */
async function watching() {
  const world = await storeToWatch();
  await world.done(world.store.put('a0', 'old'));
  const watch = world.store.watch({ prefix: 'a' });
  const reader = reading(watch);
  await world.pass();
  expect(reader.taken()).toEqual(['a0=old', 'synced']);
  return { ...world, ...reader, watch };
}

const puts = (keys: readonly string[]) => keys.map((key) => ({ type: 'put', key, value: 'v' }) as const);
const numbered = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);

describe('a watch of the embedded store', () => {
  it('tells the entries of its prefix, then changes, and a mark every second', async () => {
    const { store, pass, taken, events } = await watching();
    void store.put('a1', 'new', { ttlMs: 60_000 });
    void store.put('b', 'other');
    void store.delete('a0');
    await pass(2_000);
    expect(taken()).toEqual(['a1=new', 'gone a0', 'synced', 'synced']);
    expect(events[2]).toEqual({ type: 'put', key: 'a1', ...store.getEntry('a1') });
    expect(events.at(-1)).toEqual({ type: 'synced', atMs: epochMs + 2_000 });
  });

  it('of one key tells no longer key, and the empty key is a key', async () => {
    const { store, pass } = await storeToWatch();
    void store.batch(puts(['a', 'ab']));
    const readers = ['a', ''].map((key) => reading(store.watch({ key })));
    await pass();
    void store.batch(puts(['', 'ac']));
    await pass();
    expect(readers.map(({ taken }) => taken())).toEqual([
      ['a=v', 'synced'],
      ['synced', '=v'],
    ]);
  });

  it('sees batches, conditions, increments, updates, touches and clear', async () => {
    const { store, done, pass, taken } = await watching();
    const steps: [write: () => Promise<unknown>, told: string[]][] = [
      [() => store.batch([...puts(['a1']), { type: 'delete', key: 'a0' }]), ['a1=v', 'gone a0']],
      [() => store.put('a1', 'refused', { ifAbsent: true }), []],
      [() => store.put('a2', '1', { ifAbsent: true }), ['a2=1']],
      [() => store.increment('a2', 2), ['a2=3']],
      [() => store.update('a2', (text) => `${text}!`), ['a2=3!']],
      [() => store.touch('a1', { ttlMs: 9 }), ['a1=v']],
      [() => store.clear(), ['gone a1', 'gone a2']],
    ];
    for (const [write, told] of steps) {
      await done(write());
      await pass();
      expect(taken()).toEqual(told);
    }
  });

  it('tells an expiry by the next mark, although nobody reads the key', async () => {
    const { store, pass, taken } = await watching();
    void store.put('a1', 'v', { ttlMs: 300 });
    await pass(1_000);
    expect(taken()).toEqual(['a1=v', 'gone a1', 'synced']);
  });

  it('tells a value that does not fit the encoding with its key, and goes on', async () => {
    const refuseBad = (bytes: Buffer): number => JSON.parse(String(bytes)) as number;
    const { store, pass } = await storeToWatch({
      valueEncoding: { name: 'number', encode: (value: unknown) => String(value), decode: refuseBad },
    });
    void store.put('a', 'no number');
    const { taken } = reading(store.watch({ prefix: '' }));
    await pass();
    void store.put('a', 1);
    await pass();
    expect(taken()).toEqual(['a=invalid-argument', 'synced', 'a=1']);
  });

  it('resumes from the versions that its reader kept, also after a restart', async () => {
    const { store, disk, done } = await storeToWatch();
    await done(store.batch(puts(['changed', 'deleted', 'same'])));
    const known = [...store.keys()].map((key) => [key, store.getEntry(key)!.version] as const);
    await done(Promise.all([store.put('changed', 'w'), store.delete('deleted')]));
    const again = await storeToWatch({}, disk.crash());
    const { taken } = reading(again.store.watch({ prefix: '', known }));
    await again.pass();
    expect(taken()).toEqual(['changed=w', 'gone deleted', 'synced']);
  });

  it('of a few keys does not make writers keep all keys in order', async () => {
    const [watched, plain] = [await watching(), await storeToWatch()];
    await plain.done(plain.store.put('a0', 'old'));
    for (const { store, done } of [watched, plain]) await done(store.batch(puts(numbered(100, 'b'))));
    expect(watched.store.stats().memoryBytes).toBe(plain.store.stats().memoryBytes);
  });

  it('refuses wrong options at once', async () => {
    const { store } = await storeToWatch();
    expect(() => store.watch({} as never)).toThrow('give exactly one of them');
    expect(() => store.watch({ prefix: 1 as never })).toThrow('prefix: a string or a Uint8Array is needed');
    expect(() => store.watch({ key: 'k'.repeat(1_025) })).toThrow('exceeds keyBytesMax');
  });

  it('is synced under a fake date of 0', async () => {
    const store = await open(':memory:', {}, { clock: { nowMs: () => 0, monotonicMs: () => 0 } });
    expect((await store.watch({ prefix: '' }).next()).value).toMatchObject({ type: 'synced' });
    await store.close();
  });
});

describe('a watch and the disk', () => {
  it('tells no put and no delete before it is durable, in a listing or later', async () => {
    const { store, fileSystem, pass, taken } = await watching();
    const known = [['a0', store.getEntry('a0')!.version]] as const;
    fileSystem.inject({ on: 'sync', times: Infinity, effect: { delayMs: 300 } });
    void store.delete('a0');
    const late = [{ prefix: 'a' }, { key: 'a0' }].map(
      (keys) => reading(store.watch({ ...keys, known })).taken,
    );
    await pass(299);
    expect([taken, ...late].flatMap((each) => each())).toEqual([]);
    await pass(1);
    expect([taken(), ...late.map((each) => each())]).toEqual([
      ['gone a0'],
      ['gone a0', 'synced'],
      ['gone a0', 'synced'],
    ]);

    const listing = reading(store.watch({ prefix: 'a' }));
    void Promise.resolve().then(() => store.put('a1', 'v'));
    await pass(299);
    expect([taken(), listing.taken()]).toEqual([[], []]);
    await pass(1);
    expect([taken(), listing.taken()]).toEqual([['a1=v'], ['a1=v', 'synced']]);
  });

  it('reports stale once while the disk is full, and recovers when there is room', async () => {
    const { store, fileSystem, pass, taken } = await watching();
    fileSystem.inject({ on: 'write', times: Infinity, effect: 'ENOSPC' });
    store.put('a1', 'v').catch(() => undefined);
    await pass(5_000);
    expect(taken()).toEqual(['stale disk-full']);
    fileSystem.heal();
    await pass(10_000);
    expect(taken().slice(0, 2)).toEqual(['a1=v', 'synced']);
  });

  it('ends after a failed sync, without telling the write', async () => {
    const { store, fileSystem, pass, taken } = await watching();
    fileSystem.inject({ on: 'sync', effect: 'EIO' });
    store.put('a1', 'v').catch(() => undefined);
    await pass();
    expect(taken()).toEqual(['threw internal']);
  });

  it('does not vouch for a prefix of a damaged store', async () => {
    const { store, disk, done } = await storeToWatch();
    await done(store.put('a', 'v').then(() => store.snapshot()));
    await done(store.close());
    for (const name of await disk.list('/data'))
      if (name.includes('snap')) await disk.remove(`/data/${name}`);
    const again = await storeToWatch({}, disk);
    const { taken } = reading(again.store.watch({ prefix: '' }));
    await again.pass();
    expect(taken()).toEqual(['threw corrupt']);
  });
});

describe('a slow reader of a watch', () => {
  it('skips the states in between, and has no timer while it is away', async () => {
    const { store, done, pass, timers } = await storeToWatch();
    const before = timers.pending;
    const watch = store.watch({ prefix: '' });
    await done(watch.next());
    for (const value of ['1', '2', '3']) await done(store.put('a', value));
    expect(timers.pending).toBe(before);
    const { taken } = reading(watch);
    await pass();
    expect(taken()).toEqual(['a=3']);
  });

  it('is told stale when too many keys have changed, and then what differs', async () => {
    const { store, done, pass } = await storeToWatch({ path: ':memory:', keyBytesMax: 65_535 });
    await done(store.batch(puts(['deleted', 'same'])));
    const watch = store.watch({ prefix: '' });
    for (let events = 0; events < 3; events += 1) await done(watch.next());
    const keys = numbered(Math.ceil(watchNotedBytesMax / 60_000), 'k'.repeat(60_000));
    await done(store.batch(puts(keys)));
    await done(store.batch([...keys, 'deleted'].map((key) => ({ type: 'delete', key }))));
    await done(store.put('new', 'v'));
    const { taken } = reading(watch);
    await pass();
    expect(taken()).toEqual(['stale overloaded', 'new=v', 'gone deleted', 'synced']);
  });

  it('misses nothing that changes in the midst of a listing of several pages', async () => {
    const { store, done, pass } = await storeToWatch({ path: ':memory:' });
    const keys = numbered(watchPageKeysMax + 10, 'k').sort();
    await done(store.batch(puts(keys)));
    const watch = store.watch({ prefix: 'k' });
    await done(watch.next());
    await done(Promise.all([store.delete(keys[0]!), store.delete(keys.at(-1)!), store.put('k', 'first')]));
    const { taken } = reading(watch);
    await pass();
    expect(taken()).toEqual([...keys.slice(1, -1).map((key) => `${key}=v`), 'k=first', 'gone k0', 'synced']);
  });

  it.each([1, 2, 3, 4, 5, 6])('has a copy that equals the store as of each mark (seed %i)', async (seed) => {
    const random = createSeededRandom(seed);
    const { store, clock, timers, fileSystem, pass } = await storeToWatch();
    fileSystem.inject({ on: 'sync', times: Infinity, effect: { delayMs: 1 + random.below(40) } });
    const keys = [...numbered(12, 'a'), 'b'];
    const watched = keys.slice(0, -1);
    /** Every state that the store has had, in order. An entry is its version and value, 0 is none. */
    const history: { readonly atMs: number; readonly entries: unknown[] }[] = [];
    const entries = () => watched.map((key) => JSON.stringify(store.getEntry(key) ?? 0));
    const writes: ((key: string) => unknown)[] = [
      (key) => store.put(key, String(random.below(100))),
      (key) => store.put(key, '0', { ttlMs: 1 + random.below(3_000) }),
      (key) => store.delete(key),
      (key) => store.increment(key),
      (key) => store.update(key, (text) => (text === undefined ? '1' : deleteKey)),
      (key) =>
        store.batch([
          { type: 'put', key, value: '2' },
          { type: 'delete', key: random.pick(keys) },
        ]),
    ];
    const copy = new Map<string, string>();
    const marks: { readonly atMs: number; readonly entries: string[] }[] = [];
    const read = async (): Promise<void> => {
      for await (const event of store.watch({ prefix: 'a' })) {
        if (event.type === 'put') {
          const { value, version, expiresAtMs } = event;
          copy.set(event.key, JSON.stringify({ value, version, expiresAtMs }));
        } else if (event.type === 'gone') expect(copy.delete(event.key)).toBe(true);
        else if (event.type === 'synced')
          marks.push({ atMs: event.atMs, entries: watched.map((key) => copy.get(key) ?? '0') });
        if (random.below(8) === 0) await new Promise<void>((wake) => timers.after(random.below(1_500), wake));
      }
    };
    for (let step = 0; step < 300; step += 1) {
      if (step === 20) read().catch(() => marks.splice(0));
      random.pick(writes)(random.pick(keys));
      history.push({ atMs: clock.nowMs(), entries: entries() });
      await pass(random.pick([0, 0, 5, 50, 1_200]));
    }
    await pass(30_000);
    expect(marks.length).toBeGreaterThan(20);
    expect(marks.at(-1)!.entries).toEqual(entries());
    for (const mark of marks) {
      // A key is as it was at the mark's time, or later if the reader was slow; it may also have expired since.
      const since = history.slice(history.findLastIndex(({ atMs }) => atMs < mark.atMs));
      for (const [index, entry] of mark.entries.entries()) {
        const states = since.map((state) => state.entries[index] as string);
        if (entry !== '0' || !states.some((state) => state.includes('expiresAtMs')))
          expect(states).toContain(entry);
      }
    }
  });
});

describe('the end of a watch', () => {
  it('comes with the code closed when the store is closed, whether its reader waits or not', async () => {
    const { store, done, pass, taken, timers } = await watching();
    const [idle, unread] = [store.watch({ key: 'none' }), store.watch({ key: 'none' })];
    await done(idle.next());
    await done(store.close());
    await pass();
    expect([taken(), timers.pending]).toEqual([['threw closed'], 0]);
    for (const watch of [idle, unread])
      await expect(done(watch.next())).rejects.toMatchObject({ code: 'closed' });
  });

  it('comes at once by return or a signal, also while the disk hangs', async () => {
    const { store, fileSystem, pass, taken, watch } = await watching();
    const stop = new AbortController();
    const other = reading(store.watch({ key: 'a1', signal: stop.signal }));
    await pass();
    fileSystem.inject({ on: 'sync', effect: { delayMs: 1e6 } });
    void store.put('a1', 'v');
    await pass();
    void watch.return();
    stop.abort(new Error('enough'));
    await pass();
    expect([taken(), other.taken()]).toEqual([['ended'], ['synced', 'threw enough']]);
  });
});
