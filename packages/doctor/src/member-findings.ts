import { judgeQuorums, type Quorums, standingOf } from '@kv/membership';

import {
  type Cluster,
  type Examined,
  type Finding,
  problem,
  type Remedy,
  type Silent,
  warning,
} from './finding.js';
import { startingAmong } from './newcomers.js';

/** Reports the members that are missing, and what that means for quorums. */
export function* memberFindings(
  cluster: Cluster,
  nodes: readonly Examined[],
  silent: readonly Silent[],
): Generator<Finding> {
  const quorums = quorumsOf(cluster, nodes);
  const refusing = nodes.filter(({ status }) => status.refused !== undefined);
  for (const node of refusing) yield refusalFinding(node, silent);
  const refused = new Set(refusing.flatMap(({ status }) => status.refused!.partitions));
  const count = quorums.partitions.filter(
    (state, index) => state !== 'present' && !refused.has(index),
  ).length;
  // Voters that are healing are not reported, because they recover within one probe.
  if (quorums.voters === 'lost' || count > 0) yield quorumFinding(quorums, count, silent);
  const starting = startingAmong(cluster, nodes);
  for (const id of starting)
    yield warning(
      `${id} is joining, and not all nodes reach it yet`,
      'That takes a few seconds after its start. Start it if it does not run yet.',
      [{ action: 'start', id }],
    );
  for (const { id, reason } of silent) {
    if (starting.has(id)) continue;
    const what = `${id} does not answer: ${reason}`;
    if (nodes.some(({ vitals }) => vitals?.membersDown.includes(id) === false)) {
      yield problem(
        what,
        'Other nodes reached it a moment ago. Check the network between this machine and that node, and the TLS options.',
      );
      continue;
    }
    const start = 'Start it again; if its disk is lost, with an empty directory.';
    if (quorums.overall === 'lost') yield problem(what, start, [{ action: 'start', id }]);
    else {
      const zone = cluster.members.find((member) => member.id === id)?.zone ?? '';
      const ways = waysWithout(cluster, id, zone);
      let newcomer = zone === '' ? 'ID@HOST:PORT' : `ID@HOST:PORT --zone ${zone}`;
      // A silent member does not tell its weight, so the operator has to fill it in.
      if (nodes.some(({ status }) => (status.weight ?? 1) !== 1)) newcomer += ' --weight ITS_WEIGHT';
      const commands = ways.map(
        (way) => `\`kv node ${way} ${id}${way === 'replace' ? ` ${newcomer}` : ''}\``,
      );
      yield problem(
        what,
        `${start} If it is gone for good, run ${commands.join(' or ')}. Restart no other node meanwhile.`,
        [{ action: 'start', id }, ...ways.map((action) => ({ action, id }))],
      );
    }
  }
}

function quorumsOf(cluster: Cluster, nodes: readonly Examined[]): Quorums {
  const { members, partitions, nextPartitions, replicationFactor, isRecovery = false } = cluster;
  const numberOf = (id: string): number => members.find((member) => member.id === id)!.number;
  const voters = members.filter(({ isVoter }) => isVoter);
  return judgeQuorums(
    {
      members: members.map(({ number }) => number),
      voters: voters.map(({ number }) => number),
      copies: replicationFactor,
      owners: partitions,
      nextOwners: nextPartitions,
      isRecovery,
    },
    new Map(nodes.map(({ status }) => [numberOf(status.id), standingOf(status)])),
  );
}

function refusalFinding({ status: { id, refused } }: Examined, silent: readonly Silent[]): Finding {
  return problem(
    `${id} refuses ${refused!.partitions.length} partitions, because their only copy or too many of their copies were damaged or lost`,
    'Their latest writes may be lost. So their keys are refused, and so are ranges, watches and backups. No node can join or leave. If it holds the only copy, and its log says that the disk cannot read a file, repair the disk and restart the node. Otherwise start every node, and then run `kv recover`, which keeps the intact keys and says what may be lost before it asks.',
    recoveryRemedies(silent),
  );
}

/** The starts come first, because a recovery gives up the silent members for good. */
function recoveryRemedies(silent: readonly Silent[]): Remedy[] {
  return [...silent.map(({ id }): Remedy => ({ action: 'start', id })), { action: 'recover' }];
}

function quorumFinding({ partitions, overall }: Quorums, count: number, silent: readonly Silent[]): Finding {
  const [what, effect] =
    count > 0
      ? [`${count} of ${partitions.length} partitions have no quorum`, 'Requests for their keys fail.']
      : ['the voters have no quorum', 'No node can join or leave, and a node that restarts may not serve.'];
  if (overall === 'healing') {
    return problem(
      `${what}, as seen from here`,
      `${effect} The nodes that answer restore the quorum by themselves: wait, and restart no node meanwhile.`,
      [{ action: 'wait' }],
    );
  }
  return problem(
    `${what}, as seen from here`,
    silent.length === 0
      ? `${effect} Their only copy was lost with a disk: run \`kv recover\`, which says what is gone before it asks.`
      : `${effect} Bring the missing nodes back with their disks. If they are gone for good, run \`kv recover\`, which says what may be lost before it asks.`,
    recoveryRemedies(silent),
  );
}

/**
 * A member can be removed only if enough others remain for all copies, and replaced only if it owns
 * partitions. In a zone, replacing comes first, because a removal may leave all its data to the rest of
 * that zone.
 */
function waysWithout(
  { members, replicationFactor }: Cluster,
  id: string,
  zone: string,
): ('remove' | 'replace')[] {
  const owners = members.filter(({ role }) => role === undefined || role === 'leaving');
  if (!owners.some((member) => member.id === id)) return ['remove'];
  if (owners.length <= replicationFactor) return ['replace'];
  return zone === '' ? ['remove', 'replace'] : ['replace', 'remove'];
}
