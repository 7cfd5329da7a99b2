import type { Tolerance } from './differences.js';

/** Today's client is worse than that of the last release here, and that is the price of something else. */
export interface AcceptedDifference {
  /** Matches the situation and the difference as a report prints them, joined by a colon and a space. */
  readonly pattern: RegExp;
  /** A larger difference is reported, so that a known price cannot hide a new regression. */
  readonly upperBound: Tolerance;
  readonly reason: string;
  /** The words with which the newest section of CHANGELOG.md tells users of it. */
  readonly changelog: string;
}

/** This list is emptied when a release becomes the baseline. */
export const acceptedDifferences: readonly AcceptedDifference[] = [];
