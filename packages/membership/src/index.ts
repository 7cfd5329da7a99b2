// Members and what they own.
export {
  isStandby,
  memberNamed,
  memberNumbered,
  type MemberRole,
  roleOf,
  type View,
  type ViewMember,
} from './view.js';
export { hasQuorums, type Layout, majorityOf, ownerLists, partitionsOf } from './layout.js';

// What may follow, and when.
export {
  entering,
  firstView,
  knownMember,
  type Newcomer,
  recoveryView,
  refusal,
  withFactor,
  withNewcomer,
  without,
  withOwners,
} from './successors.js';
export { canBegin, type Heartbeat, type Heartbeats, Planner, readinessOf } from './planner.js';
export { forecast, type Forecast } from './forecast.js';

// Who decides it.
export {
  areVotesRebuilt,
  type Ballot,
  ballotAbove,
  mergedVotes,
  noVotes,
  propose,
  vote,
  type Vote,
  type Votes,
} from './paxos.js';
export { soundViewDecisions, type ViewDecisions } from './decisions.js';
