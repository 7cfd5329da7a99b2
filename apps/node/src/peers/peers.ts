import type { ClockFence, Timestamp } from '@kv/hlc';
import {
  type Ballot,
  type Heartbeat,
  memberNumbered,
  partitionsOf,
  roleOf,
  type View,
  type Vote,
} from '@kv/membership';
import { PingRequest } from '@kv/proto/internal';
import {
  type Directory,
  type Incarnation,
  isFence,
  type NoticesReply,
  type NoticesRequest,
  type ReplicaChannel,
  ReplicaUnreachable,
  type Report,
  type ReportRequest,
  type UpdateRequest,
  type UpdateResult,
} from '@kv/replication';

import type { MembershipStatus } from '../membership/admission/membership-status.js';
import type { HealthMonitor } from '../membership/liveness/health-monitor.js';
import type { ProbedPeer } from '../membership/liveness/probe.js';
import type { ViewKeeper } from '../membership/views/view-keeper.js';
import { ViewLearner } from '../membership/views/view-learner.js';
import { fromDirectory, toJudgedAnswer } from '../messages/directory-messages.js';
import {
  fromFormatLevel,
  type HeaderOptions,
  type HeaderPorts,
  openReplyHeader,
  requestHeader,
  toFormatLevel,
} from '../messages/message-header.js';
import { fromNoticesRequest, toNotices } from '../messages/notice-messages.js';
import { toReport } from '../messages/reply-messages.js';
import { fromUpdateRequest, toUpdateResult } from '../messages/update-messages.js';
import { fromView, toHeartbeat, toView, toVotes } from '../messages/view-messages.js';
import type { Clock, Logger, Timers } from '../ports.js';
import { answerWithinMs } from '../server/call-options.js';
import type { NodeTransport, PeerConnection } from '../transport.js';
import { type ChannelPorts, createMemberChannel } from './member-channel.js';
import { createRemoteReplica } from './remote-replica.js';
import { RivalWatch } from './rival-watch.js';

export interface PeersOptions extends HeaderOptions {
  /** The time-out of probes and votes. */
  readonly timeoutMs: number;
}

export interface PeersPorts extends HeaderPorts, Pick<ChannelPorts, 'flusher'> {
  readonly transport: NodeTransport;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly engine: { readonly logSequence: number; readonly formatLevel: number };
  readonly fence: ClockFence;
  /** The clock that the fence reads. By any other clock an answer could seem to come from the fence's future. */
  readonly instantClock: Clock;
  readonly membership: MembershipStatus;
  readonly views: ViewKeeper;
  readonly health: Pick<HealthMonitor, 'answered' | 'missed' | 'suspect' | 'unlessSick'>;
  /** Called when a peer has answered a probe, after what it knows of lost data has been merged. */
  onAnswer(member: number, purgeFloor: Timestamp): void;
  onSilence(member: number): void;
  /** Called when a peer reaches another process of this member at that address. */
  onRival(address: string): void;
}

export interface VoteReply extends Vote {
  readonly incarnations: readonly Incarnation[];
}

/**
 * The other members of the view. Views spread only by probes: a member that meets a newer epoch probes the member that has
 * it. So a view always arrives with the directories that its sender remembers, which new voters need as witnesses (rule 37).
 */
export class Peers {
  /** The heartbeats of the peers that answer in this epoch, and have accepted this member's incarnation. */
  readonly heartbeats = new Map<number, Heartbeat>();
  readonly #options: PeersOptions;
  readonly #ports: PeersPorts;
  readonly #learner: ViewLearner;
  readonly #connections = new Map<
    number,
    { readonly address: string; readonly connection: PeerConnection }
  >();
  readonly #rivals = new RivalWatch((member) => this.#openingOf(member));
  readonly #answering = new Set<number>();
  /** The peers whose last probe failed. */
  readonly #silent = new Set<number>();
  /** Since their last probe these members were restarted, were missed by another member, or were forwarded an update. */
  readonly #inDoubt = new Set<number>();
  /** For each peer, the length of this member's log that it accepted last. */
  readonly #accepted = new Map<number, number>();
  readonly #catchingUp = new Map<number, Promise<void>>();
  /** This member's own address. It is kept here because a removed member, which the view lacks, must still tell it. */
  #own = { address: '', moves: 0 };

  constructor(options: PeersOptions, ports: PeersPorts) {
    this.#options = options;
    this.#ports = ports;
    this.#learner = new ViewLearner(ports);
    this.#follow(ports.views.view);
    ports.views.listen({ onView: (view) => this.#follow(view) });
  }

  probed(): ProbedPeer[] {
    const { view, self } = this.#ports.views;
    return view.members
      .filter(({ number }) => number !== self)
      .map(({ id, number }) => ({ id, number, ping: () => this.#probe(number) }));
  }

  /** Returns whether the member answered its last probe, in any epoch. */
  answers(member: number): boolean {
    return this.#answering.has(member);
  }

  silent(): number[] {
    return [...this.#silent].filter((member) => this.#connections.has(member));
  }

  isInDoubt(member: number): boolean {
    return this.#inDoubt.has(member);
  }

  /** Returns whether that member knows the current length of this member's log. */
  hasShownLog(member: number): boolean {
    return this.#accepted.get(member) === this.#ports.engine.logSequence;
  }

  /** Probes the chosen peers now, by default all of them. */
  async refresh(isChosen: (peer: ProbedPeer) => boolean = () => true): Promise<void> {
    await Promise.allSettled(
      this.probed()
        .filter(isChosen)
        .map((peer) => peer.ping()),
    );
  }

  /** Returns a channel to the replica of each peer, for requests of this epoch. */
  channels(epoch: number): Map<number, ReplicaChannel> {
    const ports = this.#ports;
    const { hlc, clock } = ports;
    const { clusterId, self, olderMemberRefusal, formatLevel } = this.#options;
    const channels = new Map<number, ReplicaChannel>();
    for (const [member, { connection }] of this.#connections) {
      const catchUp = (): Promise<void> => this.catchUp(member, epoch + 1);
      const replica = createRemoteReplica(
        { clusterId, self, olderMemberRefusal, formatLevel, epoch: () => epoch, member },
        { hlc, clock, connection, catchUp },
      );
      channels.set(member, createMemberChannel({ member }, replica, ports));
    }
    return channels;
  }

  /**
   * Tries to fetch the view from a member that has this epoch. It never rejects.
   *
   * @param address where to reach the member if this node's view does not have it
   */
  async catchUp(member: number, epoch: number, address = ''): Promise<void> {
    const isBehind = (): boolean => this.#ports.views.epoch < epoch;
    // A probe in flight may have been answered before that member had the epoch.
    if (isBehind()) await this.#catchingUp.get(member);
    if (!isBehind()) return;
    const running =
      this.#catchingUp.get(member) ??
      this.#probeAnywhere(member, address)
        .catch(() => undefined)
        .finally(() => this.#catchingUp.delete(member));
    this.#catchingUp.set(member, running);
    await running;
  }

  /**
   * Notes the address that a calling member tells. It is used from now on, unless the member still answers at its old one
   * (rule 46).
   *
   * @returns the address of the first process, if the caller is a second process of that member
   */
  async calledBy(
    shown: Directory,
    told: Pick<PingRequest, 'address' | 'moves'>,
  ): Promise<string | undefined> {
    const { member } = shown;
    const known = this.#connections.get(member)?.address;
    const isElsewhere = ![known, ''].includes(told.address);
    if (!this.#rivals.isKnown(shown)) this.#inDoubt.add(member);
    if (known !== undefined && (await this.#rivals.hasRival(shown, isElsewhere))) return known;
    await this.#learner.learnAddresses([{ number: member, address: told.address, moves: told.moves }]);
    return undefined;
  }

  /** Asks a peer to enter a purge round, and returns its report. */
  async askForReport(
    member: number,
    { floor, incarnations }: ReportRequest,
    timeoutMs: number,
  ): Promise<Report> {
    const header = requestHeader(this.#options, this.#ports, { deadlineMs: timeoutMs });
    const request = { header, floor, incarnations: [...incarnations] };
    const response = await this.#connectionTo(member).round(request, { timeoutMs });
    openReplyHeader(response.header, member, this.#options);
    return toReport(response);
  }

  /** Hands an update to the queue of a peer. It rejects as described at `PeerConnection`. */
  async forward(member: number, update: UpdateRequest, timeoutMs: number): Promise<UpdateResult> {
    const header = requestHeader(this.#options, this.#ports, { deadlineMs: answerWithinMs(timeoutMs) });
    const call = this.#connectionTo(member).update?.(fromUpdateRequest(update, header), { timeoutMs });
    if (call === undefined)
      throw new ReplicaUnreachable('the transport forwards no updates', { sent: false });
    // A member that shares no data with this one is otherwise probed too seldom to notice that it is sick.
    this.#inDoubt.add(member);
    const { health } = this.#ports;
    const response = await health.unlessSick(member, call).catch((error: unknown) => {
      // A fence means that a client has given up on some node. Its update comes next, and must not wait for the same one.
      if (isFence(update) && error instanceof ReplicaUnreachable) health.suspect(member);
      throw error;
    });
    openReplyHeader(response.header, member, this.#options);
    return toUpdateResult(response);
  }

  /** Asks a peer for the next notices of this node's stream. It rejects as described at `PeerConnection`. */
  async askForNotices(member: number, request: NoticesRequest, timeoutMs: number): Promise<NoticesReply> {
    const header = requestHeader(this.#options, this.#ports, { deadlineMs: timeoutMs });
    const response = await this.#connectionTo(member).notices?.(fromNoticesRequest(request, header), {
      timeoutMs,
    });
    if (response === undefined)
      throw new ReplicaUnreachable('the transport carries no notices', { sent: false });
    const { epoch } = openReplyHeader(response.header, member, this.#options);
    if (epoch > this.#options.epoch()) void this.catchUp(member, epoch);
    return { ...toNotices(response), epoch };
  }

  async askForVote(member: number, epoch: number, { ballot, value }: Ballot): Promise<VoteReply> {
    const { timeoutMs } = this.#options;
    const header = { ...requestHeader(this.#options, this.#ports, { deadlineMs: timeoutMs }), epoch };
    const response = await this.#connectionTo(member).vote(
      { header, ballot, value: fromView(value) },
      { timeoutMs },
    );
    const { incarnations } = openReplyHeader(response.header, member, this.#options);
    return { isGranted: response.isGranted, votes: toVotes(response.votes), incarnations };
  }

  close(): void {
    for (const { connection } of this.#connections.values()) connection.close();
  }

  #follow(view: View): void {
    const { transport, fence, views } = this.#ports;
    this.heartbeats.clear();
    for (const [member, { address, connection }] of this.#connections) {
      if (memberNumbered(view, member)?.address === address) continue;
      connection.close();
      fence.forgetPeer(member);
      this.#connections.delete(member);
    }
    for (const { number, address, moves } of view.members) {
      if (number === views.self) this.#own = { address, moves };
      else if (!this.#connections.has(number))
        this.#connections.set(number, { address, connection: transport.connect(address) });
    }
  }

  async #probeAnywhere(member: number, address: string): Promise<void> {
    if (this.#connections.has(member)) return this.#probe(member);
    if (address === '') return this.refresh();
    const connection = this.#ports.transport.connect(address);
    await this.#ping(member, connection).finally(() => connection.close());
  }

  async #probe(member: number): Promise<void> {
    this.#inDoubt.delete(member);
    try {
      await this.#ping(member, this.#connectionTo(member));
      this.#answering.add(member);
      this.#silent.delete(member);
    } catch (error) {
      this.#answering.delete(member);
      this.#silent.add(member);
      this.heartbeats.delete(member);
      this.#rivals.probed(member, 0);
      this.#ports.onSilence(member);
      throw error;
    }
  }

  /** Probes a member: compares the clocks, shows it this member's data directory, and adopts its view if that is newer. */
  async #ping(member: number, connection: PeerConnection): Promise<void> {
    const { timeoutMs } = this.#options;
    const { instantClock: clock, fence, membership, views, health } = this.#ports;
    const sentAtMonotonicMs = clock.monotonicMs();
    const shown = membership.directory();
    const request = {
      header: requestHeader(this.#options, this.#ports, { deadlineMs: timeoutMs }),
      directory: fromDirectory(shown),
      ...this.#own,
      calledId: memberNumbered(views.view, member)?.id ?? '',
      wasAdmitted: membership.wasAdmitted(),
      areUpdatesAllowed: fromFormatLevel(this.#ports.engine.formatLevel).areUpdatesAllowed,
    };
    const response = await connection.ping(request, { timeoutMs }).catch((error: unknown) => {
      health.missed(member, { sentAtMs: sentAtMonotonicMs, timeoutMs });
      throw error;
    });
    const { epoch, purgeFloor } = openReplyHeader(response.header, member, this.#options);
    health.answered(member, response);
    if (response.rivalAddress !== '') {
      this.#ports.onRival(response.rivalAddress);
      return;
    }
    this.#rivals.probed(member, response.openingId);
    for (const missed of response.silent) this.#inDoubt.add(missed);
    await this.#learner.learnAddresses(response.addresses);
    // A member that owns nothing must not be able to fence the clock of a sole owner.
    if (views.view.layout.members.includes(member)) {
      const peer = { member, peerWallMs: response.header?.wallTimeMs ?? 0, peerLeadMs: response.leadMs };
      fence.observePeer({ ...peer, sentAtMonotonicMs, receivedAtMonotonicMs: clock.monotonicMs() });
    }
    // This comes before admission, so that this member takes updates as soon as it serves.
    await membership.rules.hear(member, {
      epoch,
      rules: response.rules,
      formatLevel: toFormatLevel(response),
    });
    const answer = toJudgedAnswer(response);
    await membership.judged(member, shown, answer);
    if (response.view !== undefined) await this.#learner.learnView(toView(response.view));
    const isAccepted =
      answer.verdict === 'accepted' && shown.incarnation === membership.directory().incarnation;
    if (isAccepted) this.#accepted.set(member, shown.logSequence);
    if (response.heartbeat !== undefined && epoch === views.epoch && isAccepted)
      this.heartbeats.set(member, toHeartbeat(response.heartbeat, partitionsOf(views.view.layout)));
    this.#ports.onAnswer(member, purgeFloor);
  }

  /** Asks for the id of the member's process. A probe without a directory changes nothing, and is answered at once. */
  async #openingOf(member: number): Promise<number> {
    const { timeoutMs } = this.#options;
    const header = requestHeader(this.#options, this.#ports, { deadlineMs: timeoutMs });
    const response = await this.#connectionTo(member).ping(PingRequest.create({ header }), { timeoutMs });
    openReplyHeader(response.header, member, this.#options);
    return response.openingId;
  }

  /** Calls carry the cluster secret. So an address that `kv node add` named is not called before a member has spoken for it. */
  #connectionTo(member: number): PeerConnection {
    const { views, membership } = this.#ports;
    const { connection } = this.#connections.get(member) ?? {};
    if (connection === undefined)
      throw new ReplicaUnreachable(`member ${member} was removed`, { sent: false });
    if (roleOf(views.view, member) === 'waiting' && !membership.remembers(member))
      throw new ReplicaUnreachable(`member ${member} has not called yet`, { sent: false });
    return connection;
  }
}
