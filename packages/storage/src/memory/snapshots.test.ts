import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { describe, expect, it } from '@jest/globals';

import { Snapshots } from './snapshots.js';
import { SegmentedMemory } from './segmented-memory.js';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

describe('the snapshots of a memory', () => {
  const created = () => {
    const memory = new SegmentedMemory({ partitions: 1, retainTombstones: false });
    let timestamp = 0;
    const put = (): void => {
      memory.put(Uint8Array.of(1), new Uint8Array(5_000), (timestamp += 1), 0, 0);
    };
    put();
    return { snapshots: new Snapshots(memory), put };
  };

  it('keep nothing once they are released', () => {
    const { snapshots, put } = created();
    const snapshot = snapshots.now();
    snapshot.retain();
    snapshot.retain();
    put();
    snapshot.release();
    expect(snapshots.bytes).toBeGreaterThan(5_000);
    snapshot.release();
    expect([snapshots.bytes, snapshot.bytes]).toEqual([0, 0]);
  });

  it('that nobody holds any more are forgotten, though nobody released them', async () => {
    const { snapshots, put } = created();
    // Create the snapshot in another function, so that this frame does not hold it.
    const leak = (): void => {
      snapshots.now().retain();
    };
    leak();
    put();
    expect(snapshots.bytes).toBeGreaterThan(5_000);
    // What was looked at through a weak reference lives until the turn ends.
    await new Promise((resolve) => void setImmediate(resolve));
    collectGarbage();
    put();
    expect(snapshots.bytes).toBe(0);
  });
});
