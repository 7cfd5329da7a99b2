import type { ClockFence, Timestamp } from '@kv/hlc';
import type { ReplicaChannel, Report, ReportRequest } from '@kv/replication';

import type { NodeIdentity } from '../cluster/node-file.js';
import type { MembershipStatus } from '../cluster/membership-status.js';
import type { ProbedPeer } from '../cluster/probe.js';
import type { Timers } from '../ports.js';
import type { NodeTransport, PeerConnection } from '../transport.js';
import {
  type HeaderOptions,
  type HeaderPorts,
  openReplyHeader,
  requestHeader,
} from '../messages/message-header.js';
import { fromDirectory, toJudgedAnswer } from '../messages/directory-messages.js';
import { toReport } from '../messages/reply-messages.js';
import { createMemberChannel } from './member-channel.js';
import { createRemoteReplica } from './remote-replica.js';

/** The other members of the cluster. */
export interface Peers {
  readonly probed: readonly ProbedPeer[];
  /** Undefined for a number that is no peer's. */
  replica(member: number): ReplicaChannel | undefined;
  /** Has a peer enter a purge round. */
  askForReport(member: number, request: ReportRequest, timeoutMs: number): Promise<Report>;
  close(): void;
}

export interface PeersPorts extends HeaderPorts {
  readonly transport: NodeTransport;
  readonly timers: Timers;
  readonly fence: ClockFence;
  readonly membership: MembershipStatus;
  /** A peer answered a probe, and what it knows of losses was taken over. */
  onAnswer(member: number, purgeFloor: Timestamp): void;
}

export function connectPeers(identity: NodeIdentity, options: HeaderOptions, ports: PeersPorts): Peers {
  const connections = new Map<number, PeerConnection>();
  const channels = new Map<number, ReplicaChannel>();
  const probed: ProbedPeer[] = [];
  for (const [index, { id, address }] of identity.peers.entries()) {
    if (id === identity.id) continue;
    const number = index + 1;
    const connection = ports.transport.connect(address);
    connections.set(number, connection);
    const replica = createRemoteReplica({ ...options, member: number }, { ...ports, connection });
    channels.set(number, createMemberChannel({ member: number }, replica, ports));
    const ping: ProbedPeer['ping'] = ({ timeoutMs }) =>
      pingPeer({ ...options, number, timeoutMs }, { ...ports, connection });
    probed.push({ id, number, ping });
  }
  return {
    probed,
    replica: (member) => channels.get(member),
    askForReport: async (member, { floor, incarnations }, timeoutMs) => {
      const header = requestHeader(options, ports, { deadlineMs: timeoutMs });
      const request = { header, floor, incarnations: [...incarnations] };
      const response = await connections.get(member)!.round(request, { timeoutMs });
      openReplyHeader(response.header, member);
      return toReport(response);
    },
    close: () => {
      for (const connection of connections.values()) connection.close();
    },
  };
}

/** Asks whether it is there, compares the clocks, and shows it this member's data directory. */
async function pingPeer(
  options: HeaderOptions & { readonly number: number; readonly timeoutMs: number },
  ports: PeersPorts & { readonly connection: PeerConnection },
): Promise<void> {
  const { number, timeoutMs } = options;
  const { clock, connection, fence, membership } = ports;
  const sentAtMonotonicMs = clock.monotonicMs();
  const header = requestHeader(options, ports, { deadlineMs: timeoutMs });
  const shown = membership.directory();
  const response = await connection.ping({ header, directory: fromDirectory(shown) }, { timeoutMs });
  const { purgeFloor } = openReplyHeader(response.header, number);
  const receivedAtMonotonicMs = clock.monotonicMs();
  const peerWallMs = response.header?.wallTimeMs ?? 0;
  const peer = { member: number, peerWallMs, peerLeadMs: response.leadMs };
  fence.observePeer({ ...peer, sentAtMonotonicMs, receivedAtMonotonicMs });
  await membership.judged(number, shown, toJudgedAnswer(response));
  ports.onAnswer(number, purgeFloor);
}
