import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { createManualClock, createMemoryFileSystem, type MemoryFileSystem } from '@kv/testing';

import { KvLevel, type KvLevelOptions } from '../src/index.js';

const location = '/data/level';
const cause = (expected: object) => expect.objectContaining({ cause: expect.objectContaining(expected) });

describe('KvLevel', () => {
  let fileSystem: MemoryFileSystem;
  let database: KvLevel;
  const created = <Value = string>(options: KvLevelOptions<string, Value> = {}) =>
    new KvLevel<string, Value>(
      location,
      { memoryBytesMax: 1e9, snapshotIntervalMs: 0, ...options },
      {
        fileSystem,
        clock: createManualClock({ nowMs: 1_750_000_000_000 }),
      },
    );
  beforeEach(() => {
    fileSystem = createMemoryFileSystem();
    database = created();
  });
  afterEach(() => database.close());

  it('keeps what it acknowledged over a crash, and nothing else', async () => {
    await database.batch([
      { type: 'put', key: 'a', value: '1' },
      { type: 'put', key: 'b', value: '1' },
    ]);
    await database.del('a');
    void database.put('late', 'not acknowledged');
    fileSystem = fileSystem.crash();
    const again = created();
    expect(await again.iterator().all()).toEqual([['b', '1']]);
    await again.close();
  });

  it('reads beside another one with readOnly, and refuses to write', async () => {
    await database.put('a', '1');
    const reader = created({ readOnly: true });
    await expect(reader.put('b', '2')).rejects.toThrow('readOnly');
    expect(await reader.iterator().all()).toEqual([['a', '1']]);
    await reader.close();
  });

  it('says that another one has the directory, and which', async () => {
    await database.open();
    await expect(created().open()).rejects.toEqual(
      cause({ code: 'LEVEL_LOCKED', message: expect.stringContaining(location) }),
    );
  });

  it("tells failures by Level's codes, as classic-level does", async () => {
    await database.put('a', '1');
    await database.close();
    await expect(database.get('a')).rejects.toMatchObject({ code: 'LEVEL_DATABASE_NOT_OPEN' });

    await database.open();
    fileSystem.capacityBytes = fileSystem.usedBytes;
    await expect(database.put('b', 'v'.repeat(10_000))).rejects.toMatchObject({
      code: 'LEVEL_IO_ERROR',
      cause: expect.objectContaining({ code: 'disk-full' }),
    });
    await expect(database.close()).rejects.toEqual(cause({ code: 'LEVEL_IO_ERROR' }));
    await expect(database.get('a')).rejects.toMatchObject({ code: 'LEVEL_DATABASE_NOT_OPEN' });

    fileSystem = fileSystem.kill();
    fileSystem.replace(`${location}/MANIFEST`, Buffer.from('garbage'));
    await expect(created().open()).rejects.toEqual(
      cause({ code: 'LEVEL_CORRUPTION', cause: expect.objectContaining({ code: 'corrupt' }) }),
    );
    // A file stands where the directory should be made.
    await expect(new KvLevel(import.meta.filename).open()).rejects.toEqual(cause({ code: 'LEVEL_IO_ERROR' }));
  });

  it.each([
    [{ durability: 'never' }, 'durability'],
    [{ keyBytesMax: 70_000 }, 'keyBytesMax'],
    [{ lockTimeoutMs: -1 }, 'lockTimeoutMs'],
    [{ memoryBytesMax: NaN }, 'memoryBytesMax'],
    [{ readOnly: 'true' }, 'readOnly'],
  ])('refuses the option %p of the store when it is made', (options, named) => {
    expect(() => created(options as object)).toThrow(named);
  });

  it('createIfMissing and errorIfExists look at the directory', async () => {
    await expect(created({ createIfMissing: false }).open()).rejects.toEqual(
      cause({ message: expect.stringContaining(location) }),
    );
    await database.put('a', '1');
    await database.close();
    await expect(created({ errorIfExists: true }).open()).rejects.toEqual(
      cause({ message: expect.stringContaining('exists') }),
    );
    const again = created({ createIfMissing: false });
    expect(await again.get('a')).toBe('1');
    await again.close();
  });

  it('takes keys as long as the format can carry, and refuses longer ones by name', async () => {
    await database.put('k'.repeat(65_535), 'long');
    expect(await database.get('k'.repeat(65_535))).toBe('long');
    await expect(database.put('k'.repeat(65_536), 'longer')).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringContaining('keyBytesMax'),
    });
  });

  it('lets others have their turn during long reads, and ends them when told to', async () => {
    const many = Array.from({ length: 5_000 }, (_, index) => String(index).padStart(5, '0'));
    await database.batch(many.map((key) => ({ type: 'put', key, value: '' })));
    let turns = 0;
    const counted = (): void => {
      turns += 1;
      if (turns < 1_000_000) immediate = setImmediate(counted);
    };
    let immediate = setImmediate(counted);
    expect(await database.keys().all()).toEqual(many);
    clearImmediate(immediate);
    expect(turns).toBeGreaterThanOrEqual(4);

    const controller = new AbortController();
    setImmediate(() => controller.abort());
    await expect(database.keys({ signal: controller.signal }).all()).rejects.toMatchObject({
      code: 'LEVEL_ABORTED',
    });
  });

  it('clear() leaves what was put while it ran', async () => {
    const many = Array.from({ length: 3_000 }, (_, index) => String(index));
    await database.batch(many.map((key) => ({ type: 'put', key, value: '' })));
    const cleared = database.clear();
    await database.put('zz', 'new');
    await cleared;
    expect(await database.keys().all()).toEqual(['zz']);
  });

  it('a snapshot outlives writes, and is refused once closed', async () => {
    await database.put('a', 'before');
    const snapshot = database.snapshot();
    await database.put('a', 'after');
    await database.put('b', 'after');
    expect(await database.iterator({ snapshot }).all()).toEqual([['a', 'before']]);
    expect(await database.getMany(['a', 'b'], { snapshot })).toEqual(['before', undefined]);
    expect(database.getSync('a')).toBe('after');
    await snapshot.close();
    await expect(database.get('a', { snapshot })).rejects.toMatchObject({ code: 'LEVEL_SNAPSHOT_NOT_OPEN' });
  });

  it('refuses what JSON cannot hold, by the name of its place, in sublevels as well', async () => {
    const lossy = { when: [new Map()] };
    const json = new KvLevel<string, unknown>(':memory:', { valueEncoding: 'json' });
    const outer = json.sublevel('a');
    const inner = outer.sublevel<string, unknown>('b', { valueEncoding: 'json' });
    for (const put of [
      () => json.put('a', lossy),
      () => json.batch([{ type: 'put', key: 'a', value: lossy }]),
      () => outer.put<string, unknown>('a', lossy, { valueEncoding: 'json' }),
      () => inner.put('a', lossy),
    ]) {
      await expect(put()).rejects.toThrow(/^value\.when\[0\]: JSON cannot hold/);
    }
    await inner.put('a', { when: new Date(0) });
    expect(await inner.get('a')).toEqual({ when: '1970-01-01T00:00:00.000Z' });
    await json.close();
  });

  it('works when it is made under fake timers', async () => {
    jest.useFakeTimers();
    try {
      await database.put('a', '1');
      const other = new KvLevel(':memory:');
      await other.put('a', '1');
      expect(await other.iterator().all()).toEqual([['a', '1']]);
      await other.close();
    } finally {
      jest.useRealTimers();
    }
  });

  it('in memory, keeps its entries from close to open', async () => {
    const memory = new KvLevel<string, { n: number }>(':memory:', { valueEncoding: 'json' });
    await memory.put('a', { n: 1 });
    await memory.close();
    await memory.open();
    expect(await memory.get('a')).toEqual({ n: 1 });
    expect(memory.supports).toMatchObject({ permanence: false, createIfMissing: false });
    await memory.close();
  });

  it('wants a location', () => {
    expect(() => new KvLevel(undefined as unknown as string)).toThrow(TypeError);
    expect(() => new KvLevel('')).toThrow(TypeError);
  });
});
