import { deleteKey } from '../typed/typed-change.js';

/**
 * Returns whether the key is to be absent after the function of an `update` has returned `next`.
 *
 * @param current is the entry that the function got
 * @throws TypeError if `undefined` would delete an entry, because it usually comes from a forgotten `return`
 */
export function asksForAbsence(
  next: unknown,
  current: object | undefined,
): next is typeof deleteKey | undefined {
  if (next !== undefined) return next === deleteKey;
  if (current === undefined) return true;
  throw new TypeError(
    'update: the function returned undefined; return the next value, or deleteKey to delete the key',
  );
}
