import { clockVotesOf } from './clock-votes.js';
import { isChanging, type View } from './view.js';

/** A simulator replaces these decisions to plant a bug. Production code never replaces them. */
export interface ViewDecisions extends ViewSeams {
  /** Rule 39: lists the voters that decide the successor of a view. A majority of each list is needed. */
  readonly electorates: (view: View) => readonly (readonly number[])[];
  /** Rule 39: chooses the value to propose, given the value that was accepted with the highest ballot. */
  readonly proposal: (own: View, accepted: View | undefined) => View;
  /** Rule 20: decides whether a change may begin. */
  readonly isStable: (view: View) => boolean;
  /** Rule 38: weighs the members' clocks. */
  readonly clockVotes: typeof clockVotesOf;
}

/** These exist only for planted bugs, and decide nothing in production. They are always called as `seams.name(…)`. */
interface ViewSeams {
  /** Rule 39: chooses the number of a newcomer. */
  readonly numberGiven: (view: View) => number;
  /** Rule 20: decides to give up a change whose new owners have had no quorum for too long. */
  readonly goesBack: (isOverdue: boolean) => boolean;
  /** Rule 21: a view is durable before anything is served under it. */
  readonly isStored: (view: View) => boolean;
}

export const soundViewDecisions: ViewDecisions = {
  electorates: ({ layout }) => [layout.voters],
  proposal: (own, accepted) => accepted ?? own,
  numberGiven: ({ nextNumber }) => nextNumber,
  isStable: (view) => !isChanging(view),
  goesBack: (isOverdue) => isOverdue,
  isStored: () => true,
  clockVotes: clockVotesOf,
};
