import { expect, it } from '@jest/globals';

import { LimitController } from './limit-controller.js';

function openController() {
  const controller = new LimitController(256);
  let nowMs = 0;
  const limitAfter = (intervals: number, demand = Infinity) => {
    for (let passed = 0; passed < intervals; passed += 1)
      controller.adjust({ nowMs: (nowMs += 100), loopDelayMs: 0, demand });
    return controller.limit;
  };
  return { controller, limitAfter };
}

it('the limit does not grow until an answer tells the delay of the home of a forwarded update', () => {
  const { controller, limitAfter } = openController();
  controller.forwarding(0);
  expect(limitAfter(7)).toBe(384);
  controller.heard(0);
  expect(limitAfter(1)).toBe(576);
});

it('a forwarded update that is stuck holds the limit for a second only', () => {
  const { controller, limitAfter } = openController();
  controller.forwarding(0);
  expect(limitAfter(10)).toBe(576);
});

it('the limit stays near what is used', () => {
  expect(openController().limitAfter(100, 1_000)).toBeLessThanOrEqual(3_000);
});

it('a node whose loop is delayed twice by little work is slow for a second, and its limit grows slowly', () => {
  const controller = new LimitController(256);
  controller.adjust({ nowMs: 0, loopDelayMs: 12, demand: Infinity });
  expect(controller.isSlowAt(0)).toBe(false);
  controller.adjust({ nowMs: 100, loopDelayMs: 12, demand: Infinity });
  expect(controller.limit).toBeCloseTo(1.1 * 384);
  expect([controller.isSlowAt(1_100), controller.isSlowAt(1_101)]).toEqual([true, false]);
});

it('a node is not slow if much work delays its loop, or if the delay is that of a home', () => {
  const { controller, limitAfter } = openController();
  limitAfter(6);
  for (const nowMs of [700, 800]) controller.adjust({ nowMs, loopDelayMs: 25, demand: Infinity });
  for (let nowMs = 900; nowMs <= 1_500; nowMs += 100) {
    controller.heard(100);
    controller.adjust({ nowMs, loopDelayMs: 0, demand: Infinity });
  }
  expect([controller.limit, controller.isSlowAt(1_500)]).toEqual([256, false]);
});
