/** Counters: values that are decimal text of a signed 64-bit integer. Nodes and the embedded store add to them alike. */
import { KvError } from '@kv/errors';

export const counterMin = -(2n ** 63n);
export const counterMax = 2n ** 63n - 1n;

/** Undefined if the bytes are no counter. Each number has one spelling: no plus sign, leading zero, space or "-0". */
export function parseCounter(bytes: Uint8Array): bigint | undefined {
  if (bytes.length > counterBytesMax) return undefined;
  const text = String.fromCharCode(...bytes);
  if (!/^(0|-?[1-9]\d*)$/.test(text)) return undefined;
  const counter = BigInt(text);
  return counter >= counterMin && counter <= counterMax ? counter : undefined;
}

/**
 * The text of the sum. An absent value counts as 0.
 *
 * @throws KvError `invalid-argument`, not applied, if the value is no counter or the sum would be none
 */
export function addToCounter(value: Uint8Array | undefined, by: bigint): Uint8Array {
  const counter = value === undefined ? 0n : parseCounter(value);
  if (counter === undefined) throw refused('the value of the key is not a decimal integer of 64 bits');
  const sum = counter + by;
  if (sum < counterMin || sum > counterMax)
    throw refused(`adding ${by} would overflow the 64 bits of a counter`);
  return Buffer.from(sum.toString(), 'latin1');
}

const counterBytesMax = counterMin.toString().length;

function refused(reason: string): KvError {
  return new KvError('invalid-argument', `increment: ${reason}; nothing was written`, {
    outcome: 'not-applied',
  });
}
