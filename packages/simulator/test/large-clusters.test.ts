import { expect, it } from '@jest/globals';

import { drawPlan, runPlan } from '../src/index.js';
import { growCluster, type Join } from '../src/runner/grow.js';

it('a cluster grows under load, with partitions that change all their owners at once', async () => {
  const joins: Join[] = [];
  const options = { seed: 1, founders: 6, nodes: 8, partitions: 64 };
  expect(await growCluster({ ...options, onJoined: (join) => joins.push(join) })).toEqual([]);
  expect(joins.map(({ partitionsHandedOver }) => partitionsHandedOver > 0)).toEqual([true, true]);
}, 120_000);

it('a profile runs twelve founders under faults and changes of members', () => {
  const { cluster, faults } = drawPlan(63, { profile: 'large' });
  expect(cluster.founders).toBe(12);
  expect(new Set(faults.map(({ kind }) => kind.startsWith('staged-'))).size).toBe(2);
});

it('a scattered cluster stays so if nobody asks for a rebalance', async () => {
  const plan = { ...drawPlan(95, { profile: 'rebalance' }), faults: [], safetyMs: 2_000 };
  expect(await runPlan(plan)).toMatchObject({ rebalances: 0, changes: 0, violations: [] });
}, 120_000);
