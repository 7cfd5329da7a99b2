import { expect, it } from '@jest/globals';

import { drawPlan, runPlan } from '../src/index.js';

it.each(['disk-no-descriptors', 'disk-files-held'] as const)(
  'no node stops, and every guarantee holds, under the fault %s',
  async (kind) => {
    const drawn = drawPlan(1, { nodes: 3, profile: 'disks' });
    // Two of the faults outlast the retries, and so block a majority.
    const faults = [2_000, 9_000, 9_000].map((durationMs, id) => ({
      id,
      kind,
      durationMs,
      target: id,
      atMs: 2_000,
      other: 0,
      amount: 0,
    }));
    const cluster = { ...drawn.cluster, snapshotIntervalMs: 1_000 };
    const { violations, trace } = await runPlan({ ...drawn, cluster, faults }, { readable: true });
    expect(violations).toEqual([]);
    expect(JSON.stringify(trace)).toContain('a snapshot failed');
    expect(JSON.stringify(trace)).not.toContain('has to stop');
  },
  120_000,
);
