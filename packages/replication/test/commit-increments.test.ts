import { describe, expect, it } from '@jest/globals';

import { promised } from '../src/coordinator/caller.js';
import { type CommitResult, soundDecisions } from '../src/index.js';
import { bytes, inTime, textOf } from './model/cluster.js';
import { createWatchingCluster } from './model/watching-cluster.js';

/** Adds 5 to two new counters. Each prepare runs again after a pause, as it does when its first ballot has reached only one owner. */
async function incrementWithRepeats({ ttlMs, pauseMs }: Record<'ttlMs' | 'pauseMs', number>) {
  const cluster = await createWatchingCluster({
    decisions: {
      ...soundDecisions,
      merges: () => false,
      runStep: async (step, submit) => {
        if (step.update.kind !== 'prepare') return submit(step);
        await submit(step);
        await new Promise<void>((resolve) => cluster.timers.after(pauseMs, resolve));
        return submit(step);
      },
    },
  });
  const { coordinator } = cluster.members[1]!;
  const writes = ['x', 'y'].map((key) => ({ key: bytes(key), value: bytes('5'), ttlMs, isIncrement: true }));
  const committing = promised<CommitResult>(
    (caller) => coordinator.submit.commit({ checks: [], writes }, {}, caller),
    undefined,
  );
  const result = await inTime(cluster, committing);
  const read = await inTime(cluster, coordinator.get({ key: bytes('x'), consistency: 'quorum' }));
  return { result, stored: read.found ? textOf(read.value) : undefined };
}

describe('rule *Commit increments*: a prepare that runs again', () => {
  it('adds only once, and reports the sum in its intent', async () => {
    const { result, stored } = await incrementWithRepeats({ ttlMs: 0, pauseMs: 1 });
    expect([result.sums?.map(textOf), stored]).toEqual([['5', '5'], '5']);
  });

  it('disturbs its commit if the sum has expired meanwhile', async () => {
    const { result } = await incrementWithRepeats({ ttlMs: 10, pauseMs: 50 });
    expect(result).toMatchObject({ applied: false, failedKeys: [] });
  });
});
