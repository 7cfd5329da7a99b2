import type { ClusterMember, NodeStatus } from '@kv/client';
import { askMembers } from '@kv/doctor';
import { KvError } from '@kv/errors';

import type { ImportClient, ImportIo } from './ports.js';

export interface StatusPorts {
  readonly client: Pick<ImportClient, 'describe' | 'status'>;
  readonly io: Pick<ImportIo, 'sleep'>;
  readonly signal: AbortSignal;
}

export interface MemberStatus {
  readonly member: ClusterMember;
  readonly status: NodeStatus;
  /** Says for each partition whether the member owns it. */
  readonly owns: readonly boolean[];
}

/** A frozen member must not hold the command up for long. */
const timeoutMs = 1_000;

/** Once one member has answered, the others get this long, and the time that their distance requires. */
const stragglerMs = 200;

/** A first call to a member also opens a connection, possibly with TLS. */
const roundTripsPerCall = 3;

/** Returns the statuses of the members that answer. They serve only estimates, so it never rejects. */
export async function memberStatuses({ client, io, signal }: StatusPorts): Promise<MemberStatus[]> {
  const cluster = await client.describe({ signal, timeoutMs }).catch(() => undefined);
  if (cluster === undefined) return [];
  const asking = new AbortController();
  const stop = (): void => asking.abort(new KvError('timeout', 'other members have answered sooner'));
  const status = async (endpoint: string): Promise<NodeStatus> => {
    const answer = await client.status(endpoint, { signal: asking.signal, timeoutMs });
    const farthestMs = Math.max(0, ...(answer.roundTrips ?? []).map(({ roundTripMs }) => roundTripMs));
    io.sleep(stragglerMs + roundTripsPerCall * farthestMs, asking.signal).then(stop, stop);
    return answer;
  };
  const members = cluster.members.filter(({ state }) => state !== 'down');
  const answers = await askMembers({ ...cluster, members }, [], { client: { status }, signal }).finally(stop);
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
