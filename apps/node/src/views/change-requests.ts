/** What operators and newcomers ask of the view: checked, planned, and put to the vote. */
import { KvError } from '@kv/errors';
import {
  canBegin,
  entering,
  forecast,
  hasQuorums,
  type Heartbeats,
  knownMember,
  memberNamed,
  readinessOf,
  recoveryView,
  refusal,
  type View,
  type ViewDecisions,
  withFactor,
  withNewcomer,
  without,
  withOwners,
} from '@kv/membership';
import type { ChangeRequest, ChangeResponse } from '@kv/proto';
import type { JoinRequest } from '@kv/proto/internal';

import { occupantAt } from '../cluster/find-cluster.js';
import type { MembershipStatus } from '../cluster/membership-status.js';
import { replicationFactorMax } from '../limits.js';
import type { Peers } from '../peers/peers.js';
import type { NodeTransport } from '../transport.js';
import { checkedNewcomer } from './check-newcomer.js';
import type { ViewChanger } from './view-changer.js';
import type { ViewKeeper } from './view-keeper.js';

export interface ChangePorts {
  readonly views: ViewKeeper;
  readonly changer: ViewChanger;
  readonly peers: Peers;
  readonly membership: MembershipStatus;
  readonly transport: NodeTransport;
  readonly decisions: ViewDecisions;
  /** Under which others reach this node. */
  address(): string;
}

export class ChangeRequests {
  readonly #ports: ChangePorts;

  constructor(ports: ChangePorts) {
    this.#ports = ports;
  }

  /** @throws KvError `invalid-argument` for what cannot be, `unavailable` for what cannot be now */
  async join(request: JoinRequest): Promise<{ readonly view: View; readonly hasLostDisk: boolean }> {
    const { views, membership } = this.#ports;
    const known = memberNamed(views.view, request.id);
    if (known?.address === request.address)
      return { view: views.view, hasLostDisk: membership.remembers(known.number) };
    const view = this.#stableView();
    const { replicationFactor } = view.layout;
    if (![0, replicationFactor].includes(request.replicationFactor)) {
      throw refusal(
        `--replication-factor is ${request.replicationFactor} here and ${replicationFactor} in the cluster: leave it out, and change it with kv node factor`,
      );
    }
    return { view: await this.#decide(view, this.#withNewcomer(view, request)), hasLostDisk: false };
  }

  /** @throws as `join` */
  async change(request: ChangeRequest): Promise<ChangeResponse> {
    const { peers, changer, transport } = this.#ports;
    await peers.refresh();
    if (request.recover) return this.#recover(request);
    const view = this.#stableView();
    const heartbeats = changer.heartbeats();
    const successor = this.#successor(view, request, heartbeats);
    if (!canBegin(successor, heartbeats))
      throw notNow(
        'some partitions would have no quorum: bring back the members that are down or being rebuilt first',
      );
    if (!request.dryRun) {
      const occupant = request.add && (await occupantAt(request.add.address, transport));
      if (occupant !== undefined)
        throw refusal(
          `the node there ${occupant}: stop it, add it, and start it with an empty data directory`,
        );
      await this.#decide(view, successor);
    }
    const isReady = (member: number): boolean => heartbeats.has(member) || member >= view.nextNumber;
    const joint = request.add === undefined ? successor : withOwners(successor, entering(successor, isReady));
    return { epoch: successor.epoch, lost: [], ...forecast(view, joint, heartbeats) };
  }

  #successor(view: View, { add, remove, replicationFactor }: ChangeRequest, heartbeats: Heartbeats): View {
    const changesMembers = add !== undefined || remove.length > 0;
    if (changesMembers === replicationFactor > 0 || (add !== undefined && remove.length > 1)) {
      throw refusal(
        'expected one change: add a member, remove some, replace one, or set the replication factor',
      );
    }
    if (add !== undefined) return this.#withNewcomer(view, add, remove[0]);
    if (changesMembers) return without(view, remove);
    if (replicationFactor > replicationFactorMax)
      throw refusal(`expected a replication factor from 1 to ${replicationFactorMax}`);
    return withFactor(view, replicationFactor, readinessOf(heartbeats));
  }

  #withNewcomer(view: View, told: NonNullable<ChangeRequest['add']>, replacedId?: string): View {
    const address = this.#ports.address();
    // A first member has none until somebody has to reach it.
    const members = view.members.map((member) => (member.address === '' ? { ...member, address } : member));
    const replaces = replacedId === undefined ? 0 : knownMember(view, replacedId).number;
    if (replacedId !== undefined && !view.layout.members.includes(replaces))
      throw refusal(`${replacedId} owns nothing: remove it, and add the other`);
    const newcomer = { ...checkedNewcomer(told, address), replaces };
    return withNewcomer({ ...view, members }, newcomer, this.#ports.decisions.numberGiven(view));
  }

  async #recover({ remove, dryRun }: ChangeRequest): Promise<ChangeResponse> {
    const { views, changer, peers } = this.#ports;
    const { view } = views;
    const heartbeats = changer.heartbeats();
    const hasData = (member: number): boolean => heartbeats.get(member)?.hasLostDisk === false;
    if (!view.isRecovery && hasQuorums(view.layout, hasData))
      throw refusal(
        'no majority is lost: kv node remove, or kv node replace, does without a member that is gone',
      );
    const survivors = view.members.filter(({ number }) => number === views.self || peers.answers(number));
    const lost = view.members.filter((member) => !survivors.includes(member)).map(({ id }) => id);
    const silent = survivors.find(({ number }) => !heartbeats.has(number));
    if (silent !== undefined || !views.isMember)
      throw notNow(`${silent?.id ?? 'this node'} is of an older release or view`);
    const recovery = recoveryView(view, survivors, hasData);
    if (!dryRun) {
      if (lost.toSorted().join() !== remove.toSorted().join())
        throw refusal(`the members that do not answer are now: ${lost.join(', ') || 'none'}`);
      await views.adopt(recovery);
    }
    return { epoch: recovery.epoch, lost, ...forecast(view, recovery, heartbeats) };
  }

  #stableView(): View {
    const { views, membership, decisions } = this.#ports;
    if (!membership.areRulesShared())
      throw notNow('members can change once all of them have run this release: start or upgrade the others');
    if (!decisions.isStable(views.view))
      throw notNow('another change is under way: wait for its end, which kv status --watch shows');
    return views.view;
  }

  async #decide(view: View, successor: View): Promise<View> {
    const decided = await this.#ports.changer.decide(view, successor);
    if (decided === successor) return decided;
    if (decided !== undefined)
      throw notNow('another change was decided first: look at kv ring, and ask again');
    const message =
      'no majority of the voters agreed: they are down, or another change was asked for at the same time; look at kv ring, and ask again';
    throw new KvError('unavailable', message, { outcome: 'unknown' });
  }
}

function notNow(message: string): KvError {
  return new KvError('unavailable', message, { outcome: 'not-applied' });
}
