import { expiryMsMax } from '../limits.js';
import { CommandError } from '../resp/errors.js';
import type { Entry, Value } from '../values/value.js';
import { integerOf, isInt64 } from './arguments.js';

/** The four ways to say when a key expires, by their names as options of SET. */
export const expiryUnits = {
  ex: { ms: 1000n, isRelative: true },
  px: { ms: 1n, isRelative: true },
  exat: { ms: 1000n, isRelative: false },
  pxat: { ms: 1n, isRelative: false },
} as const;

export type ExpiryUnit = keyof typeof expiryUnits;

/** Returns the time at which the key expires, in Unix milliseconds. */
export type Expiry = (nowMs: number) => number;

export function isExpiryUnit(option: string): option is ExpiryUnit {
  return Object.hasOwn(expiryUnits, option);
}

/** Parses a command's expiry. EXPIRE and its variants treat a number below 1 as a time in the past; the other commands refuse it. */
export function expiryOf(
  word: Buffer | undefined,
  unit: ExpiryUnit,
  { command, mayBeNegative = false }: { readonly command: string; readonly mayBeNegative?: boolean },
): Expiry {
  const { ms: unitMs, isRelative } = expiryUnits[unit];
  const exactMs = integerOf(word) * unitMs;
  if (!isInt64(exactMs) || (exactMs <= 0n && !mayBeNegative))
    throw new CommandError(`ERR invalid expire time in '${command}' command`);
  const ms = Number(exactMs);
  // Applications write "never" as a very late expiry.
  return (nowMs) => Math.min(isRelative ? nowMs + ms : ms, nowMs + expiryMsMax);
}

/** Returns the entry to store, or `undefined` if its expiry has already passed. */
export function entryOf(value: Value, expiresAtMs: number | undefined, nowMs: number): Entry | undefined {
  return expiresAtMs !== undefined && expiresAtMs <= nowMs ? undefined : { value, expiresAtMs };
}

/** Removes the expiry. An entry that has none is returned as the same object, so that nothing is written. */
export function persisted(entry: Entry): Entry {
  return entry.expiresAtMs === undefined ? entry : { value: entry.value, expiresAtMs: undefined };
}
