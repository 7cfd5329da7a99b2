import { expect, it } from '@jest/globals';

import { memoryWarning } from './memory-warning.js';

const gib = 2 ** 30;

it('warns when the nodes together near the memory of the machine, although each is far from its limit', () => {
  expect(memoryWarning([gib, gib, gib], 8 * gib)).toBeUndefined();
  expect(memoryWarning([2 * gib, 2 * gib, 2 * gib], 8 * gib)).toMatch(
    /6444 MiB of .* 8192 MiB.*KV_MEMORY_LIMIT/,
  );
});
