import { type Examined, type Finding, warning } from './finding.js';
import { formatBytes } from './format.js';
import { memoryShareFull, memoryShareHigh } from './memory-findings.js';

/** Reports each quota that is nearly full once, on the node where it is fullest. A full quota is no fault of the cluster, so it is a warning. */
export function* quotaFindings(nodes: readonly Examined[]): Generator<Finding> {
  yield* oversizeFindings(nodes);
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
      'At the quota, puts under that prefix are rejected. See kv usage, and delete keys or raise --quota.',
    );
  }
}

function* oversizeFindings(nodes: readonly Examined[]): Generator<Finding> {
  const largestLimitFirst = nodes
    .map(({ status }) => status)
    .sort((a, b) => b.memoryBytesMax - a.memoryBytesMax);
  const findings = new Map<string, Finding>();
  for (const { id, memoryBytesMax, quotas = [] } of largestLimitFirst) {
    for (const { prefix, bytesMax } of quotas.filter((quota) => quota.bytesMax > memoryBytesMax)) {
      const what = `the quota of ${prefix} is ${formatBytes(bytesMax)}, above the memory limit of ${formatBytes(memoryBytesMax)} on ${id}`;
      findings.set(
        prefix,
        warning(what, 'It cannot protect the other keys. Lower --quota, or raise --memory-limit.'),
      );
    }
  }
  yield* findings.values();
}
