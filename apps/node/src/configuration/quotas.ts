import { parseSize } from '@kv/arguments';

import { StartFailure } from '../errors.js';
import { quotasMax } from '../limits.js';
import type { NodeOptions } from '../options.js';
import { problemOfPrefixes } from './evict-prefixes.js';
import type { Parsed } from './parsers.js';

type QuotaEntry = readonly [prefix: string, bytesMax: unknown];

/** Parses quotas of the form `PREFIX=BYTES` with commas between them. A prefix may have `=` in it. */
export function expectQuotas(text: string): Parsed<NonNullable<NodeOptions['quotas']>> {
  const entries: (readonly [string, number])[] = [];
  for (const quota of text.split(',')) {
    const [, prefix, size = ''] = /^(.*)=(.*)$/s.exec(quota) ?? [];
    const bytes = parseSize(size);
    if (prefix === undefined || bytes === undefined) {
      const expected = 'PREFIX=BYTES, such as reports:=512MiB or reports:=100000000';
      return { problem: `expected ${expected}, got ${JSON.stringify(quota)}` };
    }
    entries.push([prefix, bytes]);
  }
  const problem = problemOf(entries);
  return problem === undefined ? { value: Object.fromEntries(entries) } : { problem };
}

/** @throws StartFailure `usage` */
export function checkQuotas({ quotas = {}, evictPrefixes = [] }: NodeOptions): void {
  const isObject = Object.prototype.toString.call(quotas) === '[object Object]';
  const problem = isObject
    ? problemOf(Object.entries(quotas))
    : "expected an object such as { 'reports:': 100000000 }";
  if (problem !== undefined) throw new StartFailure('usage', `quotas: ${problem}`);
  for (const prefix of Object.keys(quotas)) {
    const evicted = evictPrefixes.find((each) => overlap(each, prefix));
    if (evicted === undefined) continue;
    throw new StartFailure(
      'usage',
      `--quota ${JSON.stringify(prefix)} overlaps --evict-prefix ${JSON.stringify(evicted)}: keys are evicted only at the memory limit, so the cache would refuse puts at its quota. Give the cache a prefix without a quota`,
    );
  }
}

function problemOf(entries: readonly QuotaEntry[]): string | undefined {
  if (entries.length > quotasMax) return `expected at most ${quotasMax} quotas, got ${entries.length}`;
  const prefixes = entries.map(([prefix]) => prefix);
  const problem = problemOfPrefixes(prefixes);
  if (problem !== undefined) return problem;
  for (const [index, [prefix, bytesMax]] of entries.entries()) {
    if (!Number.isSafeInteger(bytesMax) || (bytesMax as number) < 1)
      return `expected a whole number of at least 1 byte for ${JSON.stringify(prefix)}, got ${String(bytesMax)}`;
    const other = prefixes.slice(0, index).find((each) => overlap(each, prefix));
    if (other !== undefined)
      return `expected prefixes that do not overlap, got ${JSON.stringify(other)} and ${JSON.stringify(prefix)}`;
  }
  return undefined;
}

function overlap(one: string, other: string): boolean {
  return one.startsWith(other) || other.startsWith(one);
}
