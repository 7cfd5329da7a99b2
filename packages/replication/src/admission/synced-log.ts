/**
 * How far a member has synced its log, as it shows that and as its peers remember it (rule *Synced length*).
 *
 * A power cut may shorten a log, and begins a new incarnation. So does a snapshot of a running member that is started on another
 * machine. Only the synced length tells the two apart, because a power cut never takes what was synced.
 *
 * The record names its own incarnation and opening. So it stays true in the `members.json` of a member that was rolled back to
 * 0.17, which may keep the record without understanding it.
 */
export interface SyncedLog {
  /** The oldest incarnation whose synced batches the log must still have. Only crashes have begun the later ones. */
  readonly sinceIncarnation: number;
  /** The opening that has synced the log up to `sequence`. */
  readonly openingId: number;
  readonly sequence: number;
  /** The longest synced length that is known from any other opening. */
  readonly sequenceAtOthers: number;
}

/**
 * Returns whether a log lacks batches that are remembered as synced.
 *
 * @param openedSequence the length that the opening of `shown` found
 */
export function lacksSynced(shown: SyncedLog, openedSequence: number, remembered: SyncedLog): boolean {
  // A directory never forgets a loss, so one that names an older incarnation was copied before that loss.
  if (shown.sinceIncarnation !== remembered.sinceIncarnation)
    return shown.sinceIncarnation < remembered.sinceIncarnation;
  return openedSequence < syncedByOthers(remembered, shown.openingId);
}

/** Merges two reports, in whatever order they came. Returns `known` itself if `told` adds nothing. */
export function newerSyncedLog(known: SyncedLog, told: SyncedLog): SyncedLog {
  if (known.sinceIncarnation !== told.sinceIncarnation)
    return known.sinceIncarnation > told.sinceIncarnation ? known : told;
  const longer = told.sequence > known.sequence ? told : known;
  const { openingId } = longer;
  const sequenceAtOthers = Math.max(syncedByOthers(known, openingId), syncedByOthers(told, openingId));
  return sequenceAtOthers === longer.sequenceAtOthers ? longer : { ...longer, sequenceAtOthers };
}

function syncedByOthers(log: SyncedLog, openingId: number): number {
  return log.openingId === openingId ? log.sequenceAtOthers : log.sequence;
}
