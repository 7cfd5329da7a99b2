import { describe, expect, it } from '@jest/globals';

import {
  minimum,
  profilesWithFastWrites,
  seedsOfFullRun,
  shortOfFastWrites,
  shortOfMinimum,
} from './minimum.js';

describe('the minimum of a full run', () => {
  it('is satisfied by exactly so much', () => {
    expect(shortOfMinimum(minimum)).toBeUndefined();
  });

  it('names every figure that is below', () => {
    for (const name of Object.keys(minimum) as (keyof typeof minimum)[]) {
      const short = shortOfMinimum({ ...minimum, [name]: minimum[name] - 1 });
      expect(short).toBe(`${name} ${minimum[name] - 1} of ${minimum[name]}`);
    }
  });

  it('is lower for a light run, but never zero', () => {
    const summary = { ...minimum, seeds: minimum.seeds / 4, rebalances: 0 };
    expect(shortOfMinimum(summary, { light: true })).toBe('rebalances 0 of 1');
  });

  it('names a profile in which no write took the fast path', () => {
    const reports = profilesWithFastWrites.map((profile) => ({ profile, fastWrites: 1 }));
    expect(shortOfFastWrites(reports)).toBeUndefined();
    const without = reports.map((each) => ({ ...each, fastWrites: Number(each.profile !== 'members') }));
    expect(shortOfFastWrites(without)).toBe('no fast write in members');
  });

  it('is within reach of the seeds of a full run', () => {
    expect(seedsOfFullRun).toBeGreaterThanOrEqual(minimum.seeds);
  });
});
