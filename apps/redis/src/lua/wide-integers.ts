/**
 * C's `long` has 32 bits in WebAssembly and 64 where Redis runs. Without these corrections `string.format('%d', now)` would turn every
 * timestamp in milliseconds into -2147483648, and `tonumber(hex, 16)` would stop at 4294967295.
 */
import type { HostFunction } from './stack.js';

/** Replaces each integer conversion of a large number by `%s` and its text, and leaves the rest to the original. */
export function wideFormat(original: HostFunction): HostFunction {
  return (stack) => {
    if (stack.type(1) !== 'string') return original(stack);
    const format = stack.text(1);
    let rewritten = '';
    let copied = 0;
    let argument = 1;
    for (const match of format.matchAll(conversions)) {
      stack.checkTime();
      if (match[0] === '%%') continue;
      if (++argument > stack.top) break;
      const text = wideText(match, stack.number(argument));
      if (text === undefined) continue;
      stack.replaceByString(argument, text);
      rewritten += `${format.slice(copied, match.index)}%s`;
      copied = match.index + match[0].length;
    }
    if (copied > 0) stack.replaceByString(1, rewritten + format.slice(copied));
    return original(stack);
  };
}

export function wideToNumber(original: HostFunction): HostFunction {
  return (stack) => {
    const base = stack.number(2);
    const results = original(stack);
    if (base === 0 || base === 10 || stack.number(-1) !== 2 ** 32 - 1) return results;
    stack.pushNumber(Math.min(Number.parseInt(stack.text(1), base), 2 ** 64));
    return 1;
  };
}

const conversions = /%([-+ #0]{0,5})(\d{0,2})(?:\.(\d{0,2}))?(.)/gs;
const radixes: Readonly<Record<string, number>> = { d: 10, i: 10, u: 10, o: 8, x: 16, X: 16 };
const alternatePrefixes: Readonly<Record<string, string>> = { o: '0', x: '0x', X: '0x' };

/** Formats one integer conversion with 64 bits. Returns `undefined` if the original `string.format` gives the right result. */
function wideText(
  [, flags = '', width, precision, letter = '']: RegExpExecArray,
  value: number,
): string | undefined {
  const radix = radixes[letter];
  if (radix === undefined || (value >= 0 && value < 2 ** 31)) return undefined;
  const isSigned = letter === 'd' || letter === 'i';
  const fits = value >= -(2 ** 63) && value < 2 ** (isSigned ? 63 : 64);
  const cast = fits ? BigInt(Math.trunc(value)) : -(2n ** 63n);
  const integer = isSigned ? cast : BigInt.asUintN(64, cast);
  let prefix = flags.includes('#') ? (alternatePrefixes[letter] ?? '') : '';
  if (isSigned) prefix = integer < 0n ? '-' : (['+', ' '].find((sign) => flags.includes(sign)) ?? '');
  const padsWithZeros = flags.includes('0') && !flags.includes('-') && precision === undefined;
  const digitCount = padsWithZeros ? Number(width) - prefix.length : Number(precision ?? 0);
  const text = prefix + (integer < 0n ? -integer : integer).toString(radix).padStart(digitCount, '0');
  const padded = flags.includes('-') ? text.padEnd(Number(width)) : text.padStart(Number(width));
  return letter === 'X' ? padded.toUpperCase() : padded;
}
