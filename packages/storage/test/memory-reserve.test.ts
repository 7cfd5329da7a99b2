import { describe, expect, it } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';

import type { ApplyOptions, StorageEngine } from '../src/engine/engine.js';
import { openOn, recordOf, store } from './engine-harness.js';
import { entryOf, idOf, intentOf, statusOf } from './intent-harness.js';

const asRepair = { isRepair: true };
const limits = { memoryBytesMax: 1_000_000, reserves: { memoryBytes: 1_000_000 } };
let order = 0;

function offer(engine: StorageEngine, key: string, valueBytes: number, options?: ApplyOptions): string {
  const [result] = engine.apply(
    recordOf({ key, value: 'v'.repeat(valueBytes), order: (order += 1) }),
    options,
  );
  return result!.kind === 'refused' ? result!.code : result!.kind;
}

/** @returns the keys that were stored */
function fill(engine: StorageEngine, valueBytes: number, options?: ApplyOptions): string[] {
  const keys: string[] = [];
  for (let key = `k${order}`; offer(engine, key, valueBytes, options) === 'stored'; key = `k${order}`)
    keys.push(key);
  return keys;
}

describe('a replica with full memory', () => {
  it.each([100, 10_000, 400_000])(
    'shows a full memory when it refuses values of %i bytes',
    async (valueBytes) => {
      const { engine } = await openOn(createMemoryFileSystem(), limits);
      fill(engine, valueBytes);
      const { memoryUsedBytes } = engine.stats();
      expect(memoryUsedBytes).toBeGreaterThanOrEqual(1_000_000);
      expect(memoryUsedBytes).toBeLessThan(1_020_000 + 1.5 * valueBytes);
      expect(offer(engine, 'tiny', 1)).toBe('memory-full');
      await engine.close();
    },
  );

  it('takes repairs up to its reserve, counts those beyond it, and takes puts again after deletes', async () => {
    const { engine } = await openOn(createMemoryFileSystem(), limits);
    const keys = fill(engine, 10_000);
    expect(engine.stats().refusedRepairs).toBe(0);
    keys.push(...fill(engine, 10_000, asRepair));
    expect(engine.stats().refusedRepairs).toBe(1);
    expect(engine.stats().memoryUsedBytes / 2_000_000).toBeCloseTo(1, 1);
    for (const key of keys.slice(0, keys.length * 0.6)) store(engine, { key, order: (order += 1) });
    await engine.durable(engine.appended);
    expect(offer(engine, 'again', 10_000)).toBe('stored');
    await engine.close();
  });

  it('still takes repairs when tombstones have filled its reserve, because only equal replicas purge them', async () => {
    const { engine } = await openOn(createMemoryFileSystem(), limits);
    while (engine.stats().memoryUsedBytes < 2_000_000)
      store(engine, { key: `gone${order}`.padEnd(200), order: (order += 1) });
    expect(offer(engine, 'new', 10_000)).toBe('memory-full');
    expect(offer(engine, 'repaired', 10_000, asRepair)).toBe('stored');
    fill(engine, 10_000, asRepair);
    expect(engine.keptBytes / 2_000_000).toBeCloseTo(1, 1);
    await engine.close();
  });

  it('has its whole reserve after a restart with a limit far below what it holds', async () => {
    const disk = createMemoryFileSystem();
    const { engine: roomy } = await openOn(disk, { memoryBytesMax: 5_000_000 });
    const [key] = fill(roomy, 10_000);
    await roomy.close();
    const { engine } = await openOn(disk, limits);
    expect(offer(engine, 'new', 10)).toBe('memory-full');
    expect(offer(engine, key!, 10_000)).toBe('stored');
    expect(engine.headroom().missedBytes).toBeGreaterThan(100_000);
    expect(fill(engine, 10_000, asRepair).length).toBeGreaterThan(60);
    await engine.close();
  });

  it('tells the other owners to stop before the puts that it missed exceed its reserve', async () => {
    const { engine } = await openOn(createMemoryFileSystem(), limits);
    expect(engine.headroom().putBytes).toBeGreaterThan(600_000);
    const keys = fill(engine, 10_000);
    expect(engine.headroom().putBytes).toBe(0);
    expect(engine.headroom().missedBytes).toBeGreaterThan(100_000);
    for (let count = 0; count < 20; count += 1) offer(engine, `missed${count}`, 10_000);
    expect(engine.headroom().missedBytes).toBe(0);
    for (const key of keys.slice(0, 5)) store(engine, { key, order: (order += 1) });
    expect(engine.headroom().missedBytes).toBeGreaterThan(100_000);
    await engine.close();
  });
});

describe('the memory reserve', () => {
  const later = 4e12;
  const intent = (before: string | undefined, after: string | undefined, expiresAtMs = 0) =>
    intentOf('key', { before: entryOf(before, 1), after: entryOf(after, 3, expiresAtMs) });
  const expiring = (value: string) => recordOf({ key: 'key', value, order: 3, expiresAtMs: later });

  async function fullEngine(options?: ApplyOptions): Promise<StorageEngine> {
    const { engine } = await openOn(createMemoryFileSystem(), limits);
    await engine.allowTransactions();
    store(engine, { key: 'key', value: 'old', order: 1 });
    for (const valueBytes of [10_000, 1]) fill(engine, valueBytes, options);
    return engine;
  }

  it.each([
    ['stored', 'an intent that deletes', intent('old', undefined)],
    ['stored', 'an intent that shortens a value', intent('old', 'o')],
    ['stored', 'an intent that sets an expiry', intent('old', 'old', later)],
    ['stored', 'a status', statusOf(idOf(2), 'committed')],
    ['stored', 'a new expiry', expiring('old')],
    ['refused', 'another value with an expiry', expiring('new')],
    ['refused', 'an intent for another value', intent('old', 'new', later)],
    ['refused', 'an intent that creates an empty value', intent(undefined, '', later)],
  ])('has %s %s', async (kind, _, record) => {
    const engine = await fullEngine();
    expect(engine.apply(record, { growthGate: () => 'memory-full' }).kindAt(0)).toBe(kind);
    await engine.close();
  });

  it('is the limit of a commit that deletes', async () => {
    const engine = await fullEngine(asRepair);
    for (const record of [intent('old', undefined), statusOf(idOf(2), 'committed')])
      expect(engine.apply(record).at(0)).toEqual({ kind: 'refused', code: 'memory-full' });
    await engine.close();
  });
});
