import type { ChangePlan } from '@kv/client';
import { formatPercent } from '@kv/doctor';

/** Describes how a change alters the replica sets. */
export function spreadLines({ spreadBefore: before, spreadAfter: after }: ChangePlan): string[] {
  if (before === undefined || after === undefined) return [];
  return [
    `replica sets: ${before.replicaSets} now, ${after.replicaSets} afterwards`,
    `pairs of nodes whose loss costs some keys their quorum: ${formatPercent(before.fatalPairShare)} now, ${formatPercent(after.fatalPairShare)} afterwards`,
  ];
}
