import { KvError } from '@kv/errors';
import type { ClusterDescription, ClusterMember, NodeStatus } from '@kv/proto';

import type { DoctorClient } from './ports.js';

/** The status of one node, or why there is none. */
export type Answer = { readonly endpoint: string; readonly member?: ClusterMember } & (
  { readonly status: NodeStatus } | { readonly error: unknown }
);

interface Ports {
  readonly client: Pick<DoctorClient, 'status'>;
  readonly signal: AbortSignal;
}

export async function ask(endpoint: string, { client, signal }: Ports): Promise<Answer> {
  try {
    return { endpoint, status: await client.status(endpoint, { signal }) };
  } catch (error) {
    return { endpoint, error };
  }
}

/**
 * Returns one answer for each member. An endpoint's answer is preferred, because a member's own address may not be reachable from
 * here.
 */
export function askMembers(
  cluster: ClusterDescription,
  ofEndpoints: readonly Answer[],
  ports: Ports,
): Promise<Answer[]> {
  return Promise.all(
    cluster.members.map(async (member): Promise<Answer> => {
      const { id, address } = member;
      const silent = (reason: string): Answer => ({
        endpoint: address,
        member,
        error: new KvError('unavailable', `${id} at ${address}: ${reason}`),
      });
      const known = answerOf(member, cluster, ofEndpoints);
      if (known === undefined && !mayBeAsked(member)) return silent('no node reaches it');
      const answer = known ?? (await ask(address, ports));
      if ('error' in answer || isFrom(member, cluster, answer)) return { ...answer, member };
      return silent(
        `another node answers there, ${answer.status.id} of cluster ${answer.status.clusterId || 'unknown'}`,
      );
    }),
  );
}

/** Finds the member's own answer under any address, or else the failure at its address. */
export function answerOf(
  member: ClusterMember,
  cluster: ClusterDescription,
  answers: readonly Answer[],
): Answer | undefined {
  return (
    answers.find((answer) => isFrom(member, cluster, answer)) ??
    answers.find((answer) => 'error' in answer && answer.endpoint === member.address)
  );
}

/**
 * A newcomer that no member reaches is not asked. It is only an address that was given to `kv node add`, and a call would send the
 * token there.
 */
export function mayBeAsked({ role, state }: ClusterMember): boolean {
  return state !== 'down' || (role !== 'waiting' && role !== 'standby');
}

/** `kv status` shows nodes of any release, and those before 0.3 name no cluster. */
export function isOfCluster(status: NodeStatus, { clusterId }: ClusterDescription): boolean {
  return (status.clusterId || clusterId) === clusterId;
}

function isFrom({ id }: ClusterMember, cluster: ClusterDescription, answer: Answer): boolean {
  return 'status' in answer && answer.status.id === id && isOfCluster(answer.status, cluster);
}
