import { KvError } from '@kv/errors';
import {
  areVotesRebuilt,
  type Ballot,
  ballotAbove,
  hasQuorums,
  type Heartbeat,
  type Heartbeats,
  mergedVotes,
  Planner,
  propose,
  type View,
  type ViewDecisions,
} from '@kv/membership';
import { incarnationOf, Incarnations, soundDecisions } from '@kv/replication';

import type { MembershipStatus } from '../cluster/membership-status.js';
import type { Timing } from '../options.js';
import type { Peers, VoteReply } from '../peers/peers.js';
import type { NodePorts } from '../ports.js';
import type { Dismissal } from './view-file.js';
import type { ViewKeeper } from './view-keeper.js';

export interface ViewChangerPorts extends Pick<NodePorts, 'clock' | 'timers' | 'logger'> {
  readonly views: ViewKeeper;
  readonly peers: Peers;
  readonly membership: MembershipStatus;
  readonly decisions: ViewDecisions;
  /** This member's own. */
  heartbeat(): Heartbeat;
}

/** Has successors of the view decided: those that operators ask for, and those that the planner finds due. */
export class ViewChanger {
  /** Resolves if this member is to stop for good. */
  readonly dismissed: Promise<Dismissal>;
  readonly #timing: Timing;
  readonly #ports: ViewChangerPorts;
  #onDismissed: (dismissal: Dismissal) => void = () => undefined;
  #planner: Planner;
  #highestBallot = 0;
  #cancelTimer: () => void = () => undefined;
  #isStopped = false;

  constructor(timing: Timing, ports: ViewChangerPorts) {
    this.#timing = timing;
    this.#ports = ports;
    this.dismissed = new Promise((resolve) => (this.#onDismissed = resolve));
    this.#planner = this.#plannerOf(ports.views.view);
    ports.views.listen({ onView: (view) => (this.#planner = this.#plannerOf(view)) });
  }

  start(): void {
    const { timers, logger, views } = this.#ports;
    const { probeIntervalMs, probeIntervalAtStartMs } = this.#timing;
    void this.#look()
      .catch((error: unknown) =>
        logger.debug({ err: error }, 'a step of a change failed, and is tried again'),
      )
      .then(() => {
        const isBusy = views.view.next !== undefined || !views.areVotesWhole;
        if (!this.#isStopped)
          this.#cancelTimer = timers.after(isBusy ? probeIntervalAtStartMs : probeIntervalMs / 2, () =>
            this.start(),
          );
      });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  heartbeats(): Heartbeats {
    const { peers, views } = this.#ports;
    return new Map([...peers.heartbeats, [views.self, this.#ports.heartbeat()]]);
  }

  /** @throws KvError `wrong-epoch`; `unavailable` while this member abstains */
  async vote(epoch: number, ballot: Ballot): Promise<VoteReply> {
    const { views, membership } = this.#ports;
    if (!membership.isAdmitted()) throw new KvError('unavailable', 'this member does not count yet');
    const vote = await views.vote(epoch, ballot);
    if (!views.areVotesWhole)
      throw new KvError('unavailable', 'meanwhile this member turned out to have lost data');
    return { ...vote, incarnations: membership.incarnations() };
  }

  /** One attempt. @returns the successor of `view`, adopted, which may be somebody else's; undefined: too few voted for it */
  async decide(view: View, value: View): Promise<View | undefined> {
    const { views, peers, decisions } = this.#ports;
    const { promised } = mergedVotes([...this.heartbeats().values()].map(({ votes }) => votes));
    this.#highestBallot = ballotAbove(Math.max(promised, this.#highestBallot), views.self);
    const incarnations = new Incarnations(soundDecisions);
    const decided = await propose(
      view,
      { ballot: this.#highestBallot, value },
      {
        decisions,
        ask: async (voter, ballot) => {
          const reply = await (voter === views.self
            ? this.vote(view.epoch, ballot)
            : peers.askForVote(voter, view.epoch, ballot));
          incarnations.hear(reply);
          return reply;
        },
        counts: (voter, reply) => !incarnations.isOutdated(voter, incarnationOf(voter, reply)),
      },
    );
    if (decided !== undefined) await views.adopt(decided);
    return decided;
  }

  async dismiss(dismissal: Dismissal): Promise<void> {
    try {
      await this.#ports.views.update(() => ({ dismissal }));
    } finally {
      this.#onDismissed(dismissal);
    }
  }

  async #look(): Promise<void> {
    const { views, membership, clock } = this.#ports;
    if (!views.isMember) return this.#leaveIfKnown();
    if (!membership.isAdmitted()) return;
    await this.#noteRebuilt();
    const { view } = views;
    const heartbeats = this.heartbeats();
    const counts = (member: number): boolean => heartbeats.get(member)?.isAdmitted === true;
    const due = this.#planner.step(heartbeats, clock.monotonicMs());
    // One proposes, so that ballots do not outbid each other. Nothing is unsafe if several think that they are the one.
    const isProposer = view.layout.voters.find(counts) === views.self;
    if (due !== undefined && isProposer && membership.areRulesShared()) await this.decide(view, due);
  }

  async #noteRebuilt(): Promise<void> {
    const { views, peers, membership } = this.#ports;
    if (views.state.hasLostDisk && !this.#ports.heartbeat().isRebuilding)
      await views.update(() => ({ hasLostDisk: false }));
    if (views.areVotesWhole) return;
    await views.update(({ view, votes }) => {
      if (!membership.isAdmitted() || !areVotesRebuilt(view.layout.voters, views.self, peers.heartbeats))
        return undefined;
      const heard = [...peers.heartbeats.values()].map((heartbeat) => heartbeat.votes);
      return { votes: mergedVotes([votes, ...heard]), votesOf: membership.directory().incarnation };
    });
  }

  /** Rule 39: a removed member may be the only one that knows of it, so it stays until the others do. */
  async #leaveIfKnown(): Promise<void> {
    const { views, peers } = this.#ports;
    if (!hasQuorums(views.view.layout, (member) => peers.heartbeats.has(member))) return;
    this.stop();
    await this.dismiss({
      reason: 'removed',
      message:
        'this node was removed from its cluster; with an empty data directory it joins as a new member',
    });
  }

  #plannerOf(view: View): Planner {
    const { changeNoQuorumMs: noQuorumMs, changeNoProgressMs: noProgressMs } = this.#timing;
    const { decisions, clock } = this.#ports;
    return new Planner(view, { noQuorumMs, noProgressMs, decisions }, clock.monotonicMs());
  }
}
