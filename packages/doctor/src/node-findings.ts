import type { NodeStatus, NodeVitals } from '@kv/proto';

import { formatDuration, formatTime } from './format.js';
import { type Examined, type Finding, problem, warning } from './finding.js';
import { memoryFindings, type Overfilled } from './memory-findings.js';

const loopDelayMsHigh = 100;
const certificateNoticeMs = 14 * 86_400_000;

/** Reports the problems that show in one member's own status. */
export function* nodeFindings({ status, vitals }: Examined, overfilled: Overfilled): Generator<Finding> {
  const { id, serving, leadMs = 0 } = status;
  if (vitals?.clockLacksVotes === true) {
    yield problem(
      `too few nodes have confirmed the time to ${id}`,
      'Start or reconnect the nodes that are down, and compare the clocks of the others. Until then this node coordinates no writes.',
    );
  } else if (vitals !== undefined && vitals.clock !== 'ok') {
    const how = vitals.clock === 'jumped' ? 'has jumped' : 'disagrees with the others';
    yield problem(
      `the clock of ${id} ${how}`,
      'Correct the clock, for example with NTP. Until then this node coordinates no writes.',
    );
  } else if (!serving) {
    yield problem(
      `${id} does not serve`,
      'It waits for a majority of the nodes, or for its clock to agree with theirs. A new cluster waits for all its nodes. See its log.',
    );
  }
  yield* sicknessFindings(status, vitals);
  yield* memoryFindings(status, overfilled);
  if (status.diskFull === true) {
    yield problem(
      `the disk of ${id} is full`,
      'This node rejects puts. Enlarge the disk, or delete unrelated files on it. Never delete files in the data directory.',
    );
  }
  yield* damageFindings(status, vitals, overfilled);
  if (leadMs > 0) {
    yield warning(
      `the time of ${id} leads its clock by ${formatDuration(leadMs)}`,
      'No action is needed. Expiry times are shown late by that much.',
    );
  }
  if (vitals === undefined) return;
  if (vitals.versionClashes > 0) {
    yield problem(
      `${id} has found copies with the same version but different bytes`,
      'Make sure that no copy of a data directory runs beside its original, and check the disks.',
    );
  }
  if (vitals.eventLoopDelayMs > loopDelayMsHigh) {
    yield warning(
      `${id} has an event loop delay of ${Math.round(vitals.eventLoopDelayMs)} ms`,
      'Give it a CPU core of its own, or less load.',
    );
  }
  const refused = vitals.operations.filter((calls) => calls.wasRefusedRecently);
  if (refused.length > 0) {
    yield warning(
      `${id} has rejected requests for overload within the last minute: ${refused.map(({ name }) => name).join(', ')}`,
      'A short burst needs no action. If the overload lasts, keep fewer of these operations in flight, give each node a CPU core of its own, or add nodes.',
    );
  }
  yield* securityFindings(status, vitals);
}

/** The partitions that a member refuses are reported with the quorums. */
function* damageFindings(
  { id, damagedPartitions, refused }: NodeStatus,
  vitals: NodeVitals | undefined,
  overfilled: Overfilled,
): Generator<Finding> {
  const rebuilding = damagedPartitions.length - (refused?.partitions.length ?? 0);
  if (rebuilding > 0 && !overfilled.has(id)) {
    yield warning(
      `${id} is rebuilding ${rebuilding} partitions`,
      'That ends by itself. Restart no other node until then.',
      [{ action: 'wait' }],
    );
  }
  const { partitionsInDoubt = 0 } = vitals ?? {};
  if (partitionsInDoubt > 0) {
    yield warning(
      `writes may be lost, because ${id} has rebuilt ${partitionsInDoubt} partitions of which too many copies were damaged or lost`,
      'It serves what is left, as --accept-data-loss allows, so older values and deleted keys can be back. Check the disks. A restart of this node ends the finding.',
    );
  }
}

function* sicknessFindings({ id, sick }: NodeStatus, vitals: NodeVitals | undefined): Generator<Finding> {
  const { sickness, isDiskSlow = false, syncMs = 0 } = vitals ?? {};
  const slowness = `a sync takes ${Math.round(syncMs)} ms or more`;
  const diskAdvice = 'Check whether the volume is throttled, failing, or busy with other work.';
  if (sickness === 'slow-disk') {
    yield problem(
      isDiskSlow
        ? `${id} is unhealthy, because its disk is slow: ${slowness}`
        : `${id} is unhealthy, because its disk was slow a moment ago`,
      `The other nodes take over its work until the disk has been fast for ten seconds. ${diskAdvice}`,
    );
    return;
  }
  if (sick === true) {
    yield problem(
      `${id} is unhealthy, because it is cut off from its peers`,
      'It rejects requests that need its peers, and clients use other nodes. See its log.',
    );
  }
  if (isDiskSlow)
    yield problem(
      `the disk of ${id} is slow: ${slowness}`,
      `Writes wait for it, and may time out. ${diskAdvice}`,
    );
}

function* securityFindings(
  { id, serverTimeMs, leadMs = 0 }: NodeStatus,
  { security }: NodeVitals,
): Generator<Finding> {
  if (security === undefined) return;
  const { exposed, certificateExpiresAtMs, usersDigest, transition, unprovenCalls, staleFiles } = security;
  const leftMs = certificateExpiresAtMs - (serverTimeMs - leadMs);
  if (certificateExpiresAtMs === 0) {
    if (exposed)
      yield warning(
        `${id} listens beyond loopback without TLS`,
        'Give it --tls-cert, --tls-key and --tls-ca.',
      );
  } else if (leftMs < certificateNoticeMs) {
    const finding = leftMs <= 0 ? problem : warning;
    yield finding(
      `the certificate of ${id} is valid only until ${formatTime(certificateExpiresAtMs)}`,
      'Replace its files. No restart is needed.',
    );
  }
  if (exposed && usersDigest === '') {
    yield warning(
      `every client of ${id} may read and delete everything`,
      'Make users with `kv users add`, and give it --users.',
    );
  }
  if (staleFiles.length > 0) {
    yield problem(
      `${id} cannot use the changed files of ${staleFiles.join(', ')}`,
      'The node still uses the old ones, but could not restart. Its log says what to fix.',
    );
  }
  if (transition) {
    yield warning(
      `${id} is in transition and lets everybody in; open calls that depend on it: ${unprovenCalls}`,
      unprovenCalls === 0
        ? 'Once all nodes say 0, restart each without --transition.'
        : 'Its log names their addresses. Give those callers TLS and tokens.',
    );
  }
}
