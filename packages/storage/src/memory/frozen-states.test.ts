import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { describe, expect, it } from '@jest/globals';

import { FrozenStates } from './frozen-states.js';
import { SegmentedMemory } from './segmented-memory.js';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

describe('the frozen states of a memory', () => {
  const created = () => {
    const memory = new SegmentedMemory({ partitions: 1, retainTombstones: false });
    let timestamp = 0;
    const put = (): void => {
      memory.put(Uint8Array.of(1), new Uint8Array(5_000), (timestamp += 1), 0, 0);
    };
    put();
    return { frozenStates: new FrozenStates(memory), put };
  };

  it('keep nothing once they are released', () => {
    const { frozenStates, put } = created();
    const state = frozenStates.now();
    state.retain();
    state.retain();
    put();
    state.release();
    expect(frozenStates.bytes).toBeGreaterThan(5_000);
    state.release();
    expect([frozenStates.bytes, state.bytes]).toEqual([0, 0]);
  });

  it('that nobody holds any more are forgotten, though nobody released them', async () => {
    const { frozenStates, put } = created();
    // Create the frozen state in another function, so that this frame does not hold it.
    const leak = (): void => {
      frozenStates.now().retain();
    };
    leak();
    put();
    expect(frozenStates.bytes).toBeGreaterThan(5_000);
    // What was looked at through a weak reference lives until the turn ends.
    await new Promise((resolve) => void setImmediate(resolve));
    collectGarbage();
    put();
    expect(frozenStates.bytes).toBe(0);
  });
});
