import { keyBytesMax } from '@kv/replication';

import { StartFailure } from '../errors.js';
import { evictPrefixesMax } from '../limits.js';
import type { Parsed } from './parsers.js';

/** Parses prefixes with commas between them. */
export function expectEvictPrefixes(text: string): Parsed<readonly string[]> {
  const prefixes = text.split(',');
  const problem = problemOf(prefixes);
  return problem === undefined ? { value: prefixes } : { problem };
}

/** @throws StartFailure `usage` */
export function checkEvictPrefixes(prefixes: readonly string[] = []): void {
  const problem = Array.isArray(prefixes) ? problemOf(prefixes) : 'expected an array of prefixes';
  if (problem !== undefined) throw new StartFailure('usage', `evictPrefixes: ${problem}`);
}

function problemOf(prefixes: readonly unknown[]): string | undefined {
  if (prefixes.length > evictPrefixesMax)
    return `expected at most ${evictPrefixesMax} prefixes, got ${prefixes.length}`;
  return problemOfPrefixes(prefixes);
}

/** Returns why one of the prefixes cannot be meant as it is given. */
export function problemOfPrefixes(prefixes: readonly unknown[]): string | undefined {
  for (const prefix of prefixes) {
    if (typeof prefix !== 'string') return `expected a prefix such as cache:, got ${typeof prefix}`;
    // A template that lacks a variable leaves the prefix empty.
    if (prefix === '')
      return 'expected a prefix such as cache:, got an empty one, which would match every key';
    if (Buffer.byteLength(prefix) > keyBytesMax)
      return `expected a prefix of at most ${keyBytesMax} bytes, got ${Buffer.byteLength(prefix)}`;
    // Prefixes are compared byte for byte, so "cache:*" and the second of "a:, b:" would silently match nothing.
    if (/^\s|\*$/.test(prefix))
      return `expected a prefix without a space before it or a * after it, got ${JSON.stringify(prefix)}`;
  }
  return undefined;
}
