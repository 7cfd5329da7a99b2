import { KvError } from '@kv/errors';
import {
  type Ballot,
  defendedAddress,
  isStandby,
  type MemberAddress,
  memberNumbered,
  movedAddresses,
  noVotes,
  ownerLists,
  type View,
  vote,
  type Vote,
  withAddresses,
} from '@kv/membership';
import { partitionsWhere } from '@kv/replication';
import { hashesOfPartition, type StorageEngine } from '@kv/storage';

import { placementOf } from './placement.js';
import type { ViewState } from './view-file.js';

export interface ViewListener {
  /** Called before a new view, or new addresses, are adopted. `onView` always follows, with the old view if storing failed. */
  onLeaving?(): void;
  onView(view: View): void;
}

export interface ViewKeeperPorts {
  readonly engine: StorageEngine;
  store(state: ViewState): Promise<void>;
}

/**
 * This member's view and votes.
 * Changes are made one after the other, and take effect once they are durable (rules *Epochs* and *Voters*).
 */
export class ViewKeeper {
  readonly self: number;
  readonly #ports: ViewKeeperPorts;
  readonly #listeners: ViewListener[] = [];
  #state: ViewState;
  #epoch: number;
  #writing: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(self: number, state: ViewState, ports: ViewKeeperPorts) {
    this.self = self;
    this.#state = state;
    this.#epoch = state.view.epoch;
    this.#ports = ports;
  }

  get state(): ViewState {
    return this.#state;
  }

  get view(): View {
    return this.#state.view;
  }

  /**
   * Every request reads the epoch. Views differ in their hidden classes, so reading it from the view would deoptimize code
   * with each new one.
   */
  get epoch(): number {
    return this.#epoch;
  }

  get isMember(): boolean {
    return memberNumbered(this.view, this.self) !== undefined;
  }

  get areVotesWhole(): boolean {
    return this.#state.votesOf === this.#ports.engine.incarnation;
  }

  /** Whether this member has lost no data, or has been rebuilt since. Any suspect partition was then marked by a change of members. */
  get isIntact(): boolean {
    const { hasLostDisk, intactIn = 1 } = this.#state;
    return !hasLostDisk && intactIn === this.#ports.engine.incarnation;
  }

  /**
   * Whether this directory is an old copy that is not rebuilt yet. It counts as a lost disk (rule *Lost copies*), but unlike an
   * empty one it holds records that a recovery must keep.
   */
  get isOldCopy(): boolean {
    const { oldCopyIn = 0, intactIn = 1 } = this.#state;
    return oldCopyIn > intactIn;
  }

  listen(listener: ViewListener): void {
    this.#listeners.push(listener);
  }

  /**
   * Marks partitions as suspect at the start: all after a lost disk, otherwise other members' partitions, which the first
   * release could leave behind.
   */
  async markDoubtful({ wasAdmitted }: { readonly wasAdmitted: boolean }): Promise<void> {
    const { view, hasLostDisk } = this.#state;
    const placement = placementOf(view, this.self);
    if (hasLostDisk && !wasAdmitted) await this.#mark(() => true);
    else if (this.isMember && !isStandby(view, this.self)) {
      // The marks hold in memory even if the disk is full.
      await this.#mark((partition) => !placement.owns(partition) && this.#holds(partition)).catch(
        () => undefined,
      );
    }
  }

  /** Records that this directory has replaced a lost one. If it has voted, it has served itself, and only lost `members.json`. */
  noteLostDisk(): Promise<void> {
    return this.update(({ hasLostDisk, votesOf }) =>
      hasLostDisk || votesOf > 0 ? undefined : { hasLostDisk: true },
    );
  }

  /** Adopts a newer view, and ignores any other. A decided view is a fact, so it does not matter which member tells it. */
  adopt(view: View): Promise<void> {
    return this.#inTurn(async () => {
      if (view.epoch <= this.epoch) return;
      const addresses = [...this.#defended(movedAddresses(view)), ...movedAddresses(this.view)];
      await this.#betweenViews(async () => {
        await this.#markOutdated(view);
        await this.#store({ view: withAddresses(view, addresses), votes: noVotes });
      });
    });
  }

  lacksAddresses(told: readonly MemberAddress[]): boolean {
    return this.#withAddresses(told) !== this.view;
  }

  /** Takes over the addresses that are newer than those known here (rule *Addresses*). */
  learnAddresses(told: readonly MemberAddress[]): Promise<void> {
    return this.#inTurn(async () => {
      const view = this.#withAddresses(told);
      if (view !== this.view) await this.#betweenViews(() => this.#store({ view }));
    });
  }

  /** @throws KvError `wrong-epoch`, or `unavailable` while this member abstains */
  vote(epoch: number, ballot: Ballot): Promise<Vote> {
    return this.#inTurn(async () => {
      if (epoch !== this.epoch) throw new KvError('wrong-epoch', `this member is in epoch ${this.epoch}`);
      if (!this.areVotesWhole) throw new KvError('unavailable', 'this node may have lost its votes');
      const votes = vote(this.#state.votes, ballot);
      if (votes !== undefined) await this.#store({ votes });
      return { isGranted: votes !== undefined, votes: this.#state.votes };
    });
  }

  /** @param change is called once earlier changes are done, and returns the fields to store, or undefined to store nothing */
  update(change: (state: ViewState) => Partial<Omit<ViewState, 'view'>> | undefined): Promise<void> {
    return this.#inTurn(async () => {
      const fields = change(this.#state);
      if (fields !== undefined) await this.#store(fields);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
  }

  #withAddresses(told: readonly MemberAddress[]): View {
    return withAddresses(this.view, this.#defended(told));
  }

  #defended(told: readonly MemberAddress[]): MemberAddress[] {
    const own = memberNumbered(this.view, this.self);
    return told.map((each) => (each.number === own?.number ? defendedAddress(own, each) : each));
  }

  async #betweenViews(work: () => Promise<void>): Promise<void> {
    for (const listener of this.#listeners) listener.onLeaving?.();
    try {
      await work();
    } finally {
      if (!this.#isClosed) for (const listener of this.#listeners) listener.onView(this.view);
    }
  }

  /**
   * Marks the partitions that the new view makes outdated (rule *Transfer*). A partition that this member holds without owning it
   * misses writes and purges from now on. One that it owns without having merged it lacks records. Suspect partitions count
   * for nothing until they are emptied or rebuilt. A removed member keeps its files as they are.
   */
  async #markOutdated(view: View): Promise<void> {
    const member = memberNumbered(view, this.self);
    if (member === undefined) return;
    const before = placementOf(this.view, this.self);
    const lists = ownerLists(view.layout);
    const isBehind = member.behindSince > this.epoch;
    await this.#mark((partition) =>
      lists[partition]!.includes(this.self) ? isBehind : before.owns(partition) || this.#holds(partition),
    );
  }

  async #mark(isSo: (partition: number) => boolean): Promise<void> {
    const partitions = partitionsWhere(this.#ports, isSo);
    if (partitions.length > 0) await this.#ports.engine.markSuspect(partitions);
  }

  #holds(partition: number): boolean {
    const { engine } = this.#ports;
    return engine.readHashes(hashesOfPartition(partition, engine.partitions), 1).records.length > 0;
  }

  async #store(fields: Partial<ViewState>): Promise<void> {
    const state = { ...this.#state, ...fields };
    await this.#ports.store(state).catch((cause: unknown) => {
      const { code = 'unknown error' } = cause as { code?: string };
      const message = `this node cannot store its view (${code}): check that its disk has room`;
      throw new KvError('unavailable', message, { cause });
    });
    this.#state = state;
    this.#epoch = state.view.epoch;
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#writing.then(() => {
      if (this.#isClosed) throw new KvError('closed', 'the node was stopped');
      return work();
    });
    this.#writing = result.catch(() => undefined);
    return result;
  }
}
