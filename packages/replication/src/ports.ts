/** The ports that a coordinator needs. They are structural types, so fakes need not import this package. */

/** Says which members own which partitions in one view of the cluster. */
export interface Placement {
  /** This member's number. */
  readonly self: number;
  /** The epoch of the view. Default 1. */
  readonly epoch?: number;
  /**
   * Returns the owners' member numbers in order of preference. During a change, the old owners come first and then the
   * added ones.
   */
  owners(partition: number): readonly number[];
  /** Returns the old and new owners of the partition, or undefined if its owners do not change. */
  joint?(partition: number): JointOwners | undefined;
}

/** The old and new owners of a partition whose owners change (rule 19). */
export interface JointOwners {
  readonly old: readonly number[];
  readonly next: readonly number[];
}

export interface Clock {
  /** This time never goes back. */
  monotonicMs(): number;
}

export interface Timers {
  /** Returns a function that cancels the timer. */
  after(delayMs: number, callback: () => void): () => void;
}

export interface TurnTimers extends Timers {
  /** Calls back in a later turn of the event loop. */
  nextTurn(callback: () => void): void;
}

export interface Random {
  /** Returns a number that is at least 0 and below 1. */
  float(): number;
}
