import { describe, expect, it } from '@jest/globals';
import { zeroTimestamp } from '@kv/hlc';
import { createMemoryFileSystem } from '@kv/testing';

import type { StorageEngine } from '../src/engine/engine.js';
import { encodeRecordsInto } from '../src/memory/records/encode-records.js';
import type { EngineOptions } from '../src/options.js';
import { encodeRecord, type RecordFields } from '../src/record/encode-record.js';
import { compareRecords, headOf, readRecord, readRecords } from '../src/record/record.js';
import { DiskReserve } from '../src/reserve/disk-reserve.js';
import {
  bytesOf,
  directory,
  epochMs,
  openOn,
  read,
  recordOf,
  stamp,
  store,
  storeDurably,
} from './engine-harness.js';

const fields = {
  key: bytesOf('key'),
  value: bytesOf('v'.repeat(600)),
  version: { timestamp: stamp(1), node: 2 ** 32 - 1 },
  stamp: { timestamp: stamp(9), node: 3 },
} satisfies RecordFields;

async function opened(options: Partial<EngineOptions> = {}): Promise<StorageEngine> {
  const { engine } = await openOn(createMemoryFileSystem(), options);
  await engine.allowUpdates();
  return engine;
}

describe('a renewed record', () => {
  it.each<Partial<RecordFields>>([
    {},
    { expiresAtMs: epochMs, operationId: new Uint8Array(16).fill(7) },
    { tombstone: true, value: new Uint8Array(0), version: { timestamp: zeroTimestamp, node: 0 } },
  ])('reads back with its version and its stamp (%#)', async (change) => {
    const given = { ...fields, ...change };
    const bytes = new Uint8Array(encodeRecord(given).length);
    encodeRecordsInto(bytes, [given]);
    expect(bytes).toEqual(encodeRecord(given));
    const engine = await opened();
    engine.apply(bytes);
    const { record } = engine.get(given.key)!;
    for (const [name, value] of Object.entries(given)) expect(record).toHaveProperty(name, value);
    expect(headOf(record)).toHaveProperty('version', given.stamp);
    expect([headOf(record).stamp, headOf(record).isRenewed]).toEqual([given.stamp, true]);
  });

  it('is a plain one if its stamp is its version', () => {
    expect(encodeRecord({ ...fields, stamp: { ...fields.version } })).toEqual(
      encodeRecord({ ...fields, stamp: undefined }),
    );
  });

  it('wins, and is purged, by its stamp', async () => {
    const engine = await opened({ partitions: 1 });
    const renewed = recordOf({ key: 'a', order: 9, renews: 1 });
    const plain = recordOf({ key: 'a', value: 'v', order: 5 });
    expect(compareRecords(readRecord(renewed), readRecord(plain))).toBeGreaterThan(0);
    expect([...engine.apply(Buffer.concat([renewed, plain]))]).toMatchObject([
      { kind: 'stored' },
      { kind: 'newer' },
    ]);
    engine.purging.purge(0, stamp(9));
    await engine.purging.flush();
    expect(read(engine, 'a')).toBeNull();
  });

  it('keeps both when its value is left out of a page, or dropped', async () => {
    const engine = await opened({ partitions: 1 });
    const operationId = new Uint8Array(16).fill(7);
    const bytes = encodeRecord({ ...fields, expiresAtMs: epochMs, operationId });
    await engine.durable(engine.apply(bytes).position);
    const digest = engine.digest(0);
    const page = await engine.readRange({}, { recordsMax: 9, bytesMax: 9_999, omitValues: true });
    engine.dropExpired(epochMs);
    const remainder = readRecord(engine.get(fields.key)!.record.bytes);
    for (const { key, value, version, stamp } of [readRecords(page!.records)[0]!, remainder]) {
      expect({ key, value, version, stamp }).toEqual({ ...fields, value: new Uint8Array(0) });
    }
    expect([remainder.operationId, engine.digest(0)]).toEqual([operationId, digest]);
    expect(engine.apply(bytes).kindAt(0)).toBe('already');
  });

  it('passes a full memory and the growth gate', async () => {
    const engine = await opened({ memoryBytesMax: 100_000 });
    const value = 'v'.repeat(200_000);
    expect(engine.apply(recordOf({ key: 'a', value, order: 1 })).at(0)).toMatchObject({
      code: 'memory-full',
    });
    const renewed = recordOf({ key: 'a', value, order: 2, renews: 1 });
    expect(engine.apply(renewed, { growthGate: () => 'memory-full' }).kindAt(0)).toBe('stored');
  });

  it('passes a full disk, and so does its promise', async () => {
    const fileSystem = createMemoryFileSystem();
    const disk = new DiskReserve({ directory }, fileSystem);
    const { engine } = await openOn(fileSystem, { reserves: { disk } });
    await engine.allowUpdates();
    await storeDurably(engine, { key: 'a', value: 'v', order: 1 });
    await disk.fill(0);
    fileSystem.capacityBytes = fileSystem.usedBytes;
    await storeDurably(engine, { key: 'b', value: 'v', order: 2 });
    expect(engine.apply(recordOf({ key: 'c', value: 'v', order: 3 })).at(0)).toMatchObject({
      code: 'disk-full',
    });
    expect(engine.promises.keep(bytesOf('a'), fields.stamp)).toBeUndefined();
    await engine.durable(store(engine, { key: 'a', value: 'v', order: 9, renews: 1 }));
    await engine.close();
  });
});
