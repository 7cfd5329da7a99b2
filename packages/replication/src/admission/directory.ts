import { lacksSynced, newerSyncedLog, type SyncedLog } from './synced-log.js';

/** One data directory of a member, as it shows itself and as its peers remember it (rule *Incarnations*). */
export interface Directory {
  readonly member: number;
  /**
   * The first incarnation is 1, and each loss takes the next odd number. An even number means that the peers purged without
   * this member (rule *Absent owners*).
   */
  readonly incarnation: number;
  /** A random id, drawn when the directory was created. It is empty if only the incarnation is known. */
  readonly id: string;
  /** A random id, drawn whenever a process opens the directory. It is 0 in a `members.json` of release 0.1, and in reports of it. */
  readonly openingId: number;
  /** The sequence number of the newest durable batch in the log. It never falls while a process has the directory open. */
  readonly logSequence: number;
  /**
   * The length that the log had reached in other openings: what this process found at its start, or the longest that a peer
   * remembers.
   */
  readonly openedSequence: number;
  /** How far the log is synced. A member of 0.17 neither shows this nor passes it on. */
  readonly synced?: SyncedLog | undefined;
  /** Is true if the member has been admitted, with this directory or an earlier one (rule *Lost copies*). */
  readonly hasServed?: boolean | undefined;
  /** The member's memory limit, which still counts while it is away (rule *Eviction*). */
  readonly memoryBytesMax?: number | undefined;
}

/**
 * Whether a member may go on with its directory. The directory is `outdated` if the peers remember a newer incarnation (an
 * old disk was put back), another directory (the disk was wiped), or a longer log than it was opened with (a copy was
 * restored). After a crash, which begins an incarnation, only the synced part of that log counts.
 */
export type DirectoryVerdict = 'accepted' | 'outdated';

/** The marks that a directory had when this process opened it. */
export interface MarksAtOpening {
  readonly wasAllSuspect: boolean;
  /** Damage that shortens a log marks every partition as damaged. */
  readonly wasAllDamaged: boolean;
}

/**
 * Judges the directory that a member shows against what this peer remembers of it.
 *
 * The simple version compares the log's present length with the remembered one. It mistakes a healthy member for an older
 * copy if the member's message is late, and the peer has heard of newer batches from a third member. So only the lengths
 * from other openings count, and they are compared with the length at which this opening began. No delay changes either of
 * the two.
 */
export function judgeDirectory(shown: Directory, remembered: Directory | undefined): DirectoryVerdict {
  if (remembered === undefined) return 'accepted';
  if (hasLostSynced(shown, remembered)) return 'outdated';
  if (shown.incarnation > remembered.incarnation) return 'accepted';
  if (shown.incarnation < remembered.incarnation) return 'outdated';
  if (remembered.id === '') return 'accepted';
  if (shown.id !== remembered.id) return 'outdated';
  if (shown.openedSequence < lengthAtOthers(remembered, shown.openingId)) return 'outdated';
  // Without opening ids only the simple comparison is possible. The member itself recognises a false verdict
  // (`isMistaken`).
  const lacksOpening = shown.openingId === 0 || remembered.openingId === 0;
  return lacksOpening && shown.logSequence < remembered.logSequence ? 'outdated' : 'accepted';
}

/**
 * Returns whether a directory that a peer has judged outdated is an old copy, which counts as a lost disk (rule *Lost copies*).
 * Two other causes have the same verdict. The peers may have left the member out. Or a crash or damage has shortened the log
 * while all partitions were suspect already, which begins no incarnation.
 */
export function isOldCopy(
  own: Directory,
  remembered: Directory | undefined,
  { wasAllSuspect, wasAllDamaged }: MarksAtOpening,
): boolean {
  if (remembered === undefined) return false;
  if (hasLostSynced(own, remembered) && !wasAllDamaged) return true;
  if (isLeftOut(remembered)) return false;
  const hasOnlyShorterLog = remembered.incarnation <= own.incarnation && mayBeSame(own, remembered);
  return !(hasOnlyShorterLog && wasAllSuspect);
}

/** Rule *Synced length*. */
function hasLostSynced(shown: Directory, remembered: Directory): boolean {
  if (shown.synced === undefined || remembered.synced === undefined) return false;
  return mayBeSame(shown, remembered) && lacksSynced(shown.synced, shown.openedSequence, remembered.synced);
}

function mayBeSame(one: Directory, other: Directory): boolean {
  return one.id === other.id || one.id === '' || other.id === '';
}

/** Rule *Absent owners*. The first release began even incarnations too, but for those the id of a directory is remembered. */
export function isLeftOut(remembered: Directory | undefined): boolean {
  return remembered?.id === '' && remembered.incarnation % 2 === 0;
}

/**
 * Merges two reports of a member's directory, in whatever order they came. Returns `known` itself if `told` adds nothing.
 */
export function newerDirectory(known: Directory, told: Directory): Directory {
  const newer = withSyncedLog(newerReport(known, told), known, told);
  // These two are facts of the member, so they outlast a report that lacks them.
  const hasServed = known.hasServed === true || told.hasServed === true || newer.hasServed;
  const memoryBytesMax = newer.memoryBytesMax ?? known.memoryBytesMax ?? told.memoryBytesMax;
  const isComplete = hasServed === newer.hasServed && memoryBytesMax === newer.memoryBytesMax;
  return isComplete ? newer : { ...newer, hasServed, memoryBytesMax };
}

function newerReport(known: Directory, told: Directory): Directory {
  if (known.incarnation !== told.incarnation) return known.incarnation > told.incarnation ? known : told;
  if (known.id === '') return told;
  if (known.id !== told.id) return known;
  const longer = told.logSequence > known.logSequence ? told : known;
  const { openingId } = longer;
  const openedSequence = Math.max(lengthAtOthers(known, openingId), lengthAtOthers(told, openingId));
  return openedSequence === longer.openedSequence ? longer : { ...longer, openedSequence };
}

/** The synced length outlasts newer incarnations, or a peer that has accepted an old copy would make the others forget it. */
function withSyncedLog(newer: Directory, known: Directory, told: Directory): Directory {
  if (!mayBeSame(known, told)) return newer;
  const synced =
    known.synced && told.synced ? newerSyncedLog(known.synced, told.synced) : (known.synced ?? told.synced);
  return synced === newer.synced ? newer : { ...newer, synced };
}

/** Returns the longest log that is known to come from another opening. An opening with the id 0 may be this very one. */
function lengthAtOthers(remembered: Directory, openingId: number): number {
  const isOther = openingId !== 0 && remembered.openingId !== 0 && openingId !== remembered.openingId;
  return isOther ? remembered.logSequence : remembered.openedSequence;
}

/**
 * Removes the log's length from a report, because a length without its opening id misleads.
 */
export function withoutLength(directory: Directory): Directory {
  return { ...directory, openingId: 0, logSequence: 0, openedSequence: 0 };
}

/**
 * Returns whether a verdict of `outdated` is false. A peer that remembers no opening mistakes late news of a healthy member
 * for a loss. The member can tell, because its log is at least as long as they remember.
 */
export function isMistaken(remembered: Directory | undefined, own: Directory): boolean {
  if (remembered?.openingId !== 0 || remembered.id !== own.id || hasLostSynced(own, remembered)) return false;
  return remembered.incarnation === own.incarnation && remembered.logSequence <= own.logSequence;
}
