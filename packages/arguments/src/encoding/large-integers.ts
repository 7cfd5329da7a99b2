/** Other languages write 64-bit integers into JSON. `JSON.parse` rounds them, so an update would store another number. */
import { refused } from '../errors/not-applied.js';
import { type Replaced, textOf } from './replaced.js';
import { firstDifference, nameOfPath, type Path } from './value-parts.js';

/** A number holds every integer of up to 15 digits. From 1e21 on, JavaScript writes an exponent. The digits of a fraction do not count. */
const largeNumber = /(?<![\d.])\d{16}|\de\+\d\d/;

/** Matches the strings and numbers of JSON, so that the digits inside a string are not taken for a number. */
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/**
 * Returns the next JSON text, unless it replaces JSON with an integer that reading has rounded. A text without any large number
 * passes, because it cannot hold the rounded one.
 */
export function withoutRounding(next: string, replaced: Replaced | undefined): string {
  if (replaced === undefined || !largeNumber.test(next)) return next;
  const path = firstRoundedInteger(textOf(replaced));
  if (path === undefined) return next;
  throw refused(
    `${nameOfPath(path)}: the stored integer is too large for a number, so this write would round it; let the program that wrote it store a string, or update the value as text with the encoding 'utf8'`,
  );
}

function firstRoundedInteger(text: string): Path | undefined {
  if (!largeNumber.test(text)) return undefined;
  const quoted = text.replace(stringOrNumber, (token) => (isRounded(token) ? `"${token}"` : token));
  try {
    return quoted === text ? undefined : firstDifference(JSON.parse(text), JSON.parse(quoted));
  } catch {
    // A transaction may replace a value that is not JSON, which it has read with another encoding.
    return undefined;
  }
}

function isRounded(token: string): boolean {
  return /^-?\d{16,}$/.test(token) && String(Number(token)) !== token;
}
