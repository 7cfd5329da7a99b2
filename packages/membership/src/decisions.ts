import { clockVotesOf } from './clock-votes.js';
import { isChanging, type View } from './view.js';

/** A simulator replaces these decisions to plant a bug. Production code never replaces them. */
export interface ViewDecisions {
  /** Rule *Voters*: lists the voters that decide the successor of a view. A majority of each list is needed. */
  readonly electorates: (view: View) => readonly (readonly number[])[];
  /** Rule *Voters*: chooses the value to propose, given the value that was accepted with the highest ballot. */
  readonly proposal: (own: View, accepted: View | undefined) => View;
  /** Rule *Transfer*: decides whether a change may begin. */
  readonly isStable: (view: View) => boolean;
  /** Rule *Clock lead*: weighs the members' clocks. */
  readonly clockVotes: typeof clockVotesOf;
}

export const soundViewDecisions: ViewDecisions = {
  electorates: ({ layout }) => [layout.voters],
  proposal: (own, accepted) => accepted ?? own,
  isStable: (view) => !isChanging(view),
  clockVotes: clockVotesOf,
};
