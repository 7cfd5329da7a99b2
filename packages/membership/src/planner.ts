/**
 * Decides, without I/O, what a cluster does next by itself (rule *Transfer*): admit newcomers, begin or end a change,
 * or give it up.
 */
import {
  type CacheEstimates,
  crowdedCachesOf,
  growingMembers,
  type Shortage,
  shortagesOf,
  shrinksForReplacement,
  withinRoom,
} from './capacity.js';
import type { Heartbeat, Heartbeats } from './heartbeat.js';
import { hasQuorums, type Layout, ownerLists } from './layout.js';
import { mergedVotes } from './paxos.js';
import { judgeQuorums, replicaSetsOf } from './quorum.js';
import { begun, entering, finalView, postponed, viewBack, withOwners } from './successors.js';
import { roleOf, type View, type ViewMember } from './view.js';

export interface PlannerOptions extends CacheEstimates {
  /**
   * A change is given up if its new owners have no quorum for this long, because they hold up operations. A
   * member that has not answered in the first this many milliseconds of a change counts as down.
   */
  readonly noQuorumMs: number;
  /** The planner stops waiting for new owners that make no progress for this long. */
  readonly noProgressMs: number;
}

/** Plans the successor of one view. All times come from a monotonic clock. */
export class Planner {
  /** The members whose lack of memory held up a change in the last step. */
  shortages: readonly Shortage[] = [];
  readonly #view: View;
  readonly #options: PlannerOptions;
  readonly #beganAtMs: number;
  /** The last progress of each member that has answered in this view. */
  readonly #progress = new Map<number, number>();
  #quorumAtMs: number;
  #progressAtMs: number;
  #cacheBytesLowest = Infinity;

  constructor(view: View, options: PlannerOptions, nowMs: number) {
    this.#view = view;
    this.#options = options;
    this.#beganAtMs = this.#quorumAtMs = this.#progressAtMs = nowMs;
  }

  /** @returns the successor to propose, if any is due */
  step(heartbeats: Heartbeats, nowMs: number): View | undefined {
    const due = this.#due(heartbeats, nowMs);
    // Finish a decision that a proposer left half made now, so that it does not take effect unexpectedly with
    // the next change.
    return mergedVotes([...heartbeats.values()].map(({ votes }) => votes)).accepted ?? due;
  }

  #due(heartbeats: Heartbeats, nowMs: number): View | undefined {
    const { next, planned } = this.#view;
    for (const [member, { progress }] of heartbeats) {
      if (progress !== this.#progress.get(member)) this.#progressAtMs = nowMs;
      this.#progress.set(member, progress);
    }
    if (next !== undefined) return this.#ending(next, heartbeats, nowMs);
    return planned === undefined ? this.#beginning(heartbeats) : this.#waiting(heartbeats, nowMs);
  }

  #beginning(heartbeats: Heartbeats): View | undefined {
    const members = this.#view.members.map((member) => asStarted(member, heartbeats.get(member.number)));
    const view = { ...this.#view, members };
    const shortagesIn = ({ next }: View): Shortage[] => shortagesOf({ view, next: next! }, heartbeats);
    const isReady = readinessOf(heartbeats);
    const shrinking = this.#shrinkingForReplacement(view, heartbeats);
    if (shrinking !== undefined) return shrinking;
    const tooSmall = entering(view, isReady).flatMap((each) => shortagesIn(withOwners(view, [each])));
    const newcomers = entering(
      view,
      (each) => isReady(each) && !tooSmall.some(({ member }) => member === each),
    );
    const isMoved =
      view.layout.members.length > 1 && members.some((member, index) => member !== this.#view.members[index]);
    this.shortages = tooSmall;
    if (newcomers.length === 0 && !isMoved) return undefined;
    for (const some of [...firstAlone(view, newcomers), newcomers]) {
      const joint = withinRoom(withOwners(view, some), heartbeats);
      const shortages = shortagesIn(joint);
      this.shortages = [...tooSmall, ...shortages];
      if (shortages.length === 0 && !hasFilledUp(joint, heartbeats) && canBegin(joint, heartbeats))
        return joint;
    }
    return undefined;
  }

  #shrinkingForReplacement(view: View, heartbeats: Heartbeats): View | undefined {
    const newcomer = entering(view, readinessOf(heartbeats)).find(({ replaces }) => replaces !== 0);
    if (newcomer === undefined) return undefined;
    const joint = withinRoom(withOwners(view, [newcomer]), heartbeats);
    const { memoryBytesMax } = heartbeats.get(newcomer.number)!;
    const replacement = { view, next: joint.next!, newcomer, memoryBytesMax };
    const shrinks = shrinksForReplacement(replacement, heartbeats, this.#options);
    return shrinks && canBegin(joint, heartbeats) ? postponed(joint) : undefined;
  }

  #waiting(heartbeats: Heartbeats, nowMs: number): View | undefined {
    const joint = begun(this.#view);
    const change = { view: this.#view, next: joint.next! };
    const [crowded] = crowdedCachesOf(change, heartbeats);
    // Only a clear fall is progress, because the size of a cache in use goes up and down.
    if (crowded !== undefined && crowded.bytesNeeded < 0.99 * this.#cacheBytesLowest) {
      this.#cacheBytesLowest = crowded.bytesNeeded;
      this.#progressAtMs = nowMs;
    }
    const isStalled = this.#isStalled(nowMs);
    const hasRoom = crowded === undefined || (isStalled && shortagesOf(change, heartbeats).length === 0);
    if (hasRoom && canBegin(joint, heartbeats)) return joint;
    return isStalled ? viewBack(this.#view) : undefined;
  }

  #ending(next: Layout, heartbeats: Heartbeats, nowMs: number): View | undefined {
    const view = this.#view;
    const { noQuorumMs } = this.#options;
    const counts = (member: number): boolean => heartbeats.get(member)?.isAdmitted === true;
    const hasMerged = (member: number): boolean =>
      counts(member) && heartbeats.get(member)?.partitionsLeft === 0;
    if (hasQuorums(next, counts)) this.#quorumAtMs = nowMs;
    this.shortages = shortagesOf({ view, next }, heartbeats);
    if (!view.isRecovery && (this.shortages.length > 0 || hasFilledUp(view, heartbeats)))
      return viewBack(view);
    const behind = next.members.filter((member) => !hasMerged(member));
    // The old owners would drop their copies for a newcomer that may never hold them.
    const mayLeaveBehind = behind.every((member) => roleOf(view, member) !== 'joining');
    const isStalled = this.#isStalled(nowMs);
    // Joint partitions are not purged, so a busy cache would fill up during a long wait for a dead member.
    const wereAllDown =
      nowMs - this.#beganAtMs > noQuorumMs && behind.every((member) => !this.#progress.has(member));
    const hasWaitedEnough = isStalled || wereAllDown;
    if (behind.length === 0 || (hasWaitedEnough && mayLeaveBehind && hasQuorums(next, hasMerged)))
      return finalView(view, behind);
    const isOverdue = isStalled || nowMs - this.#quorumAtMs > noQuorumMs;
    return !view.isRecovery && isOverdue ? viewBack(view) : undefined;
  }

  #isStalled(nowMs: number): boolean {
    return nowMs - this.#progressAtMs > this.#options.noProgressMs;
  }
}

/** One voter proposes, so that ballots do not outbid each other. Nothing is unsafe if several think that they are the one. */
export function proposerOf({ layout }: View, heartbeats: Heartbeats): number | undefined {
  return layout.voters.find((member) => heartbeats.get(member)?.isAdmitted === true);
}

export function readinessOf(heartbeats: Heartbeats): (member: number) => boolean {
  return (member) => {
    const heartbeat = heartbeats.get(member);
    return (
      heartbeat !== undefined && heartbeat.isAdmitted && !heartbeat.isRebuilding && !heartbeat.hasFilledUp
    );
  };
}

/** Returns false for a joint view in which operations would have no quorums. */
export function canBegin(view: View, heartbeats: Heartbeats): boolean {
  if (view.next === undefined) return true;
  const { partitions, voters } = judgeQuorums(replicaSetsOf(view), heartbeats);
  const isAdmitted = (member: number): boolean => heartbeats.get(member)?.isAdmitted === true;
  return (
    partitions.every((state) => state === 'present') && voters !== 'lost' && hasQuorums(view.next, isAdmitted)
  );
}

/** Whether the change can begin once members have dropped the partitions that they gave away before, and now get back. */
export function canBeginAfterDrops(view: View, heartbeats: Heartbeats): boolean {
  const lists = ownerLists(view.layout);
  const afterDrops = [...heartbeats].map(([member, heartbeat]): [number, Heartbeat] => {
    const owned = [...heartbeat.suspects].filter((partition) => lists[partition]?.includes(member));
    return [member, { ...heartbeat, suspects: new Set(owned) }];
  });
  return canBegin(view, new Map(afterDrops));
}

function hasFilledUp({ layout, next = layout }: View, heartbeats: Heartbeats): boolean {
  return growingMembers(layout, next).some((member) => heartbeats.get(member)?.hasFilledUp === true);
}

/**
 * Two newcomers would be the majority of some partitions' new owners, and every operation there would wait for them. So they enter one
 * at a time, replacements first, unless copies are missing.
 */
function firstAlone({ layout }: View, newcomers: readonly ViewMember[]): ViewMember[][] {
  if (newcomers.length < 2 || layout.copies < layout.replicationFactor) return [];
  return [[newcomers.find(({ replaces }) => replaces !== 0) ?? newcomers[0]!]];
}

/**
 * Applies the zone and weight that the member was started with. Returns the same object if they
 * are unchanged.
 */
function asStarted(member: ViewMember, heartbeat: Heartbeat | undefined): ViewMember {
  if (heartbeat === undefined) return member;
  const zone = heartbeat.zone || member.zone;
  const weight = heartbeat.weight || member.weight;
  return zone === member.zone && weight === member.weight ? member : { ...member, zone, weight };
}
