import { expect, test } from '@jest/globals';

import { heldBytesMax, rationBytes, unrationedBytesMax } from '../limits.js';
import { MemoryGuard } from './memory-guard.js';

function guardWith(heldBytes: number): MemoryGuard {
  const guard = new MemoryGuard(new Set([{ heldBytes, isAuthenticated: true, destroy: () => undefined }]));
  guard.check();
  return guard;
}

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
