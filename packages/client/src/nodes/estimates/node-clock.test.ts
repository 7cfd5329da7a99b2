import { describe, expect, it } from '@jest/globals';
import { timestampOf } from '@kv/hlc';

import { NodeClock } from './node-clock.js';

/** The node's clock is this far ahead of the monotonic one. */
const offsetMs = 1_800_000_000_000;

describe("the latest time that a node's clock can show", () => {
  it('is unknown before the first answer', () => {
    expect(new NodeClock().latestMsAt(0)).toBe(Infinity);
  });

  it('is not set back by an answer that has waited while the client was busy', () => {
    const clock = new NodeClock();
    clock.observe(timestampOf(offsetMs + 1), 2, 0);
    clock.observe(timestampOf(offsetMs + 11), 200, 10);
    expect(clock.latestMsAt(200)).toBe(offsetMs + 202);
  });

  it('is not set forward by an answer that has waited for a slow disk', () => {
    const clock = new NodeClock();
    clock.observe(timestampOf(offsetMs + 1), 2, 0);
    clock.observe(timestampOf(offsetMs + 199), 200, 10);
    expect(clock.latestMsAt(200)).toBe(offsetMs + 202);
  });

  it.each([-5_000, 5_000])('follows a clock that was set by %i ms', (jumpMs) => {
    const clock = new NodeClock();
    clock.observe(timestampOf(offsetMs + 1), 2, 0);
    clock.observe(timestampOf(offsetMs + jumpMs + 11), 12, 10);
    expect(clock.latestMsAt(12)).toBe(offsetMs + jumpMs + 14);
  });
});
