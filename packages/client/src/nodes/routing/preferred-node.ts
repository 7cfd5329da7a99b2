/**
 * Chooses the coordinator among the owners of a replica set. A message costs a node and a client as much as dozens of operations, so
 * the operations of one turn of the event loop for one replica set are one batch, and go to one owner.
 *
 * All replica sets prefer the owner of the same rank, such as their second. So each owner coordinates an equal part of each of its
 * sets, and sets that overlap often choose the same node. The rank changes
 *
 * - between turns, after `preferredOperations`, so that work spreads. While all operations in flight fit one batch it changes
 *   later, since each batch would find its node cold;
 * - when a batch would begin at an owner that has more than its fair share in flight, so that a slow member gets no more than its part.
 *
 * Only a burst is split: when the coordinator has a full message already, or when the batch alone is more than one owner's share of
 * everything in flight, as in a cluster with a single replica set. Otherwise the client would wait idly for one node.
 */
import { operationsPerBatchMax } from '../../limits/load.js';
import { groupOperations, preferredOperations, quietPreferredTurns } from '../../limits/routing.js';
import type { Timers } from '../../ports.js';

export interface PreferredNodeOptions {
  readonly members: number;
  /** The rank that is preferred at first. */
  readonly rank: number;
  /** Returns how many operations are queued for a member or in flight to it, or `Infinity` while it does not answer. */
  readonly loadOf: (place: number) => number;
}

/** What one replica set was given in its latest turn. */
interface Batch {
  turn: number;
  operations: number;
  /** The position of the batch's coordinator among the members. */
  place: number;
}

export class PreferredNode {
  readonly #options: PreferredNodeOptions;
  readonly #timers: Timers;
  /** The key is the list of owners, which is one shared object for each replica set. */
  readonly #batches = new Map<readonly number[], Batch>();
  #rank: number;
  /** The number of operations since the rank last changed. */
  #given = 0;
  #turnsAtRank = 0;
  /** How many operations were in flight when the latest one was issued. */
  #underWay = 0;
  #turn = 0;
  #isTurn = false;
  #isEndDue = false;

  constructor(options: PreferredNodeOptions, timers: Timers) {
    this.#options = options;
    this.#timers = timers;
    this.#rank = options.rank;
  }

  placeAmong(owners: readonly number[]): number {
    return owners[this.#rank % owners.length] ?? 0;
  }

  /**
   * Returns the position of the coordinator for an operation that is issued now.
   *
   * @param underWay The number of operations in flight to all members.
   */
  next(owners: readonly number[], underWay: number): number {
    if (underWay === 0 && this.#isTurn && !this.#isEndDue) this.#endTurn();
    const batch = this.#batchOf(owners);
    const isBurst =
      batch.operations >= shareOf(underWay, owners.length) + preferredOperations ||
      this.#options.loadOf(batch.place) >= operationsPerBatchMax;
    if (batch.operations === 0 || isBurst) batch.place = this.#choose(owners, underWay);
    batch.operations += 1;
    this.#beginTurn(underWay);
    this.#given += 1;
    this.#underWay = underWay;
    return batch.place;
  }

  #batchOf(owners: readonly number[]): Batch {
    let batch = this.#batches.get(owners);
    if (batch === undefined)
      this.#batches.set(owners, (batch = { turn: -1, operations: 0, place: this.placeAmong(owners) }));
    if (batch.turn !== this.#turn) {
      batch.turn = this.#turn;
      batch.operations = 0;
    }
    return batch;
  }

  #choose(owners: readonly number[], underWay: number): number {
    const { members, loadOf } = this.#options;
    const share = shareOf(underWay, members);
    // The limit is higher within a turn than between turns. Otherwise the end of a burst would go to other owners in extra
    // messages.
    const loadMax = this.#isTurn ? share + preferredOperations : Math.max(share, preferredOperations);
    if (loadOf(this.placeAmong(owners)) > loadMax) this.#moveOn(owners, share);
    return this.placeAmong(owners);
  }

  /** Moves the rank to the next owner that has room, or else to the one with the least load. */
  #moveOn(owners: readonly number[], share: number): void {
    const loadAfter = (steps: number): number =>
      this.#options.loadOf(owners[(this.#rank + steps) % owners.length]!);
    let least = 0;
    for (let steps = 1; steps < owners.length; steps += 1) {
      const load = loadAfter(steps);
      if (load < loadAfter(least)) least = steps;
      if (load <= share) break;
    }
    if (least > 0) this.#advance(least);
  }

  /** The turn of a lone operation ends when the next lone one begins. That spares a client which awaits each a turn of the event loop. */
  #beginTurn(underWay: number): void {
    this.#isTurn = true;
    if (underWay === 0 || this.#isEndDue) return;
    this.#isEndDue = true;
    this.#timers.nextTurn(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    this.#isTurn = this.#isEndDue = false;
    this.#turn += 1;
    this.#turnsAtRank += 1;
    const isQuiet = this.#underWay < shareOf(this.#underWay, this.#options.members) + preferredOperations;
    if (isQuiet ? this.#turnsAtRank >= quietPreferredTurns : this.#given >= preferredOperations)
      this.#advance(1);
  };

  #advance(steps: number): void {
    this.#rank += steps;
    this.#given = 0;
    this.#turnsAtRank = 0;
  }
}

/**
 * Returns one member's fair share of the operations in flight. Operations get cheaper as a message grows to about
 * `groupOperations`, so the load is shared only among as many members as can get that many. At least two share it, since they can
 * use the CPU while the client works on answers.
 */
export function shareOf(underWay: number, members: number): number {
  return underWay / Math.min(members, Math.max(2, Math.floor(underWay / groupOperations)));
}
