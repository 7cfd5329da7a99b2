import { describe, expect, it } from '@jest/globals';
import { createRecordingLogger } from '@kv/testing';

import { Absentees, type AbsenteesPorts } from './absentees.js';
import type { Report } from './proof.js';

/** Member 1 of six, whose memory is short above 80 bytes. */
function setUp(away: number[]) {
  const state = { away, usedBytes: 81, canSpare: true, leftOut: [] as number[] };
  const absentees = new Absentees(
    { peers: [2, 3, 4, 5, 6], withoutSeveral: { usedBytesMax: 80, canSpare: () => state.canSpare } },
    {
      engine: { stats: () => ({ memoryUsedBytes: state.usedBytes }), purging: {} },
      logger: createRecordingLogger(),
      membership: {
        isLeftOut: (member: number) => state.leftOut.includes(member),
        leaveOut: (member: number) => Promise.resolve(state.leftOut.push(member)),
      },
    } as unknown as AbsenteesPorts,
    { isAway: (member: number) => state.away.includes(member) },
  );
  const report = { absent: away, suspects: new Set() } as unknown as Report;
  const endRound = () => absentees.leaveOut(Array.from({ length: 6 - away.length }, () => report));
  return { state, absentees, endRound };
}

describe('rule *Absent owners*', () => {
  it('leaves each of several members out once', async () => {
    const { state, endRound } = setUp([3, 5, 6]);
    state.leftOut.push(5);
    await endRound();
    await endRound();
    expect(state.leftOut).toEqual([5, 3, 6]);
  });

  it.each([
    ['memory is not short', { usedBytes: 80 }],
    ['the cluster cannot spare them', { canSpare: false }],
    ['one of them has come back during the round', { away: [3] }],
  ])('leaves none of several members out if %s', async (_, change) => {
    const { state, absentees, endRound } = setUp([3, 6]);
    Object.assign(state, change);
    expect(absentees.needRound()).toBe(false);
    await endRound();
    expect(state.leftOut).toEqual([]);
  });

  it('leaves one member out without the conditions for several, and at the usual pace', async () => {
    const { state, absentees, endRound } = setUp([3]);
    expect(absentees.needRound()).toBe(false);
    Object.assign(state, { usedBytes: 0, canSpare: false });
    await endRound();
    expect(state.leftOut).toEqual([3]);
  });

  it('hurries one round to leave several members out, and one to purge without them', async () => {
    const { absentees, endRound } = setUp([3, 6]);
    const needs = [];
    for (let round = 0; round < 3; round += 1) {
      needs.push(absentees.needRound());
      absentees.enterRound();
      expect(absentees.needRound()).toBe(false);
      await endRound();
    }
    expect(needs).toEqual([true, true, false]);
  });
});
