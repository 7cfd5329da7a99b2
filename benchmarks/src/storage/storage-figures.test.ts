import { describe, expect, it } from '@jest/globals';

import { reportOf } from './report.js';
import { keyFiguresOf } from './storage-figures.js';
import type { SystemName } from './systems/system.js';
import type { Measurement } from './task.js';

const measured = (system: SystemName, round: number, getPerSecond: number): Measurement => ({
  ...{ step: 'primitives', label: '', part: 'primitives', system, round, keys: 'bytes', keyCount: 1e6 },
  ...{ valueBytes: 100, durability: 'os', seconds: 3, seed: 1, time: 'wall' },
  figures: { getPerSecond, loadPerSecond: 1, overwritePerSecond: 1 },
});

describe('the key figures of the embedded store', () => {
  it('leave out what was not measured', () => {
    const figures = keyFiguresOf([measured('kv', 1, 1.3e6), measured('map', 1, 1e6)]);
    expect(figures.map(({ name }) => name)).toEqual(['get, × Map', 'overwrite, × Map', 'load, × Map']);
  });

  it('are the median of the rounds, with the least and the most', () => {
    const rounds = [1.4e6, 0.5e6, 1.3e6].flatMap((ours, index) => [
      measured('kv', index + 1, ours),
      measured('map', index + 1, 1e6),
    ]);
    expect(reportOf(rounds)).toContain('| get, × Map | **1.30** [0.50–1.40] |\n');
  });
});
