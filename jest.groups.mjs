/** Loads the whole group of the test file that jest is about to run. See `scripts/run/test-groups.mjs`. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

import { afterAll, describe, expect, it, jest } from '@jest/globals';

import { pathFromRoot } from './scripts/run/workspace.mjs';

const require = createRequire(import.meta.url);
const first = pathFromRoot(expect.getState().testPath);
const { groups } = JSON.parse(readFileSync(process.env.KV_TEST_PLAN, 'utf8'));
const group = groups.find(({ files }) => files[0] === first);

if (group !== undefined) {
  // A module runs only once, so the hooks of a fixture must be registered outside the block of any file.
  for (const fixture of group.fixtures) require(`./${fixture}`);
  for (const file of group.files) describe(file, () => load(file));
}

function load(file) {
  try {
    require(`./${file}`);
  } catch (error) {
    it('can be loaded', () => Promise.reject(error));
  }
  afterAll(() => void jest.restoreAllMocks().useRealTimers());
}
