import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers, createSeededRandom } from '@kv/testing';

import { Window, type Windowed } from './window.js';

const nowMs = 300;

describe('a refusal shrinks a little-used window to 1.5 times the cost in flight', () => {
  it.each([0, 1, 2])('if %i checks have overtaken the attempts', (checks) => {
    const window = createWindow();
    const attempts = send(window, 8);
    for (let check = 0; check < checks; check += 1)
      for (const attempt of attempts) window.overtaken(attempt, nowMs);
    window.refused(attempts[0]!, nowMs);
    for (const attempt of attempts) window.leave(attempt);
    expect(send(window, 50)).toHaveLength(12);
  });

  it('and does not count overtaken attempts that have ended', () => {
    const window = createWindow();
    const attempts = send(window, 8);
    for (const attempt of attempts) window.overtaken(attempt, nowMs);
    for (const attempt of attempts.slice(4)) window.leave(attempt);
    window.refused(attempts[0]!, nowMs);
    for (const attempt of attempts.slice(0, 4)) window.leave(attempt);
    expect(send(window, 50)).toHaveLength(6);
  });
});

it('a refusal takes back the growth that an overtaken read has caused', () => {
  const roomAfterRefusals = (isWrite: boolean): number => {
    const window = createWindow();
    const offered = offer(window, 200, { isWrite });
    const attempts = offered.filter(({ place }) => place === undefined);
    for (const attempt of attempts) window.overtaken(attempt, nowMs);
    for (const attempt of attempts.slice(0, 26)) window.refused(attempt, nowMs);
    for (const attempt of offered) window.leave(attempt);
    return send(window, 200).length;
  };
  expect([roomAfterRefusals(false), roomAfterRefusals(true)]).toEqual([37, 78]);
});

it('a write that has travelled for 800 ms narrows the window to what the line carries in 200 ms', () => {
  const window = createWindow();
  const attempts = offer(window, 40);
  window.narrow(attempts[0]!, 200, 800);
  for (const attempt of attempts) window.leave(attempt);
  expect(send(window, 200)).toHaveLength(10);
});

function createWindow(): Window {
  const clock = createManualClock();
  return new Window({ clock, timers: createManualTimers(clock), random: createSeededRandom(1) });
}

/** Offers this many updates to the window, and returns those that may be sent at once. */
function send(window: Window, count: number): Windowed[] {
  return offer(window, count).filter(({ place }) => place === undefined);
}

function offer(window: Window, count: number, traits: Partial<Windowed> = {}): Windowed[] {
  const updates = Array.from({ length: count }, () => ({
    ...{ isWrite: true, bytes: 0, answerBytes: 0, countedCost: 0, countedBytes: 0 },
    ...{ sentAtMs: 0, endsAtMs: 5_000, place: undefined },
    costWith: () => 5,
    released: () => undefined,
    ...traits,
  }));
  for (const update of updates) window.enter(update, false, nowMs);
  return updates;
}
