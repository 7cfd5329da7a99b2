/**
 * The states of an operation, and all transitions between them. `base-operation.ts` decides which
 * one is taken.
 *
 * A get or a put takes `begin`, `assign` and `enterWindow`, and lies in the queue of an owner of its key
 * until `dequeue`. From there:
 *
 *     under load                    askCoordinator, succeed, finish
 *     under light load              askTwoOwners, succeed, finish
 *     if the two owners disagree    askTwoOwners, fallBack, enterWindow, dequeue, askCoordinator ...
 *     a put at LINEARIZABLE         either way for its ticket, nextRound, enterWindow, dequeue, either way for its write ...
 *     a retry                       ... fail, pause, assign ...
 *     an update without an answer   ... fail, pause, assign, enterWindow, sendFences, and then succeed or repeat
 */

export type State =
  | 'new' // The client has not accepted the operation yet.
  | 'deciding' // No attempt runs, and the next transition follows at once.
  | 'in-key-queue' // It waits for earlier writes of its key.
  | 'seeking' // It waits for a search, because no node is known to answer.
  | 'checking' // It waits for the check of a node that has been quiet.
  | 'waiting' // It waits for room in the window of its node.
  | 'assigned' // It has a node, and is sent with that node's next batch.
  | 'at-two-owners' // Two owners were asked directly.
  | 'at-coordinator' // One node was asked, which asks the replicas. A get may have a hedge at another node.
  | 'fencing' // Fences find out what became of the last attempt of an update.
  | 'pausing' // It waits for its next attempt, or for its deadline.
  | 'shed' // Load has left it too little time, so it only waits to be rejected.
  | 'over'; // It has its result or its error.

const routable = ['deciding', 'checking', 'pausing', 'in-key-queue'] as const;
const beforeSending = ['assigned', 'waiting'] as const;
const inFlight = ['at-coordinator', 'at-two-owners', 'fencing'] as const;
export const atNode: readonly State[] = [...inFlight, ...beforeSending];

/** Each row has a method of the same name in `AttemptState`, which says when the transition is taken. */
export const transitions = {
  begin: { from: ['new'], to: 'deciding' },
  awaitTurn: { from: ['deciding', 'pausing'], to: 'in-key-queue' },
  succeedInRun: { from: ['in-key-queue'], to: 'deciding' },
  seek: { from: routable, to: 'seeking' },
  awaitCheck: { from: routable, to: 'checking' },
  assign: { from: [...routable, 'seeking'], to: 'assigned' },
  enterWindow: { from: ['assigned'], to: 'assigned' },
  wait: { from: ['assigned'], to: 'waiting' },
  excuseWait: { from: ['waiting'], to: 'waiting' },
  release: { from: ['waiting'], to: 'assigned' },
  dequeue: { from: ['assigned'], to: 'assigned' },
  askTwoOwners: { from: ['assigned'], to: 'at-two-owners' },
  askCoordinator: { from: ['assigned'], to: 'at-coordinator' },
  sendFences: { from: ['assigned'], to: 'fencing' },
  excuseTransfer: { from: ['at-coordinator'], to: 'at-coordinator' },
  followHedge: { from: ['at-coordinator'], to: 'at-coordinator' },
  nextRound: { from: ['at-coordinator', 'at-two-owners'], to: 'assigned' },
  fallBack: { from: ['at-two-owners'], to: 'assigned' },
  repeat: { from: ['fencing'], to: 'assigned' },
  succeed: { from: inFlight, to: 'deciding' },
  fail: { from: [...atNode, 'seeking'], to: 'deciding' },
  withdraw: { from: beforeSending, to: 'deciding' },
  reroute: { from: ['assigned', 'at-two-owners'], to: 'deciding' },
  giveUp: { from: [...atNode, ...routable, 'seeking', 'shed'], to: 'deciding' },
  pause: { from: ['deciding'], to: 'pausing' },
  shed: { from: ['deciding'], to: 'shed' },
  finish: { from: ['deciding'], to: 'over' },
} satisfies Record<string, Transition>;

export interface Transition {
  readonly from: readonly State[];
  readonly to: State;
}
