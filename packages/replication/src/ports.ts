/** What a coordinator needs from its surroundings. Structural: fakes fit without knowing this package. */

/** Who owns what: in one view of the cluster. */
export interface Placement {
  /** This member's number. */
  readonly self: number;
  /** Default 1. */
  readonly epoch?: number;
  /** Member numbers in order of preference. While they change: the old ones, then those who are added. */
  owners(partition: number): readonly number[];
  /** Undefined: its owners do not change. */
  joint?(partition: number): JointOwners | undefined;
}

/** Of a partition whose owners change (rule 19). */
export interface JointOwners {
  readonly old: readonly number[];
  readonly next: readonly number[];
}

export interface Clock {
  /** Never goes back. */
  monotonicMs(): number;
}

export interface Timers {
  /** Returns the cancellation. */
  after(delayMs: number, callback: () => void): () => void;
}

export interface TurnTimers extends Timers {
  /** Calls back in a later turn of the event loop. */
  nextTurn(callback: () => void): void;
}

export interface Random {
  /** 0 <= x < 1. */
  float(): number;
}
