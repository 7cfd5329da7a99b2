import { describe, expect, it } from '@jest/globals';

import { beating, founded, joined, plannerOf } from '../test/views.js';
import { transitShortagesOf } from './capacity.js';
import { forecast } from './forecast.js';
import type { Heartbeat } from './heartbeat.js';
import { spreadAfterRebalance, spreadOf } from './spread.js';
import { finalView, rebalanced, withFactor, without } from './successors.js';
import type { View } from './view.js';

const scattered = founded('abcdef');
const grouped = finalView(rebalanced(scattered), []);
const seven = [1, 2, 3, 4, 5, 6, 7];
/** The six founders are in this state, and the newcomer is well. */
const allOf = (state: Partial<Heartbeat>) =>
  beating(seven, Object.fromEntries(seven.slice(0, 6).map((member) => [member, state])));
const receivers = (joint: View) =>
  forecast(joint, joint, beating([]))
    .moves.filter(({ partitionsReceived }) => partitionsReceived > 0)
    .map(({ id }) => id);

describe('a cluster with scattered partitions', () => {
  it('moves only what a newcomer gets', () => {
    expect(receivers(plannerOf(joined(scattered, 'g')).step(beating(seven), 0)!)).toEqual(['g']);
  });

  it('is grouped by a rebalance, as the doctor foresees, and a second one does nothing', () => {
    const gain = { replicaSets: 2, fatalPairShare: 6 / 15 };
    expect(spreadOf(scattered.layout).fatalPairShare).toBe(1);
    expect([spreadAfterRebalance(scattered.layout, scattered.members), spreadOf(grouped.layout)]).toEqual([
      gain,
      gain,
    ]);
    expect(spreadAfterRebalance(grouped.layout, grouped.members)).toBeUndefined();
    expect(rebalanced(grouped)).toBe(grouped);
  });

  it('needs room for old and new partitions while it is rebalanced', () => {
    const joint = rebalanced(scattered);
    expect(transitShortagesOf(joint, allOf({ memoryBytesMax: 7_000 }))).not.toEqual([]);
    expect(transitShortagesOf(joint, allOf({ memoryBytesMax: 12_800 }))).toEqual([]);
  });
});

describe('a cluster with few replica sets', () => {
  it('keeps them few through a join, a removal and a change of the factor', () => {
    const grown = finalView(plannerOf(joined(grouped, 'g')).step(beating(seven), 0)!, []);
    const shrunk = finalView(without(grown, ['b']), []);
    const raised = finalView(
      withFactor(shrunk, 4, () => true),
      [],
    );
    expect([grown, shrunk, raised].map(({ layout }) => spreadOf(layout).replicaSets)).toEqual([5, 2, 3]);
  });

  it.each([
    ['memory', { memoryBytesMax: 6_400 }],
    ['disks', { headroom: { putBytes: 0, missedBytes: 0, isDiskFull: true } }],
  ])('grows with full %s, by moving partitions to the newcomer alone', (_, full) => {
    const waiting = joined(grouped, 'g');
    expect(receivers(plannerOf(waiting).step(beating(seven), 0)!).length).toBeGreaterThan(1);
    expect(receivers(plannerOf(waiting).step(allOf(full), 0)!)).toEqual(['g']);
  });

  it('does not take what members receive during a change for growth of the data', () => {
    const joint = plannerOf(joined(grouped, 'g')).step(beating(seven), 0)!;
    const swollen = Object.fromEntries(
      joint.members
        .filter(({ id }) => receivers(joint).includes(id))
        .map(({ number }) => [number, { memoryBytes: 9_000, partitionsLeft: 1 }]),
    );
    const heartbeats = beating(seven, { ...swollen, 7: { memoryBytesMax: 5_700, partitionsLeft: 1 } });
    expect(plannerOf(joint).step(heartbeats, 0)).toBeUndefined();
  });
});
