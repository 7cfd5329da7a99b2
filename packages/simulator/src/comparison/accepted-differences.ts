/** Today's client is worse than that of the last release here, and that is the price of something else. */
export interface AcceptedDifference {
  /** Matches the situation and the difference as a report prints them, joined by a colon and a space. */
  readonly pattern: RegExp;
  readonly reason: string;
  /** The words with which the newest section of CHANGELOG.md tells users of it. */
  readonly changelog: string;
}

/** This list is emptied when a release becomes the baseline. */
export const acceptedDifferences: readonly AcceptedDifference[] = [
  {
    pattern: /client without zone, linearizable, .*put of .*: kB between zones/,
    reason:
      'A put in one round goes to one owner, which sends it to both others. If that owner is in another zone, the value crosses zones three times.',
    changelog: 'default puts can cause more traffic between zones',
  },
];
