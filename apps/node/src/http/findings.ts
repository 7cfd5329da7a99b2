/** Gives the console the findings of `kv doctor`, from the answers that this node has got from the members. */
import { type Cluster, type Examined, type Finding, findingsOf, type Silent } from '@kv/doctor';
import { clusterDescriptionOf, type DescribeResponse, nodeStatusOf } from '@kv/proto';

import type { SurveyedMember } from '../monitoring/survey.js';

/** Returns a function that keeps the cluster's description while it stays the same, which spares the doctor its costliest findings. */
export function createDoctor(): (
  described: DescribeResponse,
  survey: readonly SurveyedMember[],
) => Finding[] {
  let kept: { readonly identity: string; readonly cluster: Cluster } | undefined;
  return (described, survey) => {
    const cluster = clusterDescriptionOf(described);
    // The doctor reads neither of these fields, and they change often.
    const members = cluster.members.map((member) => ({ ...member, state: '', partitionsLeft: 0 }));
    const identity = JSON.stringify([described.epoch, cluster.isChanging, members]);
    if (kept?.identity !== identity) kept = { identity, cluster };
    return findingsIn(kept.cluster, survey);
  };
}

function findingsIn(cluster: Cluster, survey: readonly SurveyedMember[]): Finding[] {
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
  return findingsOf(cluster, nodes, silent);
}
