import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { firstLayout, hasQuorums, nextLayout, votersAmong } from './layout.js';
import { finalView, firstView, withFactor, withOwners } from './successors.js';

const membersIn = (zones: readonly string[]) =>
  zones.map((zone, index) => ({ id: `n${index}`, number: index + 1, zone }));

it('keeps every quorum without any one of three or more zones', async () => {
  const zoneLists = fc.array(fc.constantFrom('a', 'b', 'c', 'd', 'e'), { minLength: 3, maxLength: 12 });
  await fc.assert(
    fc.property(zoneLists, (zones) => {
      fc.pre(new Set(zones).size >= 3);
      const members = membersIn(zones);
      const first = firstLayout(
        members.map(({ id }) => id),
        { partitions: 16, replicationFactor: 3, isGrouped: true },
      );
      const layout = nextLayout(first, members, 3);
      return zones.every((lost) => hasQuorums(layout, (member) => zones[member - 1] !== lost));
    }),
  );
});

it.each([
  ['a,a,b,c', [1, 3, 4]],
  ['a,a,b,b,c,c', [1, 3, 5, 2, 4]],
  ['a,a,b,b', [1, 3, 2, 4]],
  [',,,', [1, 2, 3, 4]],
  [',', [1, 2]],
])('chooses as many voters as the zones "%s" allow', (zones, voters) => {
  expect(votersAmong(membersIn(zones.split(',')))).toEqual(voters);
});

it('setting the same replication factor chooses the voters anew, and moves no data', () => {
  const founders = membersIn(['a', 'a', 'b', 'c']).map((member) => ({ ...member, address: '' }));
  const view = finalView(
    withOwners(firstView(founders, { partitions: 16, replicationFactor: 3, isGrouped: true }), []),
    [],
  );
  const { next } = withFactor({ ...view, layout: { ...view.layout, voters: [1, 2, 3, 4] } }, 3, () => true);
  expect(next).toEqual({ ...view.layout, voters: [1, 3, 4] });
});
