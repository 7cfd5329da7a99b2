const zeros = {
  /** Writes that could not get a clean quorum with their first timestamp, and asked for a second (rule *Second round*). */
  conflicts: 0,
  /** Second rounds begun with a new timestamp (rule *Second round*). */
  secondRounds: 0,
  /** Writes by their path (rules *Fast path* and *Tickets*). A write that was declined or recovered may then count as one with a ticket. */
  fastWrites: 0,
  declinedWrites: 0,
  recoveredWrites: 0,
  ticketWrites: 0,
  /** Writes that a client has sent to this member and a second owner, counted by the first of the two (rule *Two-owner writes*). */
  twoOwnerWrites: 0,
  /** Counts the tickets that were issued after a quorum was asked (rule *Tickets*). */
  reservations: 0,
  /** Timestamps that the drift bound or the clock fence refused (rules *Excess drift* and *Clocks*). */
  driftRefusals: 0,
  /** Reads that waited for a write-back (rule *Write-back*), apart from those below. */
  writeBacks: 0,
  /** The write-backs that only overtook the copy of a recent write. */
  earlyCopies: 0,
  /**
   * Rounds of reads and scans that began again, as when a clock had passed an expiry (rule *Expiry*) or a purge floor refused a
   * write-back.
   */
  repeatedReads: 0,
  /** Background repairs that were sent, acknowledged, failed, or dropped because too many bytes were in flight. */
  repairsSent: 0,
  repairsDone: 0,
  repairsFailed: 0,
  repairsDropped: 0,
  /** Reads repeated at ALL, to repair what differs. */
  comparisons: 0,
  /**
   * Records with the same version and different bytes (rule *Clocks*). Two processes shared a node number, or data is damaged. Any
   * count is an alarm.
   */
  versionClashes: 0,
  /** Ballots that were begun, each for a batch of updates of one key; and those of them that were not accepted (rule *Ballots*). */
  ballots: 0,
  failedBallots: 0,
  /** Updates that went to the queue of another member. */
  forwardedUpdates: 0,
  /** Reads and plain writes that joined the queue of their key (rules *Strong reads* and *Plain writes*). */
  queuedReads: 0,
  queuedWrites: 0,
  /**
   * Commits that were refused because a check failed,
   * and because another operation came in between (rules *Prepare*, *Confirm* and *Decide*).
   */
  failedChecks: 0,
  disturbedCommits: 0,
  /** Commits that a merged commit has answered, and steps of other commits that shared their rounds (rules *Merged commits* and *Merged steps*). */
  mergedCommits: 0,
  mergedSteps: 0,
  /** Reads and updates that had to wait for an intent, and the transactions that were closed for them (rule *Blocked keys*). */
  intentWaits: 0,
  closedTransactions: 0,
  /** The holds that this member has begun (rule *Holds*). */
  holds: 0,
  /** Fences by their answer (rule *Tracing*). */
  appliedFences: 0,
  notAppliedFences: 0,
  unknownFences: 0,
  /** Reads of single keys for watches, each of which may serve many (rule *Watch limits*). */
  watchReads: 0,
};

/** The counters as the coordinator updates them. */
export type Counters = typeof zeros;

/** Running totals since the coordinator was created, for metrics. */
export type CoordinatorCounters = Readonly<Counters>;

export function createCounters(): Counters {
  return { ...zeros };
}
