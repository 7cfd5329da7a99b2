import type { ClusterMember, NodeStatus } from '@kv/client';
import { askMembers } from '@kv/doctor';

import type { CommandContext } from '../command.js';

export interface MemberStatus {
  readonly member: ClusterMember;
  readonly status: NodeStatus;
  /** Says for each partition whether the member owns it. */
  readonly owns: readonly boolean[];
}

/** A frozen member must not hold the command up for long. */
const statusTimeoutMs = 1_000;

/** Returns the statuses of the members that answer. They serve only estimates, so it never rejects. */
export async function memberStatuses({
  client,
  signal,
}: Pick<CommandContext, 'client' | 'signal'>): Promise<MemberStatus[]> {
  const cluster = await client.describe({ signal }).catch(() => undefined);
  if (cluster === undefined) return [];
  const status = (endpoint: string) => client.status(endpoint, { signal, timeoutMs: statusTimeoutMs });
  const answers = await askMembers(cluster, [], { client: { status }, signal });
  const partitions = cluster.nextPartitions ?? cluster.partitions;
  return answers.flatMap((answer) => {
    if ('error' in answer) return [];
    const member = answer.member!;
    return {
      member,
      status: answer.status,
      owns: partitions.map((owners) => owners.includes(member.number)),
    };
  });
}
