// Members and what they own.
export {
  isChanging,
  isStandby,
  memberNamed,
  memberNumbered,
  type MemberRole,
  roleOf,
  type View,
  type ViewMember,
} from './view.js';
export {
  hasQuorums,
  type Layout,
  majorityOf,
  nextLayout,
  ownerLists,
  shareOf,
  partitionsOf,
} from './layout.js';
export { type ClockVotes, clockVotesOf } from './clock-votes.js';
export { homeOrders } from './homes.js';
export { type Spread, spreadAfterRebalance, spreadOf } from './spread.js';
export {
  defendedAddress,
  type MemberAddress,
  movedAddresses,
  withAddresses,
  withMoves,
} from './addresses.js';

// Quorums.
export {
  counting,
  judgeQuorums,
  type Quorums,
  type QuorumState,
  type ReplicaSets,
  replicaSetsOf,
  type Standing,
  standingOf,
  type Standings,
} from './quorum.js';

// Changes of the view, and when they are due.
export {
  entering,
  firstView,
  knownMember,
  type Newcomer,
  postponed,
  rebalanced,
  refusal,
  withFactor,
  withNewcomer,
  without,
  withOwners,
} from './successors.js';
export { type Heartbeat, type Heartbeats } from './heartbeat.js';
export { canBegin, canBeginAfterDrops, Planner, proposerOf, readinessOf } from './planner.js';
export {
  cacheBytesMaxOf,
  type CacheEstimates,
  cachesToShrink,
  type PinnedShare,
  fullDisksIn,
  growingMembers,
  type Shortage,
  shortagesOf,
  shrinksForReplacement,
  transitShortagesOf,
  withinRoom,
} from './capacity.js';
export { mayHaveRecovered, planRecovery } from './recovery.js';
export { forecast, type Forecast } from './forecast.js';

// Consensus on the next view.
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
