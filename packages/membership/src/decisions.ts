import { isChanging, type View } from './view.js';

/** What a simulator replaces to plant a bug; nothing else replaces any. */
export interface ViewDecisions {
  /** Rule 39: who decides the successor of a view. A majority of each list is needed. */
  readonly electorates: (view: View) => readonly (readonly number[])[];
  /** Rule 39: what is proposed, given the value that was accepted with the highest ballot. */
  readonly proposal: (own: View, accepted: View | undefined) => View;
  /** Rule 39: the number of a newcomer. */
  readonly numberGiven: (view: View) => number;
  /** Rule 20: a change may begin. */
  readonly isStable: (view: View) => boolean;
  /** Rule 20: a change whose new owners have had no quorum for so long is given up. */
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
};
