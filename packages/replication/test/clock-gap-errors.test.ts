import { expect, it } from '@jest/globals';

import { bytes, createCluster, inTime } from './model/cluster.js';

const peersAhead = {
  size: 0,
  disputeWith: () => undefined,
  gapToSlowestPeer: () => ({ aheadId: 'a', behindId: 'c', gapMs: 9_000 }),
  isOwnClockConfirmed: () => Promise.resolve(true),
};

it('an update at `all` that an owner refuses for its clock names the gap between the clocks', async () => {
  const cluster = await createCluster({ peersAhead, skewsMs: [0, 0, -9_000], updates: 'competing' });
  const key = bytes('key');
  const update = { kind: 'write', value: key, ttlMs: 0 } as const;
  const updated = cluster.members[0]!.coordinator.update({ key, update, waitsForAll: true });
  await expect(inTime(cluster, updated)).rejects.toThrow('the clock of a is 9000 ms ahead of the clock of c');
});
