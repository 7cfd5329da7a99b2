import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { clockVotesOf } from './clock-votes.js';

const membersIn = (zones: readonly string[]) => zones.map((zone, index) => ({ number: index + 1, zone }));

it('gives no zone of three or more a majority or the power to fence, and leaves the others both', async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom('a', 'a', 'a', 'b', 'c', 'd', ''), { minLength: 3 }), (zones) => {
      const names = zones.map((zone, index) => zone || `own${index}`);
      fc.pre(new Set(names).size >= 3);
      const { total, byMember } = clockVotesOf(membersIn(zones));
      for (const name of names) {
        const inside = names.reduce(
          (sum, each, index) => sum + (each === name ? byMember.get(index + 1)! : 0),
          0,
        );
        expect(total - inside).toBeGreaterThan(total / 2);
      }
    }),
  );
});

it.each([',,,', ',', 'a', 'a,a,a,b', 'a,a,b,b,c'])(
  'gives each member one vote in the zones "%s"',
  (zones) => {
    const members = membersIn(zones.split(','));
    expect(clockVotesOf(members)).toEqual({
      total: members.length,
      byMember: new Map(members.map(({ number }) => [number, 1])),
      isHalfEnough: false,
    });
  },
);
