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
    pattern: /, put(Many)? of .*: (get|get-one|getMany|put|putMany|transaction) \w+, (mean|p99) ms/,
    reason: 'A call waits for the writes of its key that the same client has started before it.',
    changelog: 'waits for the earlier writes of its key',
  },
  {
    pattern: /^slow-client-line-.*, linearizable, .*put(Many)? of /,
    reason:
      'Puts with a ticket now narrow the window on a slow line, as those at QUORUM always did. ' +
      'That lets putMany succeed. If the line cannot carry the load, other calls wait in that window too.',
    changelog: 'adapt to low bandwidth as those at `quorum` do',
  },
  {
    pattern: /^slow-put-many-900b\/.*, linearizable, .*: kB between zones/,
    reason:
      'With the narrower window, this putMany takes up to a tenth longer, and with a wide one it can fail. ' +
      'The calls beside it go on until it ends, and their traffic counts.',
    changelog: 'can take a tenth longer on such a link',
  },
];
