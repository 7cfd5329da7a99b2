import type { ClusterDescription, ClusterMember } from '@kv/client';
import { majorityOf, spreadAfterRebalance, spreadOf } from '@kv/membership';

import { formatPercent } from '../members/format-spread.js';
import { type Finding, warning } from './finding.js';

/** Reports copies that are badly placed. It reports nothing during a change, which is about to place them anew. */
export function* placementFindings(cluster: ClusterDescription): Generator<Finding> {
  if (cluster.isChanging === true) return;
  const owners = cluster.members.filter(({ role }) => role === undefined);
  yield* scatterFindings(cluster, owners);
  yield* hostFindings(cluster, owners);
}

function* scatterFindings(
  { partitions, replicationFactor: copies }: ClusterDescription,
  members: readonly ClusterMember[],
): Generator<Finding> {
  const layout = { copies, owners: partitions.flat(), members: members.map(({ number }) => number) };
  const after = spreadAfterRebalance(layout, members);
  if (after === undefined) return;
  const now = spreadOf(layout);
  const safety =
    after.fatalPairShare < now.fatalPairShare
      ? ` Two members that fail together then cost some keys their quorum in ${formatPercent(after.fatalPairShare)} of the cases instead of ${formatPercent(now.fatalPairShare)}.`
      : '';
  yield warning(
    `the partitions are scattered over ${now.replicaSets} replica sets, where about ${after.replicaSets} would do`,
    `Run \`kv node rebalance\`: with fewer sets, batches are larger and operations take less CPU time.${safety} \`kv plan rebalance\` shows what would move.`,
  );
}

function* hostFindings(
  { partitions, replicationFactor: copies }: ClusterDescription,
  members: readonly ClusterMember[],
): Generator<Finding> {
  const hosts = new Set(members.map(hostOf));
  if (hosts.size < 2 || copies < 2) return;
  const majority = majorityOf({ length: copies });
  const hostsNeeded = Math.ceil(copies / (majority - 1));
  const zones = 'Restart each node with its machine as --zone, so that copies are spread over the machines.';
  for (const host of hosts) {
    const there = members.filter((member) => hostOf(member) === host);
    const exposed = partitions.filter(
      (owners) => there.filter(({ number }) => owners.includes(number)).length >= majority,
    );
    if (exposed.length === 0) continue;
    yield warning(
      `${exposed.length} of ${partitions.length} partitions lose their quorum if host ${host} fails: a majority of their owners is among ${there.map(({ id }) => id).join(', ')}`,
      hosts.size >= hostsNeeded
        ? zones
        : `${copies} copies need ${hostsNeeded} machines to keep a quorum without one, and there are ${hosts.size}: add a machine. ${zones}`,
    );
  }
}

/** Names are not resolved, because they may mean something else where the doctor runs. */
function hostOf({ address }: ClusterMember): string {
  const host = address.replace(/:\d+$/, '').toLowerCase();
  return host === 'localhost' || host === '[::1]' ? '127.0.0.1' : host;
}
