import type { ClusterUsage } from '@kv/client';

import { base64Of, textOf } from '../bytes.js';
import { formatBytes, formatShare } from '../terminal/format.js';
import { type Examined, type Finding, warning } from './finding.js';
import { memoryShareFull, memoryShareHigh } from './node-findings.js';

const namedPrefixesMax = 5;

/** Reports each quota that is nearly full once, on the node where it is fullest. A full quota is no fault of the cluster, so it is a warning. */
export function* quotaFindings(nodes: readonly Examined[]): Generator<Finding> {
  const emptiestFirst = nodes
    .flatMap(({ status: { id, quotas = [] } }) => quotas.map((quota) => ({ id, ...quota })))
    .filter(({ usedBytes, bytesMax }) => usedBytes >= memoryShareHigh * bytesMax)
    .sort((a, b) => a.usedBytes / a.bytesMax - b.usedBytes / b.bytesMax);
  for (const [prefix, { id, usedBytes, bytesMax }] of new Map(
    emptiestFirst.map((each) => [each.prefix, each]),
  )) {
    const state = usedBytes >= memoryShareFull * bytesMax ? 'full' : 'nearly full';
    yield warning(
      `the quota of ${prefix} is ${state}: ${formatBytes(usedBytes)} of ${formatBytes(bytesMax)} on ${id}`,
      'At the quota, puts under that prefix are refused. See kv usage, and delete keys or raise --quota.',
    );
  }
}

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
