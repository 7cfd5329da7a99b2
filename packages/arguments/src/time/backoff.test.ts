import { expect, it } from '@jest/globals';

import { backoffMs } from './backoff.js';

it('a pause doubles with each round, and stays at its limit however many rounds follow', () => {
  const pauses = [0, 1, 2, 3, 5_000].map((round) => backoffMs(round, { firstMs: 25, maxMs: 150 }));
  expect(pauses).toEqual([25, 50, 100, 150, 150]);
});
