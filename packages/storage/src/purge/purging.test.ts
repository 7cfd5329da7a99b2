import { describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';
import { createMemoryFileSystem, createSeededRandom } from '@kv/testing';

import {
  bytesOf,
  epochMs,
  type Mutation,
  openOn,
  read,
  recordOf,
  stamp,
  store,
} from '../../test/engine-harness.js';

const floor = timestampOf(epochMs + 1_000);
const late = 2_000 * 4_096;
const options = { partitions: 1, damage: 'rebuild' } as const;

async function holding(mutations: readonly Mutation[]) {
  const disk = createMemoryFileSystem();
  const { engine } = await openOn(disk, options);
  for (const mutation of mutations) store(engine, mutation);
  return { engine, disk };
}

async function purged() {
  const held = await holding([
    { key: 'kept', value: 'v', order: 1 },
    { key: 'deleted', value: 'v', order: 2 },
    { key: 'deleted', order: 3 },
    { key: 'expired', value: 'v', order: 4, expiresAtMs: epochMs + 999 },
    { key: 'expires', value: 'v', order: 5, expiresAtMs: epochMs + 1_000 },
    { key: 'late', order: late },
  ]);
  await held.engine.purging.enter(floor);
  held.engine.purging.purge(0, floor);
  await held.engine.purging.flush();
  return held;
}

describe('purging', () => {
  it('frees what was deleted or had expired below the floor, also after a crash', async () => {
    const { engine, disk } = await purged();
    for (const each of [engine, (await openOn(disk.crash(), options)).engine]) {
      const values = ['kept', 'deleted', 'expired', 'expires', 'late'].map((key) => read(each, key));
      expect(values).toEqual(['v', undefined, undefined, 'v', null]);
      expect([each.purging.floor, each.purging.purgedBelow(0), each.ceiling]).toEqual([floor, floor, floor]);
      expect(each.purging.remainderBytes).toBe(recordOf({ key: 'late', order: late }).length);
    }
  });

  it('does not vouch for a partition in which a damaged tombstone bares a value', async () => {
    const { engine, disk } = await purged();
    await engine.close();
    const log = disk.paths().find((path) => path.includes('log-'))!;
    disk.flip(log, 8 * Buffer.from(disk.contents(log)).lastIndexOf('deleted'));
    const { engine: damaged } = await openOn(disk, options);
    expect(read(damaged, 'deleted')).toBe('v');
    await damaged.snapshot();
    for (const { purging } of [damaged, (await openOn(disk.crash(), options)).engine]) {
      expect([purging.floor, purging.purgedBelow(0)]).toEqual([floor, 0]);
    }
  });

  it('has a discarded record gone for good before its partition counts again', async () => {
    const { engine, disk } = await holding([{ key: 'stale', value: 'v', order: 1 }]);
    await engine.markSuspect([0]);
    engine.purging.discard(bytesOf('stale'));
    await engine.clearSuspect([0]);
    expect(read((await openOn(disk.crash(), options)).engine, 'stale')).toBeUndefined();
  });

  it('takes the digests of the moment of the promise, whatever is written while it does', async () => {
    const mutations = Array.from({ length: 9_000 }, (_, order) => ({ key: `k${order}`, value: 'v', order }));
    const [quiet, busy] = [await holding(mutations), await holding(mutations)];
    const random = createSeededRandom(1);
    const entered = busy.engine.purging.enter(stamp(8_000));
    for (let turn = 0; turn < 8; turn += 1) {
      for (let count = 0; count < 500; count += 1) {
        busy.engine.apply(
          recordOf({ key: `k${random.below(12_000)}`, order: random.below(12_000), node: 2 }),
        );
      }
      await new Promise(setImmediate);
    }
    const expected = await quiet.engine.purging.enter(stamp(8_000));
    expect(await entered).toEqual(expected);
    expect(await busy.engine.purging.enter(stamp(8_000))).not.toEqual(expected);
  });
});
