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
  expect(limitAfter(2)).toBe(384);
  controller.heard(0);
  expect(limitAfter(1)).toBe(576);
});

it('updates for a home that does not answer hold the limit for 300 ms only, and count as no delay', () => {
  const { controller, limitAfter } = openController();
  controller.forwarding(0);
  limitAfter(2);
  controller.forwarding(200);
  expect(controller.delayMsAt(200)).toBe(0);
  expect(limitAfter(1)).toBe(576);
});

it('the limit stays near what is used', () => {
  expect(openController().limitAfter(100, 1_000)).toBeLessThanOrEqual(3_000);
});
