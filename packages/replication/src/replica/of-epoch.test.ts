import { describe, expect, it } from '@jest/globals';

import type { Replica } from '../messages/replica.js';
import { replicaOfEpoch } from './of-epoch.js';

function setUp() {
  const state = { isCurrent: true, calls: 0 };
  const replica = new Proxy({} as Replica, { get: () => () => Promise.resolve((state.calls += 1)) });
  return { state, replica: replicaOfEpoch(replica, () => state.isCurrent) };
}

const refusal = { code: 'wrong-epoch', outcome: 'not-applied' };

describe('rule *Epochs*: once the epoch is over', () => {
  it.each(Object.keys(setUp().replica) as (keyof Replica)[])(
    '%s does not reach the records',
    async (name) => {
      const { state, replica } = setUp();
      await expect(replica[name]({} as never)).resolves.toBe(1);
      state.isCurrent = false;
      await expect(replica[name]({} as never)).rejects.toMatchObject(refusal);
      expect(state.calls).toBe(1);
    },
  );

  it('a range that was being read is refused, since its partitions may have been let go', async () => {
    const { state, replica } = setUp();
    const reading = replica.readRange({} as never);
    state.isCurrent = false;
    await expect(reading).rejects.toMatchObject(refusal);
  });
});
