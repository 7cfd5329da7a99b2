import { expiryFlag, remainderFlag } from '../../record/record-layout.js';
import {
  checksumWord,
  expiryWord,
  flagsAt,
  headerWords,
  keyBytesAt,
  keyHashWord,
  lengthWord,
  shapeOf,
  shapeWord,
  timestampLowWord,
  valueLengthWord,
  wholeChecksumWord,
  wholeValueLengthWord,
} from './record-words.js';
import { sealRecord } from './write-record.js';

/** Returns the size of a record's remainder. */
export function remainderBytesOf(words: Int32Array, record: number): number {
  const flags = flagsAt(words, record) | remainderFlag;
  return ((headerWords(flags) << 2) + keyBytesAt(words, record) + 7) & ~7;
}

/** Writes the remainder of a record that expires, `length` bytes long: all of it but the value. */
export function writeRemainder(
  words: Int32Array,
  record: number,
  { to, at, length }: { readonly to: Int32Array; readonly at: number; readonly length: number },
): void {
  const flags = flagsAt(words, record);
  const keyBytes = keyBytesAt(words, record);
  // Write the padding first, because the key may reach into these words.
  const last = at + (length >>> 2) - 1;
  to[last] = 0;
  to[last - 1] = 0;
  to[at + lengthWord] = length;
  // Copy the stamp.
  for (let word = timestampLowWord; word < shapeWord; word += 1) to[at + word] = words[record + word]!;
  to[at + shapeWord] = shapeOf(flags | remainderFlag, keyBytes);
  to[at + valueLengthWord] = 0;
  to[at + keyHashWord] = words[record + keyHashWord]!;
  to[at + expiryWord] = words[record + expiryWord]!;
  to[at + expiryWord + 1] = words[record + expiryWord + 1]!;
  to[at + wholeChecksumWord] = words[record + checksumWord]!;
  to[at + wholeValueLengthWord] = words[record + valueLengthWord]!;
  const key = record + headerWords(flags);
  const keyTo = at + headerWords(flags | remainderFlag);
  // Operation id and version lie between the expiry and the key, if there are any.
  const between = headerWords(flags) - headerWords(expiryFlag);
  for (let word = 1; word <= between; word += 1) to[keyTo - word] = words[key - word]!;
  const whole = keyBytes >>> 2;
  for (let word = 0; word < whole; word += 1) to[keyTo + word] = words[key + word]!;
  // What lies in the last word behind the key belongs to the value.
  const over = keyBytes & 3;
  if (over !== 0) to[keyTo + whole] = words[key + whole]! & ((1 << (over << 3)) - 1);
  sealRecord(to, at, length);
}
