import { expect, it } from '@jest/globals';
import { firstView, withNewcomer, withOwners } from '@kv/membership';

import { isRebuilt } from './rebuilt.js';

const viewOf = (...ids: string[]) =>
  firstView(
    ids.map((id) => ({ id, address: id })),
    { partitions: 8, replicationFactor: 3 },
  );
const whole = { isAdmitted: true, isRebuilding: false };
const newcomer = { id: 'new', address: 'new' };

it('a member is rebuilt only while all its copies count', () => {
  const member = { view: viewOf('a', 'b', 'c'), self: 1 };
  expect(isRebuilt(member, whole)).toBe(true);
  expect(isRebuilt(member, { ...whole, isRebuilding: true })).toBe(false);
  expect(isRebuilt(member, { ...whole, isAdmitted: false })).toBe(false);
});

it('a newcomer is not rebuilt before it has its partitions, and the other members stay so', () => {
  const waiting = withNewcomer(viewOf('a', 'b', 'c'), newcomer);
  for (const view of [waiting, withOwners(waiting, waiting.members.slice(3))])
    expect([1, 4].map((self) => isRebuilt({ view, self }, whole))).toEqual([true, false]);
});

it('a standby is rebuilt, because it gets no partitions until a third member joins', () => {
  expect(isRebuilt({ view: withNewcomer(viewOf('a'), newcomer), self: 2 }, whole)).toBe(true);
});
