/** Parses, adds and prints floating-point numbers as Redis 7.0 does on x86-64. */
import { CommandError } from '../resp/errors.js';
import type { Reply } from '../resp/reply.js';

export const notAFloat = 'ERR value is not a valid float';

const decimal = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const infinity = /^[+-]?inf(?:inity)?$/i;
const textBytesMax = 5 * 1024;

/** Parses a score. A number beyond the range of a double is not valid, but `inf` is. */
export function parseDouble(text: string): number | undefined {
  if (infinity.test(text)) return text.startsWith('-') ? -Infinity : Infinity;
  const value = text.length < textBytesMax && decimal.test(text) ? Number(text) : NaN;
  // Adding zero turns -0 into 0.
  return Number.isFinite(value) ? value + 0 : undefined;
}

export function doubleReply(value: number | undefined): Reply {
  return value === undefined ? null : { double: printDouble(value) };
}

/** Prints as C's `%.17g` does. */
export function printDouble(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (!Number.isFinite(value)) return value > 0 ? 'inf' : '-inf';
  const [digits, power] = value.toExponential(16).split('e') as [string, string];
  if (Number(power) >= -4 && Number(power) < 17) return withoutFinalZeros(value.toPrecision(17));
  return `${withoutFinalZeros(digits)}e${power[0]}${power.slice(1).padStart(2, '0')}`;
}

/** A C `long double`, as a multiple of 2 ** -fractionBits. With a double, 0.1 + 0.2 would be stored as 0.30000000000000004. */
export type LongDouble = bigint | 'infinite';

const fractionBits = 256n;
const significandBits = 64;
const exponentMax = 4932;
const overflow = 1n << (16_384n + fractionBits);

export function parseLongDouble(text: string): LongDouble | undefined {
  if (infinity.test(text)) return 'infinite';
  const match = text.length < textBytesMax ? decimal.exec(text) : null;
  if (match === null) return undefined;
  const [, sign, whole, fraction = '', power = '0'] = match;
  if (Math.abs(Number(power)) > exponentMax) return undefined;
  const exponent = BigInt(Number(power) - fraction.length);
  const digits = BigInt(`${whole}${fraction}`) << fractionBits;
  const size = rounded(exponent < 0n ? digits / 10n ** -exponent : digits * 10n ** exponent);
  if (size >= overflow) return undefined;
  return sign === '-' ? -size : size;
}

/** Returns the sum with up to 17 decimals, and without an exponent. @throws CommandError */
export function addLongDoubles(one: LongDouble, other: LongDouble): string {
  const sum = one === 'infinite' || other === 'infinite' ? overflow : one + other;
  const size = rounded(sum < 0n ? -sum : sum);
  if (size >= overflow) throw new CommandError('ERR increment would produce NaN or Infinity');
  const digits = String(shiftRounding(size * 10n ** 17n, fractionBits)).padStart(18, '0');
  const text = withoutFinalZeros(`${digits.slice(0, -17)}.${digits.slice(-17)}`);
  return sum < 0n && text !== '0' ? `-${text}` : text;
}

function rounded(size: bigint): bigint {
  const excess = BigInt(size.toString(2).length - significandBits);
  return excess > 0n ? shiftRounding(size, excess) << excess : size;
}

/** Shifts to the right, and rounds to the nearest integer, or to the even one of two. */
function shiftRounding(size: bigint, bits: bigint): bigint {
  return (size + (1n << (bits - 1n)) - 1n + ((size >> bits) & 1n)) >> bits;
}

function withoutFinalZeros(text: string): string {
  return text.includes('.') ? text.replace(/\.?0{0,17}$/, '') : text;
}
