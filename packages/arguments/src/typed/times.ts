/** A clock gives two reads the same value, so a generated time looks like a constant. These functions help to tell them apart. */
import { textOf } from './outputs.js';

/** Matches a date, a time of day, a year or a date without separators, and Unix time in seconds or a smaller unit. */
const timePattern =
  /(?<![\d.])\d\d?[-/.]\d\d?[-/.]\d\d(?![\d.])|\d:\d\d|(?<!\d)(20[2-9]\d(\d\d)*|(1[5-9]|2\d)\d{8}(\d{3})*)(?!\d)/;
const minuteMs = 60_000;

export function schemaTimeMs(): number {
  // eslint-disable-next-line no-restricted-properties -- The defaults of a schema read this clock, and no injected one.
  return Date.now();
}

/** Is true for many constants too, so another check has to follow. In base 16 or 36 a time has at least eight characters. */
export function mayBeTime(value: unknown): boolean {
  return typeof value === 'object' || /\d\d|[\da-z]{8}/.test(textOf(value));
}

/** Returns whether the text holds a usual form of a time, or the present time in base 16 or 36. */
export function holdsTime(text: string): boolean {
  const isNow = (word: string): boolean =>
    [16, 36].some((base) => Math.abs(parseInt(word, base) - schemaTimeMs()) < minuteMs);
  return timePattern.test(text) || (text.match(/[\da-z]{8,}/g) ?? []).some(isNow);
}

/** Parses JSON, and gives each number and text another last digit, which keeps the format of a time. A lone word gets a digit at its end. */
export function parseAltered(json: string): unknown {
  const alter = (text: string): string => text.replace(/\d(?=\D*$)/, (digit) => (digit === '1' ? '2' : '1'));
  return JSON.parse(json, (name, part: unknown) => {
    if (typeof part === 'number') return Number(alter(String(part)));
    if (typeof part !== 'string') return part;
    return name === '' && !/\d/.test(part) ? `${part.slice(0, -1)}1` : alter(part);
  });
}
