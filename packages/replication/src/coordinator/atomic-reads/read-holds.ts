/**
 * The holds of this member's atomic reads, which the reads share (rule *Shared holds*). A member begins only `ownHoldsMax` holds in each
 * turn. With a hold of its own for each read, the readers of a popular key would fall ever further behind, and all others with them.
 */
import { atomicReadKeysMax } from '@kv/arguments';

import { ownHoldsMax } from './limits.js';

export interface OwnHold {
  /** Resolves once the members have confirmed the hold, or it is over. */
  readonly begun: Promise<void>;
  /** Whether the hold still waits for its turn. */
  readonly isWaiting: boolean;
  readonly isOver: boolean;
  end(): void;
}

export interface HoldTerms {
  /** The hold covers the hashes that the set has when the hold begins. */
  readonly keyHashes: Set<number>;
  /** The hold may last this many times as long as usual. */
  readonly growth: number;
}

/** One read's part in a hold. */
export interface HoldShare {
  readonly hold: Omit<OwnHold, 'end'>;
  /** The read has joined a hold that was in force already, so that hold may end before the read has. */
  readonly isLate: boolean;
  /** Calling it again does nothing. */
  leave(): void;
}

interface SharedHold extends HoldTerms {
  readonly hold: OwnHold;
  /** The reads that have waited for the hold, and have not ended. The hold ends with the last of them. */
  readonly reads: Set<HoldShare>;
}

export class ReadHolds {
  readonly #take: (terms: HoldTerms) => OwnHold;
  readonly #shared = new Set<SharedHold>();

  constructor(take: (terms: HoldTerms) => OwnHold) {
    this.#take = take;
  }

  /** Joins a hold that is in force for all these keys, without prolonging it. Returns undefined if there is none. */
  joinLate(keyHashes: readonly number[]): HoldShare | undefined {
    const found = this.#shared
      .values()
      .find((each) => !each.hold.isWaiting && !each.hold.isOver && covers(each, keyHashes));
    return found && { hold: found.hold, isLate: true, leave: () => undefined };
  }

  /** Gets a hold that has yet to begin, so that the read has all of its time. */
  awaitTurn(keyHashes: readonly number[], growth: number): HoldShare {
    const shared =
      this.#waitingFor(keyHashes, growth) ?? this.#open({ keyHashes: new Set(keyHashes), growth });
    const share: HoldShare = {
      hold: shared.hold,
      isLate: false,
      leave: () => {
        if (!shared.reads.delete(share) || shared.reads.size > 0) return;
        this.#shared.delete(shared);
        shared.hold.end();
      },
    };
    shared.reads.add(share);
    return share;
  }

  /** Once all places of a turn are taken, the smallest waiting hold gets further keys. Reads often differ in a key, such as the user's. */
  #waitingFor(keyHashes: readonly number[], growth: number): SharedHold | undefined {
    let smallest: SharedHold | undefined;
    for (const each of this.#shared) {
      if (!each.hold.isWaiting || each.growth !== growth) continue;
      if (covers(each, keyHashes)) return each;
      if (each.keyHashes.size < (smallest?.keyHashes.size ?? Infinity)) smallest = each;
    }
    if (this.#shared.size < ownHoldsMax || smallest === undefined) return undefined;
    if (smallest.keyHashes.size + keyHashes.length > atomicReadKeysMax) return undefined;
    for (const hash of keyHashes) smallest.keyHashes.add(hash);
    return smallest;
  }

  #open(terms: HoldTerms): SharedHold {
    const shared = { ...terms, hold: this.#take(terms), reads: new Set<HoldShare>() };
    this.#shared.add(shared);
    return shared;
  }
}

function covers({ keyHashes }: HoldTerms, wanted: readonly number[]): boolean {
  return wanted.every((hash) => keyHashes.has(hash));
}
