import { isUtf8 } from 'node:buffer';

import type { MemoryUse, UsageResponse } from '@kv/proto';

import { type Finding, warning } from './finding.js';
import { formatBytes, formatShare } from './format.js';

const namedPrefixesMax = 5;

/** Names the largest prefixes, or says that none stands out. It reports nothing if no key has a prefix. */
export function* largestPrefixFindings({
  total,
  prefixes,
  unlistedBytesMax,
  firstLevelUnlistedBytesMax,
}: UsageResponse): Generator<Finding> {
  if (prefixes.length === 0) {
    if (unlistedBytesMax === undefined) return;
    yield warning(
      `no prefix that you may read stands out: each takes at most about ${formatBytes(unlistedBytesMax)} of ${formatBytes(total!.bytes)}`,
      'See kv usage for the largest keys.',
    );
    return;
  }
  const ranked = prefixes.toSorted((a, b) => b.bytes - a.bytes);
  const named = ranked
    .slice(0, namedPrefixesMax)
    .map(
      ({ name, bytes }) =>
        `${formatPrefix(name)} (${formatBytes(bytes)}, ${formatShare(bytes, total!.bytes)})`,
    );
  let text = `the largest prefixes that you may read are ${named.join(', ')}`;
  if (firstLevelUnlistedBytesMax !== undefined) {
    const unnamed = ranked
      .slice(namedPrefixesMax)
      .find((row) => !prefixes.some((outer) => isWithin(row, outer)));
    const bytesMax = Math.max(firstLevelUnlistedBytesMax, unnamed?.bytes ?? 0);
    text += `; each other prefix of the first level takes at most about ${formatBytes(bytesMax)}`;
  }
  yield warning(text, 'See kv usage. With --quota, one prefix cannot take the memory of the others.');
}

function isWithin({ name }: MemoryUse, outer: MemoryUse): boolean {
  return name.length > outer.name.length && outer.name.every((byte, index) => name[index] === byte);
}

function formatPrefix(prefix: Uint8Array): string {
  const bytes = Buffer.from(prefix);
  return isUtf8(bytes) ? bytes.toString() : `base64:${bytes.toString('base64')}`;
}
