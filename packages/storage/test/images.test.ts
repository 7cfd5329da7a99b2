import { afterEach, describe, expect, it } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';
import * as fc from 'fast-check';

import { type EngineOptions, type Image, isExpired, statusKeyOf, type StorageEngine } from '../src/index.js';
import { bytesOf, epochMs, openOn, recordOf, store, textOf } from './engine-harness.js';
import { idOf, statusOf } from './intent-harness.js';

const partitions = [0, 1, 2, 3, 4, 5, 6, 7];
const engines: StorageEngine[] = [];

afterEach(() => Promise.all(engines.splice(0).map((engine) => engine.close())));

async function open(options: Partial<EngineOptions> = {}) {
  const { engine } = await openOn(createMemoryFileSystem(), options);
  engines.push(engine);
  await engine.allowTransactions();
  return engine;
}

const recordsOf = (image: Image) => partitions.flatMap((partition) => [...image.scanPartition(partition)]);
const hex = ({ bytes }: { bytes: Uint8Array }) => Buffer.from(bytes).toString('hex');

describe('an image', () => {
  it('shows the records and tombstones of its moment in order, whatever is put, deleted or purged while it is read', async () => {
    const key = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), minLength: 1, maxLength: 3 });
    const steps = fc.array(fc.tuple(fc.constantFrom('put', 'delete', 'purge'), key), {
      maxLength: 120,
      size: 'max',
    });
    await fc.assert(
      fc.property(steps, steps, fc.constantFrom('', 'a'), async (before, after, text) => {
        const [engine, prefix] = [await open(), bytesOf(text)];
        let order = 0;
        const run = (some: typeof before) => {
          for (const [kind, key] of some) {
            order += 1;
            if (kind === 'purge') engine.purging.discard(bytesOf(key));
            else store(engine, { key, order, value: kind === 'put' ? `${order}` : undefined });
          }
        };
        run(before);
        const stored = partitions.flatMap((partition) => [...engine.scanPartition(partition, { prefix })]);
        const image = engine.image(prefix);
        const shown = [];
        const left = [...after];
        for (const partition of partitions) {
          for (
            let [record] = image.scanPartition(partition);
            record;
            [record] = image.scanPartition(partition, record.key)
          ) {
            shown.push(hex(record));
            run(left.splice(0, 10));
          }
        }
        expect(shown).toEqual(stored.map(({ record }) => hex(record)));
      }),
      { seed: 63, numRuns: 60 },
    );
  });

  it('shows a value that was dropped since as expired, also after its remainder is purged', async () => {
    const engine = await open();
    await engine.durable(
      store(engine, { key: 'k', value: 'v'.repeat(99), order: 1, expiresAtMs: epochMs + 5 }),
    );
    const image = engine.image(bytesOf(''));
    const expired = () => recordsOf(image).map((record) => isExpired(record, epochMs));
    expect(expired()).toEqual([false]);
    engine.dropExpired(epochMs + 5);
    while (engine.stats().keys > 0) await new Promise((resolve) => setImmediate(resolve));
    engine.purging.discard(bytesOf('k'));
    expect(expired()).toEqual([true]);
  });

  it('tells the statuses of its moment whatever its prefix, and does not list them', async () => {
    const engine = await open();
    const ids = [1, 2, 3, 4].map(idOf);
    for (const id of ids.slice(0, 2)) engine.apply(statusOf(id, 'committed'));
    engine.apply(statusOf(ids[2]!, 'closed'));
    const images = [engine.image(bytesOf('a')), engine.image(bytesOf(''))];
    engine.apply(statusOf(ids[3]!, 'committed'));
    for (const id of ids.slice(1, 3)) engine.purging.discard(statusKeyOf(id));
    for (const image of images) {
      expect(ids.map((id) => image.statusOf(id)?.isCommitted)).toEqual([true, true, false, undefined]);
      expect(recordsOf(image)).toEqual([]);
    }
  });

  it('takes no memory for other prefixes, and none that grows with the keys and statuses that came and went', async () => {
    const engine = await open();
    const image = engine.image(bytesOf('a'));
    store(engine, { key: 'b', value: 'v', order: 1 });
    engine.apply(statusOf(idOf(1), 'committed'));
    expect(image.bytes).toBeLessThan(200);
    engine.purging.discard(statusKeyOf(idOf(1)));
    expect(image.bytes).toBe(0);
    for (let order = 1; order <= 5_000; order += 1) {
      const key = `a${order}`.padEnd(1_000);
      store(engine, { key, value: 'v', order });
      engine.purging.discard(bytesOf(key));
    }
    expect(image.bytes).toBeLessThan(500_000);
    image.close();
    expect(image.bytes).toBe(0);
  });

  it('never counts against the limit, and closes when writes need its memory', async () => {
    const options = { memoryBytesMax: 4_000_000 };
    const [engine, without] = [await open(options), await open(options)];
    const write = async (prefix: string, count: number, order: number) => {
      for (let index = 0; index < count; index += 1) {
        const record = recordOf({ key: `${prefix}${index}`, value: `${order}`.repeat(10_000), order });
        for (const each of [engine, without]) {
          expect(each.apply(record).kindAt(0)).toBe('stored');
          await each.durable(each.appended);
        }
      }
      expect([engine.keptBytes, engine.headroom()]).toEqual([without.keptBytes, without.headroom()]);
    };
    await write('a', 100, 1);
    const images = [engine.image(bytesOf('a')), engine.image(bytesOf('a'))];
    await write('a', 100, 2);
    expect(new Set(images.flatMap(recordsOf).map(({ value }) => textOf(value)[0]))).toEqual(new Set('1'));
    await write('b', 70, 3);
    expect(images.map(({ isOpen }) => isOpen)).toEqual([false, true]);
    await write('c', 70, 4);
    expect(images[1]).toMatchObject({ isOpen: false, bytes: 0 });
  });
});
