import { describe, expect, it } from '@jest/globals';
import { createSeededRandom } from '@kv/testing';

import { run, search, stepsOf } from './search.js';

const isLight = process.env['KV_TEST_LIGHT'] === '1';
const depth = Number(process.env['KV_CLOCK_DEPTH'] ?? 3);
const randomHistories = isLight ? 1_000 : 5_000;

/** Each of the two groups weighs less than half, and together they weigh half or more. */
const layouts = [
  { zones: '---', groups: [[1], [3]] },
  { zones: '----', groups: [[1], [4]] },
  { zones: '-----', groups: [[1, 2], [5]] },
  { zones: 'aabc', groups: [[1, 2], [4]] },
  { zones: 'aabc', groups: [[3], [1]] },
  { zones: 'aabbc', groups: [[3, 4], [1]] },
  { zones: 'aaabc', groups: [[1, 2, 3], [5]] },
  { zones: 'aaabc', groups: [[1, 4], [2]] },
];

describe.each(layouts.flatMap((layout) => [0, 3_600_000].map((leadMs) => ({ ...layout, leadMs }))))(
  'in the zones $zones with a lead of $leadMs ms, rule *Clock lead* holds',
  ({ groups, ...setting }) => {
    it(`in every history of ${depth} events of the members ${groups[0]!.join('+')}`, () => {
      expect(() => search(setting, stepsOf(setting, groups.slice(0, 1)), depth)).not.toThrow();
    });

    it(`in every history of ${depth - 1} events of those and of member ${groups[1]!.join()}`, () => {
      expect(() => search(setting, stepsOf(setting, groups), depth - 1)).not.toThrow();
    });

    it('in random histories of 12 events, which also hit both groups at once', () => {
      const random = createSeededRandom(Number(process.env['KV_TEST_SEED'] ?? 1));
      for (let count = 0; count < randomHistories; count += 1) {
        const steps = stepsOf(setting, [...groups, groups.flat()].slice(0, 1 + (count % 3)));
        const history = Array.from({ length: 12 }, () => random.pick(steps));
        expect(() => run(setting, history)).not.toThrow();
      }
    });
  },
);

it('finds the fault of a member that takes its own time for agreed', () => {
  const setting = { zones: '---', leadMs: 0 };
  const steps = stepsOf(setting, [[1]]);
  expect(() => search({ ...setting, decisions: { agreedTime: ({ ownMs }) => ownMs } }, steps, 2)).toThrow(
    /is moved ahead .* 1 is cut off or reconnected, 1 runs fast$/,
  );
});
