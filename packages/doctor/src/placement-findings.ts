import { majorityOf, spreadAfterRebalance, spreadOf } from '@kv/membership';

import { formatPercent } from './format.js';
import { type Cluster, type Finding, type Member, warning } from './finding.js';

/** Reports copies that are badly placed. It reports nothing during a change, which is about to place them anew. */
export function* placementFindings(cluster: Cluster): Generator<Finding> {
  if (cluster.isChanging === true) return;
  const owners = cluster.members.filter(({ role }) => role === undefined);
  yield* scatterFindings(cluster, owners);
  yield* hostFindings(cluster, owners);
  yield* zoneFindings(cluster, owners);
}

function* scatterFindings(
  { partitions, replicationFactor: copies }: Cluster,
  members: readonly Member[],
): Generator<Finding> {
  const layout = { copies, owners: partitions.flat(), members: members.map(({ number }) => number) };
  const after = spreadAfterRebalance(layout, members);
  if (after === undefined) return;
  const now = spreadOf(layout);
  const safety =
    after.fatalPairShare < now.fatalPairShare
      ? ` Two nodes that fail together then cost some keys their quorum in ${formatPercent(after.fatalPairShare)} of the cases instead of ${formatPercent(now.fatalPairShare)}.`
      : '';
  yield warning(
    `the partitions are scattered over ${now.replicaSets} replica sets, where about ${after.replicaSets} would do`,
    `Run \`kv node rebalance\`: with fewer sets, batches are larger and operations take less CPU time.${safety} \`kv plan rebalance\` shows what would move.`,
  );
}

function* hostFindings(
  { partitions, replicationFactor: copies }: Cluster,
  members: readonly Member[],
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
      `${exposed.length} of ${partitions.length} partitions lose their quorum if host ${host} fails: a majority of their replicas is among ${there.map(({ id }) => id).join(', ')}`,
      hosts.size >= hostsNeeded
        ? zones
        : `${copies} copies need ${hostsNeeded} machines to keep a quorum without one, and there are ${hosts.size}: add a machine. ${zones}`,
    );
  }
}

function* zoneFindings(
  { partitions, replicationFactor: copies }: Cluster,
  members: readonly Member[],
): Generator<Finding> {
  const zones = new Set(members.flatMap(({ zone }) => zone || []));
  if (zones.size === 0) return;
  const unzoned = members.filter(({ zone }) => zone === '');
  if (unzoned.length > 0) {
    yield warning(
      `some nodes have a zone, but not ${unzoned.map(({ id }) => id).join(', ')}`,
      'A node without a zone counts as a zone of its own, wherever it runs. Restart each with its --zone.',
    );
  }
  const voters = members.filter(({ isVoter }) => isVoter).map(({ number }) => number);
  const zoneCount = zones.size + unzoned.length;
  for (const zone of zones) {
    const there = members.filter((member) => member.zone === zone).map(({ number }) => number);
    const losesQuorum = (set: readonly number[]): boolean =>
      set.length > 0 && set.filter((member) => !there.includes(member)).length < majorityOf(set);
    const exposed = partitions.filter(losesQuorum);
    if (exposed.length > 0) {
      yield warning(
        `${exposed.length} of ${partitions.length} partitions lose their quorum if zone ${zone} fails`,
        zoneCount < 3
          ? `Zones protect the data only if the nodes are in three or more, and they are in ${zoneCount}. Add a node in another zone, or move one there.`
          : `These zones cannot hold ${copies} copies so that a majority is left without one of them. They can hold 3: run \`kv node factor 3\`, or add nodes in further zones.`,
      );
    } else if (zoneCount >= 3 && losesQuorum(voters)) {
      yield warning(
        `the voters lose their quorum if zone ${zone} fails, and a node that restarts might then not serve`,
        `Once all nodes run this release, run \`kv node factor ${copies}\`. It moves no data, and chooses the voters anew.`,
      );
    }
  }
}

/** Names are not resolved, because they may mean something else where the doctor runs. */
function hostOf({ address }: Member): string {
  const host = address.replace(/:\d+$/, '').toLowerCase();
  return host === 'localhost' || host === '[::1]' ? '127.0.0.1' : host;
}
