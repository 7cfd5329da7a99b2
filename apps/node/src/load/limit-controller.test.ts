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
