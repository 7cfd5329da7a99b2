import type { KeyText } from '../src/api.js';

// The path is relative, because an install from git builds the page before the packages can find each other.
export { formatBytes, formatDuration } from '../../../packages/doctor/src/units.ts';

const whole = new Intl.NumberFormat('en');
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

export const formatCount = (count: number): string => whole.format(count);
export const formatCountUpTo = (count: number, max: number): string =>
  `${formatCount(count)}${count >= max ? '+' : ''}`;
export const formatCompact = (amount: number): string => compact.format(amount);
export const formatTime = (unixMs: number): string => new Date(unixMs).toLocaleString();

/** An escaped key and a plain one may have the same text. They are different keys only if it has a backslash. */
export function idOf({ key, isEscaped }: KeyText): string {
  return `${isEscaped === true && key.includes('\\') ? 'escaped' : 'plain'} ${key}`;
}

/** Steps of the golden ratio keep neighbours apart, however many there are. Red is left to nodes that are down. */
export function colorOf(member: number): string {
  return `oklch(${member % 2 === 0 ? 78 : 62}% 0.13 ${70 + 250 * ((0.12 + member * 0.618) % 1)})`;
}
