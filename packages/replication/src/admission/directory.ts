/** One data directory of a member, as it shows itself and as its peers remember it (rule 15). */
export interface Directory {
  readonly member: number;
  /** 1 for the first; the next odd one after each loss. Even: its peers purged without it (rule 35). */
  readonly incarnation: number;
  /** Drawn at random when the directory was made; empty where only the incarnation is known. */
  readonly id: string;
  /** Drawn at random whenever a process opens the directory; 0 where members of older versions tell of it. */
  readonly openingId: number;
  /** Of the newest durable batch in its log; never falls while a process has it open. */
  readonly logSequence: number;
  /** How long the log was at other openings: what the process found, or the longest that is remembered. */
  readonly openedSequence: number;
}

/**
 * Whether a directory may be what its member goes on with. `outdated`: its peers remember a newer incarnation (somebody
 * put an old disk back), another directory (the disk was wiped), or a longer log than it was opened with (a copy was
 * restored).
 */
export type DirectoryVerdict = 'accepted' | 'outdated';

/**
 * The simple version compares how long the log is with how long it was. It takes a healthy member for an older copy when
 * its message is late, and the peer has heard of newer batches through somebody else. So only lengths that the log had at
 * other openings count, against the length that this opening began with: no delay changes either.
 */
export function judgeDirectory(shown: Directory, remembered: Directory | undefined): DirectoryVerdict {
  if (remembered === undefined || shown.incarnation > remembered.incarnation) return 'accepted';
  if (shown.incarnation < remembered.incarnation) return 'outdated';
  if (remembered.id === '') return 'accepted';
  if (shown.id !== remembered.id) return 'outdated';
  if (shown.openedSequence < lengthAtOthers(remembered, shown.openingId)) return 'outdated';
  // Without openings only the simple version is left. The member itself recognises its errors (`isMistaken`).
  const lacksOpening = shown.openingId === 0 || remembered.openingId === 0;
  return lacksOpening && shown.logSequence < remembered.logSequence ? 'outdated' : 'accepted';
}

/** What is known from two sources, in whatever order they came; `known` itself if the other adds nothing. */
export function newerDirectory(known: Directory, told: Directory): Directory {
  if (known.incarnation !== told.incarnation) return known.incarnation > told.incarnation ? known : told;
  if (known.id === '') return told;
  if (known.id !== told.id) return known;
  const longer = told.logSequence > known.logSequence ? told : known;
  const { openingId } = longer;
  const openedSequence = Math.max(lengthAtOthers(known, openingId), lengthAtOthers(told, openingId));
  return openedSequence === longer.openedSequence ? longer : { ...longer, openedSequence };
}

/** The longest log that is known to be of another opening than this one. An opening without a name may be this very one. */
function lengthAtOthers(remembered: Directory, openingId: number): number {
  const isOther = openingId !== 0 && remembered.openingId !== 0 && openingId !== remembered.openingId;
  return isOther ? remembered.logSequence : remembered.openedSequence;
}

/** For what a member of an older version tells of others, or is told: a length without its opening misleads. */
export function withoutLength(directory: Directory): Directory {
  return { ...directory, openingId: 0, logSequence: 0, openedSequence: 0 };
}

/**
 * Peers of older versions take late news of a healthy member for a loss. The member itself knows better: its log is as
 * long as what they remember.
 */
export function isMistaken(remembered: Directory | undefined, own: Directory): boolean {
  if (remembered?.openingId !== 0 || remembered.id !== own.id) return false;
  return remembered.incarnation === own.incarnation && remembered.logSequence <= own.logSequence;
}
