import { createHash } from 'node:crypto';

import { expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { drawDefaultProfile } from './default-profile.js';

it('a seed alone selects the profile that it selects in release 0.4', () => {
  const names = Array.from({ length: 10_000 }, (_, seed) =>
    drawDefaultProfile(createSeededRandom(seed * 1_000), seed),
  );
  expect(createHash('sha256').update(names.join()).digest('hex')).toMatch(/^33850e697930e58a/);
});
