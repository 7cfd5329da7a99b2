import type { ClusterUsage } from '@kv/client';
import { type Finding, formatBytes, formatShare, warning } from '@kv/doctor';

import { base64Of, textOf } from '../bytes.js';

const namedPrefixesMax = 5;

/** Names the largest prefixes. It reports nothing if no key has a prefix. */
export function* largestPrefixFindings({ total, prefixes }: ClusterUsage): Generator<Finding> {
  if (prefixes.length === 0) return;
  const named = prefixes
    .toSorted((a, b) => b.bytes - a.bytes)
    .slice(0, namedPrefixesMax)
    .map(
      ({ name, bytes }) =>
        `${textOf(name) ?? `base64:${base64Of(name)}`} (${formatBytes(bytes)}, ${formatShare(bytes, total!.bytes)})`,
    );
  yield warning(
    `the largest prefixes that you may read are ${named.join(', ')}`,
    'See kv usage. With --quota, one prefix cannot take the memory of the others.',
  );
}
