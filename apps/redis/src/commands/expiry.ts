import { expiryMsMax } from '../limits.js';
import { CommandError } from '../resp/errors.js';
import { integerOf, isInt64 } from './arguments.js';
import type { Entry } from './step.js';

/** The four ways to say when a key expires, by their names as options of SET. */
export const expiryUnits = {
  ex: { ms: 1000n, isRelative: true },
  px: { ms: 1n, isRelative: true },
  exat: { ms: 1000n, isRelative: false },
  pxat: { ms: 1n, isRelative: false },
} as const;

export type ExpiryUnit = keyof typeof expiryUnits;

/** Gives Unix milliseconds. */
export type Expiry = (nowMs: number) => number;

export function isExpiryUnit(option: string): option is ExpiryUnit {
  return Object.hasOwn(expiryUnits, option);
}

/** EXPIRE and its siblings take a number below 1 as a time that has passed; the other commands refuse it. */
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

/** A value whose time has passed leaves its key absent. */
export function entryOf(
  value: Uint8Array,
  expiresAtMs: number | undefined,
  nowMs: number,
): Entry | undefined {
  return expiresAtMs !== undefined && expiresAtMs <= nowMs ? undefined : { value, expiresAtMs };
}

/** An entry without an expiry stays the same one, so that nothing is written. */
export function persisted(entry: Entry): Entry {
  return entry.expiresAtMs === undefined ? entry : { value: entry.value, expiresAtMs: undefined };
}
