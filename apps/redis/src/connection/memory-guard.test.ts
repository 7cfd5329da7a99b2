import { expect, test } from '@jest/globals';

import { heldBytesMax, rationBytes, unrationedBytesMax } from '../limits.js';
import { MemoryGuard } from './memory-guard.js';
import { HeldValues } from './shared-values.js';

/** Returns a guard that has checked a connection for each list of values. The connections have `ownBytes` together. */
function checked(ownBytes: number, ...lists: Uint8Array[][]) {
  const connections = new Set<never>();
  const guard = new MemoryGuard(connections);
  const closed: number[] = [];
  for (const [index, list] of lists.entries()) {
    const values = new HeldValues(guard.values);
    for (const value of list) values.retain(value);
    const destroy = (): void => {
      closed.push(index);
      values.releaseAll();
    };
    connections.add({ ownBytes: ownBytes / lists.length, values, isAuthenticated: true, destroy } as never);
  }
  guard.check();
  return { guard, closed };
}

const guardWith = (ownBytes: number) => checked(ownBytes, []).guard;

test('a connection counts each value once when the largest is chosen to be closed', () => {
  const popular = Array<Uint8Array>(100).fill(new Uint8Array(2_000));

  expect(checked(heldBytesMax - 4_000, popular, [new Uint8Array(3_000)], popular).closed).toEqual([1]);
});

test('connections that share too much are closed until it is really freed', () => {
  const value = new Uint8Array(heldBytesMax + 1);

  expect(checked(0, [value], [], [value]).closed).toEqual([0, 2]);
});

test('only large commands and replies are rationed, and only while memory is tight', () => {
  expect(guardWith(heldBytesMax / 2).isRationed(unrationedBytesMax + 1)).toBe(false);
  expect(guardWith(heldBytesMax).isRationed(unrationedBytesMax)).toBe(false);
  expect(guardWith(heldBytesMax).isRationed(unrationedBytesMax + 1)).toBe(true);
});

test('large commands go on in their order while memory stays tight, unless others wait for the cluster', () => {
  const guard = guardWith(heldBytesMax);
  let admitted = '';
  for (const name of 'abc') {
    const ask = (): void => {
      if (guard.takeRation(2 * rationBytes, ask)) admitted += name;
    };
    ask();
  }

  const afterSweeps = [0, 0, 1, 1, 0, 0].map((waitingCommands) => {
    guard.sweep({ waitingCommands });
    return admitted;
  });

  expect(afterSweeps).toEqual(['a', 'ab', 'ab', 'ab', 'ab', 'abc']);
});
