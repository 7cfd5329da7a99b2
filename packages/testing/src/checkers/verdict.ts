/** The checkers that have something to judge in a history without updates and watches. */
export const plainCheckerNames = [
  'durable',
  'visible',
  'monotonic',
  'later-wins',
  'honest-outcome',
  'convergent',
  'no-phantom',
  'once',
  'previous',
  'linearizable',
  'scans',
  'expiry',
] as const;

export const checkerNames = [
  ...plainCheckerNames,
  'compare-and-set',
  'counters',
  'fencing',
  'watch-events',
  'watch-marks',
  'watch-converges',
] as const;

export type CheckerName = (typeof checkerNames)[number];

export interface Violation {
  readonly checker: CheckerName;
  /** What was promised and what was seen, with versions and times. */
  readonly message: string;
  /** The key is undefined if the violation concerns a whole partition. */
  readonly key: string | undefined;
  /**
   * The ids of the operations that contradict each other. The list is empty if the violation
   * concerns replicas.
   */
  readonly operations: readonly number[];
}

export interface CheckerFigures {
  /** The number of facts that were checked. If it is 0, the checker proved nothing. */
  readonly judged: number;
  readonly violations: number;
}

/** How far the keys of a history are from linearizable registers. */
export interface RegisterFigures {
  readonly keys: number;
  /** Writes that took effect, each with the reads that saw it. */
  readonly clusters: number;
  readonly violatingKeys: number;
  readonly violatingClusters: number;
  /**
   * The number of reads that found nothing and do not say why. Only certain conclusions are drawn from them.
   */
  readonly untoldReads: number;
}

export interface Verdict {
  /** The first `violationsMax` violations of each checker. `figures` counts all of them. */
  readonly violations: readonly Violation[];
  readonly figures: Readonly<Record<CheckerName, CheckerFigures>>;
  /**
   * Covers the keys that are written only at LINEARIZABLE. Each violation here also counts in the verdict.
   */
  readonly linearizable: RegisterFigures;
  /**
   * Covers the other keys without writes at ONE. It is only informative, because QUORUM does not promise
   * linearizability.
   */
  readonly quorum: RegisterFigures;
  /**
   * Counts the values of QUORUM and ALL puts that were seen, overwritten and seen again while their put ran,
   * which is allowed.
   */
  readonly returnsWhileRunning: number;
}
