import { describe, expect, it } from '@jest/globals';

import { nearestFirst } from './distance.js';

const itself = (roundTripMs: number): number => roundTripMs;

describe('nearestFirst', () => {
  it('puts a node first that is nearer by 5 ms', () => {
    expect(nearestFirst([90, 25, 20, 70], itself)).toEqual([20, 25, 70, 90]);
  });

  it('keeps the order of equally near nodes', () => {
    expect(nearestFirst([74, 4, 70, 0.1], itself)).toEqual([4, 0.1, 74, 70]);
  });
});
