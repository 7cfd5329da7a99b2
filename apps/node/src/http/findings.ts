/** Gives the console the findings of `kv doctor`, from the answers that this node has got from the members. */
import type { Overview } from '@kv/console';
import {
  type Cluster,
  type Examined,
  findingsOf,
  keyFindings,
  queueFindings,
  type Silent,
  startingAmong,
} from '@kv/doctor';
import { clusterDescriptionOf, type DescribeResponse, nodeStatusOf } from '@kv/proto';

import type { SurveyedMember } from '../monitoring/survey.js';
import type { CallContext } from '../transport.js';
import { queueRows } from './queue-routes.js';
import type { UserReads } from './user-reads.js';

interface Diagnosis extends Pick<Overview, 'findings' | 'queues' | 'isCheckingQueues'> {
  /** The ids of the newcomers that are still starting. */
  readonly starting: ReadonlySet<string>;
}

/** Returns a function that keeps the cluster's description while it stays the same, which spares the doctor its costliest findings. */
export function createDoctor(
  reads: UserReads,
): (
  described: DescribeResponse,
  survey: readonly SurveyedMember[],
  context: CallContext,
) => Promise<Diagnosis> {
  let kept: { readonly identity: string; readonly cluster: Cluster } | undefined;
  return async (described, survey, context) => {
    const cluster = clusterDescriptionOf(described);
    // The doctor reads neither of these fields, and they change often.
    const members = cluster.members.map((member) => ({ ...member, state: '', partitionsLeft: 0 }));
    const identity = JSON.stringify([described.epoch, cluster.isChanging, members]);
    if (kept?.identity !== identity) kept = { identity, cluster };
    const { nodes, silent } = answersIn(cluster, survey);
    const ofNodes = findingsOf(kept.cluster, nodes, silent);
    let ofQueues: Pick<Diagnosis, 'queues' | 'isCheckingQueues'> = { queues: [], isCheckingQueues: false };
    const ofKeys = await keyFindings(nodes, silent, {
      usage: () => reads.usage(context),
      queues: async () => {
        const found = await reads.queues(context);
        ofQueues = { queues: found ? queueRows(found) : [], isCheckingQueues: found === undefined };
        return found ? queueFindings(found) : [];
      },
    });
    return { findings: [...ofNodes, ...ofKeys], ...ofQueues, starting: startingAmong(cluster, nodes) };
  };
}

function answersIn(cluster: Cluster, survey: readonly SurveyedMember[]) {
  const nodes: Examined[] = [];
  const silent: Silent[] = [];
  // The members may have changed while they were asked.
  const current = survey.filter(({ member }) => cluster.members.some(({ id }) => id === member.id));
  for (const { member, status, vitals, askedAtMs, answeredAtMs } of current) {
    if (status?.id !== member.id) {
      silent.push({ id: member.id, reason: `this node does not reach it at ${member.address}` });
      continue;
    }
    nodes.push({ address: member.address, status: nodeStatusOf(status), vitals, askedAtMs, answeredAtMs });
  }
  return { nodes, silent };
}
