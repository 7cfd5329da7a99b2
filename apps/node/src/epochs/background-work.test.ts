import { expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { type BackgroundParts, createLinkWindows } from './background-work.js';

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
