import { describe, expect, it } from '@jest/globals';
import { createHybridLogicalClock, type Timestamp } from '@kv/hlc';
import { hashKey, openEngine, type RecordView } from '@kv/storage';
import { createManualClock, createManualTimers } from '@kv/testing';

import { bytes } from '../../test/model/cluster.js';
import { at, epochMs, recordAt, version } from '../../test/model/core-harness.js';
import { recentPromiseMs, rememberedVersionsMax } from '../limits.js';
import { VersionMemory } from './version-memory.js';

const key = bytes('k');
const denial = { firstPromise: Infinity };

async function setUp() {
  const clock = createManualClock({ nowMs: epochMs + 100 });
  const engine = await openEngine(
    { directory: ':memory:', partitions: 1, snapshotIntervalMs: 0 },
    { fileSystem: undefined as never, clock, timers: createManualTimers(clock) },
  );
  await engine.allowTransactions();
  let epoch = 1;
  const view = { epoch: () => epoch, owns: () => true, incarnations: () => [] };
  const ports = { engine, hlc: createHybridLogicalClock({}, { clock }), view };
  let memory = new VersionMemory(ports);
  const apply = (record: RecordView, areWriteBacks: boolean) =>
    memory.noteApplied([record], { areWriteBacks }, () => engine.apply([record]));
  return {
    clock,
    engine,
    memory,
    store: (tick: number, options = {}) => void apply(recordAt(tick, options), false),
    /** Returns whether the write-back counts. */
    writeBack: (tick: number) => apply(recordAt(tick), true).denied === undefined,
    promise: (tick: number) => {
      engine.promises.keep(key, version(tick));
      memory.notePromise(hashKey(key), version(tick));
    },
    objectionTo: (tick: number) => memory.objectionTo({ key, version: version(tick), epoch }),
    recall: (tick: number, node?: number) => memory.recall({ key, version: version(tick, node), epoch }),
    restart: () => void (memory = new VersionMemory(ports)),
    adoptView: () => void (epoch += 1),
  };
}

describe('the objection of a coordinator to a proposed version', () => {
  it('is raised up to the version of its record, and not above', async () => {
    const { store, objectionTo } = await setUp();
    store(20);
    expect([19, 20, 21].map(objectionTo)).toEqual(['unstored', 'unstored', undefined]);
  });

  it('is raised up to the purge floor', async () => {
    const { engine, objectionTo } = await setUp();
    await engine.purging.enter(at(20));
    expect([19, 21].map(objectionTo)).toEqual(['unstored', undefined]);
  });

  it('names a recent promise as contention, and applies only below an old one', async () => {
    const { clock, promise, objectionTo } = await setUp();
    promise(20);
    expect([19, 21].map(objectionTo)).toEqual(['contended', 'contended']);
    clock.advance(recentPromiseMs);
    expect([19, 21].map(objectionTo)).toEqual(['unstored', undefined]);
  });

  it('is raised by a suspect, and in another epoch', async () => {
    const { engine, memory, objectionTo } = await setUp();
    expect(memory.objectionTo({ key, version: version(20), epoch: 2 })).toBe('unstored');
    await engine.beginIncarnation(3);
    expect(objectionTo(20)).toBe('unstored');
  });
});

describe('an owner that is asked to recall a version', () => {
  it('has seen it if it was stored, also after a newer record', async () => {
    const { store, recall } = await setUp();
    store(20);
    expect(await recall(20)).toBe('seen');
    store(30);
    expect(await recall(20)).toBe('seen');
  });

  it('has seen it if it has acknowledged its write-back below a newer record', async () => {
    const { store, writeBack, recall } = await setUp();
    store(30);
    expect(writeBack(20)).toBe(true);
    expect(await recall(20)).toBe('seen');
  });

  it('denies it if it came as a write after a newer record', async () => {
    const { store, recall } = await setUp();
    store(30);
    store(20);
    expect(await recall(20)).toEqual(denial);
  });

  it('does not mistake the same timestamp of another node or key for it', async () => {
    const { store, recall } = await setUp();
    store(20, { node: 2 });
    store(20, { key: 'other' });
    store(30);
    expect(await recall(20)).toEqual(denial);
  });

  it('is unsure without a newer record, because the version may still come', async () => {
    const { store, recall } = await setUp();
    store(10);
    expect(await recall(20)).toBe('unsure');
  });

  it('tells its lowest promise above the version', async () => {
    const { store, promise, recall } = await setUp();
    for (const tick of [10, 25, 40]) promise(tick);
    store(50);
    expect(await recall(20)).toEqual({ firstPromise: at(25) });
    expect(await recall(45)).toEqual(denial);
  });

  it('tells a promise that lies below the purge floor, and no other', async () => {
    const { engine, store, promise, recall } = await setUp();
    store(10);
    promise(22);
    store(50);
    await engine.purging.enter(at(30));
    expect(await recall(20)).toEqual({ firstPromise: at(22) });
    expect(await recall(25)).toEqual(denial);
  });

  it.each(['restart', 'adoptView'] as const)('is unsure below its newest record after %s', async (event) => {
    const owner = await setUp();
    owner.store(30);
    owner[event]();
    owner.store(50);
    expect(await owner.recall(20)).toBe('unsure');
    expect(await owner.recall(40)).toEqual(denial);
  });

  it('is unsure while it is a suspect', async () => {
    const { engine, store, recall } = await setUp();
    store(30);
    await engine.beginIncarnation(3);
    expect(await recall(20)).toBe('unsure');
  });

  it('finds a stamp and a promise that each lie among thousands of older ones', async () => {
    const { memory, store, promise, recall } = await setUp();
    const noteOlder = () => {
      for (let count = 0; count < 3_000; count += 1) memory.notePromise(0, version(10));
    };
    for (const note of [() => store(20), () => promise(25), () => promise(40), () => store(50)]) {
      noteOlder();
      note();
    }
    expect(await recall(20)).toBe('seen');
    expect(await recall(22)).toEqual({ firstPromise: at(25) });
  });

  it('remembers a fixed number of stamps, and is unsure about one that it has dropped', async () => {
    const { memory, store, recall } = await setUp();
    store(20);
    store(30);
    const noteOther = (index: number) =>
      memory.notePromise(0, { timestamp: (at(40) + index) as Timestamp, node: 1 });
    for (let index = 2; index < rememberedVersionsMax; index += 1) noteOther(index);
    expect(await recall(20)).toBe('seen');
    noteOther(0);
    expect(await recall(20)).toBe('unsure');
    expect(await recall(25)).toEqual(denial);
  });
});

describe('an owner that has denied a version', () => {
  it('lets no write-back up to that version count, and goes on denying it', async () => {
    const { store, writeBack, recall } = await setUp();
    store(30);
    await recall(20);
    expect([20, 21].map(writeBack)).toEqual([false, true]);
    expect(await recall(20)).toEqual(denial);
  });

  it('keeps that promise after a restart', async () => {
    const { store, writeBack, recall, restart } = await setUp();
    store(30);
    await recall(20);
    restart();
    expect(writeBack(20)).toBe(false);
  });
});
