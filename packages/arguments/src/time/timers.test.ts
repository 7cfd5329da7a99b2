import { expect, it } from '@jest/globals';

import { nextTurn, sleep } from './timers.js';

it('sleep and nextTurn resolve when the given timers call back', async () => {
  const callbacks = new Map<number | 'turn', () => void>();
  const timers = {
    after(delayMs: number, callback: () => void) {
      callbacks.set(delayMs, callback);
      return () => undefined;
    },
    nextTurn: (callback: () => void) => void callbacks.set('turn', callback),
  };
  const slept = sleep(timers, 30).then(() => 'slept');
  const turned = nextTurn(timers).then(() => 'turned');

  callbacks.get('turn')!();
  expect(await Promise.race([slept, turned])).toBe('turned');
  callbacks.get(30)!();
  expect(await slept).toBe('slept');
});
