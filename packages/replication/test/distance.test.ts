import { describe, expect, it } from '@jest/globals';

import type { Health } from '../src/index.js';
import { Source } from '../src/watches/source.js';
import { bytes, createCluster, inTime, type Member } from './model/cluster.js';
import { createCommittingCluster, requestOf } from './model/committing-cluster.js';

const roundTripMs = 250;
const health: Health = {
  ...{ sickness: undefined, turnsAway: () => false, isSilent: () => false, probeNow: () => undefined },
  ...{ avoided: new Set(), roundTripMs: () => roundTripMs, longestRoundTripMs: roundTripMs },
};
const key = bytes('key');
const write = { key, value: key, ttlMs: 0, wantPrevious: true };

/** The second member alone holds a version ahead of the first one's clock, and the third has not answered yet. */
async function contestedCluster() {
  const cluster = await createCluster({ health, skewsMs: [0, 200, 0], updates: 'competing' });
  const [a, b, c] = cluster.members as [Member, Member, Member];
  a.link = c.link = 'down';
  await inTime(cluster, b.coordinator.put({ ...write, consistency: 'one' }));
  await cluster.timers.advanceAsync(30);
  a.link = 'up';
  c.link = 'hangs';
  return { ...cluster, a, c };
}

describe('with members that are 250 ms away', () => {
  it('a write begins no second round until an owner is late by more than its round trip', async () => {
    const { timers, a, c } = await contestedCluster();
    const written = a.coordinator.put({ ...write, consistency: 'quorum' });
    await timers.advanceAsync(roundTripMs + 50);
    expect(c.arrived.write).toBe(1);
    await timers.advanceAsync(roundTripMs);
    expect(c.arrived.write).toBe(2);
    await written;
  });

  it('a ballot to which one owner objects waits for the round trip of the third', async () => {
    const { timers, a } = await contestedCluster();
    void a.coordinator
      .update({ key, update: { kind: 'write', value: key, ttlMs: 0 } })
      .catch(() => undefined);
    await timers.advanceAsync(roundTripMs + 50);
    expect(a.coordinator.counters().failedBallots).toBe(0);
    await timers.advanceAsync(roundTripMs);
    expect(a.coordinator.counters().failedBallots).toBeGreaterThan(0);
  });

  it('an update sends its record to each owner once, before it answers', async () => {
    const cluster = await createCluster({ health, updates: 'competing' });
    const update = { kind: 'write', value: key, ttlMs: 0 } as const;
    const updated = cluster.members[0]!.coordinator.update({ key, update });
    await cluster.settle();
    await updated;
    const copies = () => cluster.members.reduce((sum, { arrived }) => sum + arrived.write, 0);
    expect(copies()).toBe(3);
    await cluster.timers.advanceAsync(100);
    expect(copies()).toBe(3);
  });

  it('a reader waits for a commit whose steps take more than four round trips', async () => {
    const stepMs = 1_100;
    const cluster = await createCommittingCluster({ stepMs, health });
    const result = cluster.send(requestOf({ writes: { x: 'new', y: 'new' } }));
    await cluster.pass(stepMs + 30);
    expect(await cluster.get('x')).toBe('new');
    expect(await inTime(cluster, result)).toMatchObject({ applied: true });
  });

  it('a source of a watch is late only after its round trip', async () => {
    const { timers } = await createCluster();
    let isLate = false;
    const source = new Source(
      { member: 2, epoch: 1, isBatched: false },
      {
        ...{ timers, travelMs: () => roundTripMs, onEnd: () => undefined },
        ask: () => new Promise(() => undefined),
        onLate: () => (isLate = true),
      },
    );
    void source.ping();
    await timers.advanceAsync(roundTripMs + 50);
    expect(isLate).toBe(false);
    await timers.advanceAsync(100);
    expect(isLate).toBe(true);
  });
});
