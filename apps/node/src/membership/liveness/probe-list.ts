/**
 * Decides which peers are probed in every interval. Probing all of them would cost each node more with every member, so at rest a node lists
 * only a few, and `probe.ts` visits the others in rotation. Whatever needs a recent answer of a member puts that member on the list:
 *
 *     listed                                       needed for
 *     members that share data                      headroom (rule *Headroom*), purging
 *     the first voters                             news of views, addresses, incarnations and silent members
 *     a voter that has not seen the present log    admission: voters remember how long the log was, and how far it was synced
 *     a member that is not ready, or in doubt      status, rule *Absent owners*; a restarted member waits for this probe, and tells its release
 *     all, by the voter that proposes              the planning of changes, and the news of silent members
 *     all, while the members change                the progress of the transfer
 *     all, while no first voter answers            nobody else would bring news
 *     all, while this member is not ready          admission, rebuilding
 *     all, while any clock is disputed             the majorities of the rules *Clocks* and *Clock lead*
 */
import type { ClockFence } from '@kv/hlc';
import {
  type Heartbeats,
  isChanging,
  type Layout,
  ownerLists,
  proposerOf,
  readinessOf,
} from '@kv/membership';

import { probedVotersMax } from '../../limits.js';
import type { ViewKeeper } from '../views/view-keeper.js';
import type { LogLengths, PeerStates } from './peer-state.js';

export interface ProbeListPorts {
  readonly views: Pick<ViewKeeper, 'self' | 'view' | 'isMember'>;
  readonly peerStates: PeerStates;
  readonly engine: LogLengths;
  readonly changer: { heartbeats(): Heartbeats };
  readonly clockFence: Pick<ClockFence, 'isUndisputed'>;
}

export class ProbeList {
  readonly #ports: ProbeListPorts;
  #neighbours: { readonly of: Layout; readonly members: ReadonlySet<number> } | undefined;

  constructor(ports: ProbeListPorts) {
    this.#ports = ports;
  }

  /** @returns a function that tells whether a member is listed at this moment */
  now(): (member: number) => boolean {
    const { views, peerStates, engine, changer } = this.#ports;
    const { layout } = views.view;
    const neighbours = this.#neighboursIn(layout);
    let heartbeats: Heartbeats | undefined;
    let listsAll: boolean | undefined;
    return (member) => {
      const { isInDoubt, acceptedLog } = peerStates.of(member);
      if (neighbours.has(member) || isInDoubt) return true;
      const hasSeenLog =
        acceptedLog?.logSequence === engine.logSequence &&
        acceptedLog.syncedSequence === engine.syncedSequence;
      if (!hasSeenLog && layout.voters.includes(member)) return true;
      heartbeats ??= changer.heartbeats();
      listsAll ??= this.#listsAll(heartbeats);
      return listsAll || !readinessOf(heartbeats)(member);
    };
  }

  /** Returns the members that share data with this one, and the first voters. */
  #neighboursIn(layout: Layout): ReadonlySet<number> {
    if (this.#neighbours?.of !== layout) {
      const shared = ownerLists(layout).filter((owners) => owners.includes(this.#ports.views.self));
      this.#neighbours = { of: layout, members: new Set([...shared.flat(), ...firstVotersOf(layout)]) };
    }
    return this.#neighbours.members;
  }

  #listsAll(heartbeats: Heartbeats): boolean {
    const { views, clockFence } = this.#ports;
    const { view, self, isMember } = views;
    const proposer = proposerOf(view, heartbeats) ?? self;
    const hearsNews = proposer !== self && firstVotersOf(view.layout).includes(proposer);
    const isAtRest =
      isMember && readinessOf(heartbeats)(self) && !isChanging(view) && clockFence.isUndisputed();
    return !(hearsNews && isAtRest);
  }
}

/** All founders of a cluster vote until its members change. */
function firstVotersOf({ voters }: Layout): readonly number[] {
  return voters.slice(0, probedVotersMax);
}
