/** Counters: values that are decimal text of a signed 64-bit integer. Nodes and the embedded store add to them alike. */
import { type ErrorReason, KvError, type Outcome } from '@kv/errors';

import { nameOfType } from '../encoding/bytes.js';

export const counterMin = -(2n ** 63n);
export const counterMax = 2n ** 63n - 1n;

/**
 * Returns undefined if the bytes are not a counter. Each number has one spelling: no plus sign, leading zero,
 * space or "-0".
 */
export function parseCounter(bytes: Uint8Array): bigint | undefined {
  if (bytes.length > counterBytesMax) return undefined;
  const text = String.fromCharCode(...bytes);
  if (!/^(0|-?[1-9]\d*)$/.test(text)) return undefined;
  const counter = BigInt(text);
  return counter >= counterMin && counter <= counterMax ? counter : undefined;
}

/**
 * Returns the sum as decimal text. An absent value counts as 0.
 *
 * @throws KvError `invalid-argument`, not applied, if the value is not a counter or the sum overflows
 */
export function addToCounter(value: Uint8Array | undefined, by: bigint): Buffer {
  const counter = value === undefined ? 0n : parseCounter(value);
  if (counter === undefined)
    throw refused('the value of the key is not a decimal integer of 64 bits', 'not-a-counter');
  const sum = counter + by;
  if (sum < counterMin || sum > counterMax)
    throw refused(`adding ${by} would overflow the 64 bits of a counter`, 'counter-overflow');
  return Buffer.from(sum.toString(), 'latin1');
}

/**
 * Checks the `by` of an increment.
 *
 * @throws TypeError, or KvError `invalid-argument` unless it is an exact integer of 64 bits
 */
export function checkedBy(by: unknown): bigint {
  if (typeof by === 'bigint') {
    if (by >= counterMin && by <= counterMax) return by;
    throw refused(`by is ${by}, which does not fit the 64 bits of a counter`);
  }
  if (typeof by !== 'number') {
    const hint =
      typeof by === 'object' && by !== null ? '; options come third: increment(key, 1, options)' : '';
    throw new TypeError(`by: a number or a bigint is needed, not ${nameOfType(by)}${hint}`);
  }
  if (Number.isSafeInteger(by)) return BigInt(by);
  const need = Number.isInteger(by) ? 'a bigint is needed beyond the safe integers' : 'an integer is needed';
  throw refused(`by is ${by}, and ${need}`);
}

/**
 * Converts the sum to a number, for a caller whose `by` was a number.
 *
 * @param outcome `not-applied` if the sum is checked before it is written, else `unknown`
 * @throws KvError `invalid-argument` if a number would round the sum
 */
export function sumAsNumber(sum: bigint, outcome: Outcome): number {
  if (Number.isSafeInteger(Number(sum))) return Number(sum);
  const reason = `a number cannot hold the sum ${sum} exactly, so pass a bigint as by`;
  if (outcome === 'not-applied') throw refused(reason);
  throw new KvError('invalid-argument', `increment: ${reason}; the sum was written`, { outcome });
}

const counterBytesMax = counterMin.toString().length;

function refused(cause: string, reason?: ErrorReason): KvError {
  return new KvError('invalid-argument', `increment: ${cause}; nothing was written`, {
    reason,
    outcome: 'not-applied',
  });
}
