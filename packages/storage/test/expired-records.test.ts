import { describe, expect, it } from '@jest/globals';
import { createMemoryFileSystem } from '@kv/testing';
import * as fc from 'fast-check';

import type { StorageEngine } from '../src/engine/engine.js';
import { encodeRecord } from '../src/record/encode-record.js';
import { compareRecords, headOf, isExpired, readRecord, type RecordView } from '../src/record/record.js';
import { bytesOf, epochMs, openOn, read, stamp, store, textOf } from './engine-harness.js';

const partitions = Array.from({ length: 8 }, (_, partition) => partition);

/** Has all values dropped that expired by then. */
async function drop(engine: StorageEngine, throughMs: number): Promise<void> {
  await engine.durable(engine.appended);
  engine.dropExpired(throughMs);
  while (engine.nextExpiryMs <= throughMs) await new Promise((resolve) => setImmediate(resolve));
  // Cleaning follows.
  for (let turn = 0; turn < 200; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

const digestsOf = (engine: StorageEngine) => partitions.map((partition) => engine.digest(partition));

function recordIn(engine: StorageEngine, key: string): RecordView {
  return engine.get(bytesOf(key))!.record;
}

const session = (index: number) => ({
  key: `session:${index}`,
  value: `${index}`.padEnd(1000, '.'),
  order: index + 1,
  expiresAtMs: epochMs + index,
});

describe('records that expired, where copies are compared', () => {
  it('give back the memory of their values, and equal whole copies in every way', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    const { engine: whole } = await openOn(createMemoryFileSystem());
    for (let index = 0; index < 5_000; index += 1) {
      store(engine, session(index));
      store(whole, session(index));
    }
    store(engine, { key: 'for ever', value: 'x', order: 9_999 });
    store(whole, { key: 'for ever', value: 'x', order: 9_999 });
    const before = engine.stats().memoryBytes;
    await drop(engine, epochMs + 3_999);
    expect(engine.stats()).toMatchObject({ keys: 1_001, tombstones: 4_000 });
    expect(engine.stats().memoryBytes).toBeLessThan(before * 0.4);
    expect(digestsOf(engine)).toEqual(digestsOf(whole));
    for (const key of ['session:0', 'session:3999']) {
      const left = recordIn(engine, key);
      const other = recordIn(whole, key);
      expect([left.isRemainder, left.value.length, isExpired(left, 0)]).toEqual([true, 0, true]);
      expect(left.bytes.length).toBeLessThanOrEqual(key.length + 96);
      expect(headOf(left).bytes).toEqual(headOf(other).bytes);
      expect([compareRecords(left, other), compareRecords(headOf(other), left)]).toEqual([0, 0]);
      expect(engine.apply(other.bytes).kindAt(0)).toBe('already');
      expect(whole.apply(left.bytes).kindAt(0)).toBe('already');
    }
    expect([read(engine, 'session:4000')?.length, read(engine, 'for ever')]).toEqual([1000, 'x']);
    store(engine, { ...session(7), value: 'again', order: 10_000 });
    expect(read(engine, 'session:7')).toBe('again');
  });

  it('stay small on the disk, and after a restart', async () => {
    const fileSystem = createMemoryFileSystem();
    const { engine } = await openOn(fileSystem);
    for (let index = 0; index < 20_000; index += 1) store(engine, session(index));
    const digests = digestsOf(engine);
    await engine.snapshot();
    await drop(engine, epochMs + 20_000);
    while (engine.stats().snapshotBytes > 4e6) await new Promise((resolve) => setTimeout(resolve, 5));
    expect(engine.stats().logBytes).toBeLessThan(1e6);
    await engine.close();
    const { engine: again } = await openOn(fileSystem);
    expect(again.stats().memoryBytes).toBeLessThan(4e6);
    expect(digestsOf(again)).toEqual(digests);
    expect(recordIn(again, 'session:5').isRemainder).toBe(true);
  });

  it('are equal to whole ones whatever comes in, is dropped, snapshotted, moved and recovered', async () => {
    const mutation = fc.record({
      key: fc.nat(30).map((key) => `key ${key}`),
      value: fc.option(
        fc.nat(200).map((length) => 'v'.repeat(length)),
        { nil: undefined },
      ),
      lifetime: fc.option(fc.nat(40), { nil: undefined }),
      operationId: fc.option(fc.uint8Array({ minLength: 16, maxLength: 16 }), { nil: undefined }),
    });
    const step = fc.oneof(
      { arbitrary: mutation, weight: 12 },
      { arbitrary: fc.constantFrom('drop', 'drop', 'snapshot', 'reopen', 'copy'), weight: 2 },
    );
    let remainders = 0;
    await fc.assert(
      fc.property(fc.array(step, { minLength: 20, maxLength: 150 }), async (steps) => {
        const fileSystem = createMemoryFileSystem();
        let { engine } = await openOn(fileSystem);
        const { engine: whole } = await openOn(createMemoryFileSystem());
        for (const [index, each] of steps.entries()) {
          if (each === 'drop') await drop(engine, epochMs + index);
          else if (each === 'snapshot') await engine.snapshot();
          else if (each === 'reopen') {
            await engine.close();
            ({ engine } = await openOn(fileSystem));
          } else if (each === 'copy') {
            // As a repair does it, to another member.
            const { engine: copy } = await openOn(createMemoryFileSystem());
            for (const partition of partitions) {
              for (const { record } of engine.scanPartition(partition)) copy.apply(record.bytes);
            }
            expect(digestsOf(copy)).toEqual(digestsOf(engine));
          } else {
            const { key, value, lifetime, operationId } = each;
            const expiresAtMs =
              value === undefined || lifetime === undefined ? undefined : epochMs + index + lifetime;
            const record = encodeRecord({
              ...{ key: bytesOf(key), value: bytesOf(value ?? ''), tombstone: value === undefined },
              ...{ version: { timestamp: stamp(index + 1), node: 1 }, expiresAtMs, operationId },
            });
            engine.apply(record);
            whole.apply(record);
          }
        }
        expect(digestsOf(engine)).toEqual(digestsOf(whole));
        for (const partition of partitions) {
          const records = [...engine.scanPartition(partition)];
          for (const [index, { record: other }] of [...whole.scanPartition(partition)].entries()) {
            const { record } = records[index]!;
            expect([textOf(record.key), compareRecords(record, other)]).toEqual([textOf(other.key), 0]);
            if (record.isRemainder) {
              remainders += 1;
              expect(record.operationId).toEqual(other.operationId);
            } else expect(record.bytes).toEqual(other.bytes);
          }
        }
      }),
      { seed: 16, numRuns: 50 },
    );
    expect(remainders).toBeGreaterThan(50);
  });

  it('are refused with any bit of what is left of them flipped', async () => {
    const { engine } = await openOn(createMemoryFileSystem());
    store(engine, session(1));
    await drop(engine, epochMs + 1);
    const bytes = recordIn(engine, 'session:1').bytes.slice();
    for (let bit = 0; bit < bytes.length * 8; bit += 1) {
      bytes[bit >>> 3]! ^= 1 << (bit & 7);
      expect(() => readRecord(bytes)).toThrow();
      bytes[bit >>> 3]! ^= 1 << (bit & 7);
    }
    expect(readRecord(bytes).isRemainder).toBe(true);
  });
});
