import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { type BackgroundParts, createLinkWindows, keepsQuorumsWithout } from './background-work.js';

it.each([
  ['a far member', 1, { member: 2, roundTripMs: 70, longestRoundTripMs: 70 }],
  [
    'a member of unknown distance, beside a far one,',
    1,
    { member: 2, roundTripMs: 0, longestRoundTripMs: 70 },
  ],
  [
    'a member of unknown distance on a local network',
    3,
    { member: 2, roundTripMs: 0, longestRoundTripMs: 0 },
  ],
  ['a near member', 3, { member: 2, roundTripMs: 1, longestRoundTripMs: 70 }],
  ['the node itself', 3, { member: 1, roundTripMs: 0, longestRoundTripMs: 70 }],
])(
  '%s is sent %i of three large pieces at once',
  async (_, count, { member, roundTripMs, longestRoundTripMs }) => {
    const clock = createManualClock();
    const timers = createManualTimers(clock);
    const health = { roundTripMs: () => roundTripMs, longestRoundTripMs };
    const windows = createLinkWindows({
      clock,
      timers,
      health,
      views: { self: 1 },
    } as unknown as BackgroundParts);
    let sent = 0;
    const call = {
      send: () => new Promise(() => (sent += 1)),
      expectedBytes: () => 500_000,
      movedBytes: () => undefined,
    };
    for (let piece = 0; piece < 3; piece += 1) void windows.run(member, call);
    await timers.advanceAsync(0);
    expect(sent).toBe(count);
  },
);

describe('the guard of quorums (rule *Absent owners*)', () => {
  // The zones are 1, 4, 7 and 2, 5, 8 and 3, 6, 9.
  const members = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  const layout = { replicationFactor: 3, copies: 3, members, owners: members, voters: [1, 2, 3, 4, 8] };

  it.each([
    ['a zone', [1, 4, 7], true],
    ['members of several zones that share no partition', [1, 5, 9], true],
    ['two owners of one partition', [7, 9], false],
    ['a zone and one more member', [3, 6, 9, 5], false],
    ['most voters, although they share no partition', [1, 4, 8], false],
  ])('without %s, %j, is %s', (_, absent, expected) => {
    expect(keepsQuorumsWithout({ layout, next: undefined }, absent)).toBe(expected);
  });

  it('spares nobody during a change of members', () => {
    expect(keepsQuorumsWithout({ layout, next: layout }, [3, 6, 9])).toBe(false);
  });
});
