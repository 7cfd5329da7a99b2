import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createSeededRandom } from '@kv/testing';

import { Window, type Windowed } from './window.js';

const nowMs = 300;

describe('a refusal cuts a little used window to one and a half times the cost in flight', () => {
  it.each([0, 1, 2])('if %i checks have overtaken the attempts', (checks) => {
    const window = createWindow();
    const attempts = send(window, 8);
    for (let check = 0; check < checks; check += 1)
      for (const attempt of attempts) window.overtaken(attempt, nowMs);
    window.refused(attempts[0]!, nowMs);
    for (const attempt of attempts) window.leave(attempt);
    expect(send(window, 50)).toHaveLength(12);
  });

  it('without the overtaken attempts that have ended', () => {
    const window = createWindow();
    const attempts = send(window, 8);
    for (const attempt of attempts) window.overtaken(attempt, nowMs);
    for (const attempt of attempts.slice(4)) window.leave(attempt);
    window.refused(attempts[0]!, nowMs);
    for (const attempt of attempts.slice(0, 4)) window.leave(attempt);
    expect(send(window, 50)).toHaveLength(6);
  });
});

function createWindow(): Window {
  const clock = createManualClock();
  return new Window({ clock, timers: createManualTimers(clock), random: createSeededRandom(1) });
}

/** Offers this many updates to the window, and returns those that may be sent at once. */
function send(window: Window, count: number): Windowed[] {
  const updates = Array.from({ length: count }, () => ({
    ...{ bytes: 0, answerBytes: 0, countedCost: 0, countedBytes: 0 },
    ...{ sentAtMs: 0, endsAtMs: 5_000, place: undefined },
    costWith: () => 5,
    released: () => undefined,
  }));
  return updates.filter((update) => window.enter(update, false, nowMs));
}
