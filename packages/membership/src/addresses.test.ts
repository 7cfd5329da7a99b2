import { expect, it } from '@jest/globals';

import { founded } from '../test/views.js';
import { defendedAddress, movedAddresses, withAddresses, withMoves } from './addresses.js';

it('rule *Addresses*: the address of the latest move wins, in whatever order the news arrive', () => {
  const first = withMoves(founded('abc'), new Map([['b', 'x']]));
  const second = withMoves(first, new Map([['b', 'y']]));
  expect(withAddresses(first, movedAddresses(second))).toEqual(second);
  expect(withAddresses(second, movedAddresses(first))).toBe(second);
});

it('rule *Addresses*: a member outbids an address that is not its own', () => {
  const own = { number: 2, address: 'b', moves: 1 };
  const answerTo = (address: string, moves: number) => defendedAddress(own, { number: 2, address, moves });
  expect([answerTo('x', 0), answerTo('x', 1), answerTo('b', 4)]).toEqual([
    own,
    { ...own, moves: 2 },
    { ...own, moves: 4 },
  ]);
});
