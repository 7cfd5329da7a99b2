import { expect, it } from '@jest/globals';

import { ownHoldsMax } from './limits.js';
import { type HoldTerms, ReadHolds } from './read-holds.js';

function setUp() {
  const taken: (HoldTerms & { isWaiting: boolean; isOver: boolean })[] = [];
  const holds = new ReadHolds((terms) => {
    const hold = {
      ...terms,
      begun: Promise.resolve(),
      isWaiting: true,
      isOver: false,
      end: () => Object.assign(hold, { isWaiting: false, isOver: true }),
    };
    taken.push(hold);
    return hold;
  });
  return { holds, taken };
}

it('reads share a waiting hold that covers their keys, which ends with the last of them', () => {
  const { holds, taken } = setUp();
  const [first, second] = [holds.awaitTurn([1, 2], 1), holds.awaitTurn([2], 1)];
  expect(taken).toHaveLength(1);
  first.leave();
  first.leave();
  expect(taken[0]!.isOver).toBe(false);
  second.leave();
  expect(taken[0]!.isOver).toBe(true);
});

it('a read that joins a hold in force does not prolong it', () => {
  const { holds, taken } = setUp();
  const first = holds.awaitTurn([1, 2], 1);
  taken[0]!.isWaiting = false;
  expect(holds.joinLate([2, 3])).toBeUndefined();
  const late = holds.joinLate([2])!;
  first.leave();
  expect(late.hold.isOver).toBe(true);
  expect(holds.joinLate([2])).toBeUndefined();
});

it('a read that needs a longer hold, or further keys, gets another one', () => {
  const { holds, taken } = setUp();
  holds.awaitTurn([1], 1);
  holds.awaitTurn([1], 4);
  holds.awaitTurn([1, 2], 1);
  expect(taken.map(({ growth }) => growth)).toEqual([1, 4, 1]);
});

it('waiting holds get further keys once all places of the turn are taken', () => {
  const { holds, taken } = setUp();
  const shares = Array.from({ length: 1_000 }, (_, own) => holds.awaitTurn([-1, own], 1));
  expect(taken).toHaveLength(ownHoldsMax);
  for (const [own, { hold }] of shares.entries())
    expect(taken.find((each) => Object.is(each, hold))!.keyHashes.has(own)).toBe(true);
});
