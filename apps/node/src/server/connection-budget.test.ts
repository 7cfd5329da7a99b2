import { expect, it } from '@jest/globals';

import { connectionBudgetOf } from './connection-budget.js';

it.each([
  [64, 8, 8, 8],
  [256, 42, 37, 16],
  [1_024, 256, 224, 96],
  [4_096, 1_408, 1_216, 384],
  [21_792, 10_000, 10_000, 512],
  [undefined, 10_000, 10_000, 512],
])('a limit of %s files admits %i clients, or %i beside %i over HTTP', (files, alone, grpc, http) => {
  expect(connectionBudgetOf({}, files).grpc).toBe(alone);
  expect(connectionBudgetOf({ httpPort: 0 }, files)).toEqual({ grpc, http });
});

it('never admits more clients than it was told to', () => {
  expect(connectionBudgetOf({ connectionsMax: 2 }, 256).grpc).toBe(2);
});
