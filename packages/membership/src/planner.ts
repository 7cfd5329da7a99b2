/** What a cluster does next by itself, as decisions only (rule 20): take newcomers in, end a change, or give it up. */
import type { ViewDecisions } from './decisions.js';
import { hasQuorums, type Layout } from './layout.js';
import { mergedVotes, type Votes } from './paxos.js';
import { entering, finalView, viewBack, withOwners } from './successors.js';
import type { View, ViewMember } from './view.js';

/** What a member says of itself in answers to probes. It holds for the epoch of the answer. */
export interface Heartbeat {
  /** It counts (rule 15). */
  readonly isAdmitted: boolean;
  /** It has suspect partitions. */
  readonly isRebuilding: boolean;
  /** Its directory took the place of a lost one, and is not rebuilt yet. */
  readonly hasLostDisk: boolean;
  /** That it has yet to merge in this joint view. */
  readonly partitionsLeft: number;
  /** Grows while it merges. */
  readonly progress: number;
  /** Of its records. */
  readonly bytes: number;
  /** As it was started; empty and 0 = as the view has them. */
  readonly zone: string;
  readonly weight: number;
  readonly votes: Votes;
  readonly areVotesWhole: boolean;
  /** How much more its storage can take (rule 40). Older releases do not say. */
  readonly headroom?:
    { readonly putBytes: number; readonly missedBytes: number; readonly isDiskFull: boolean } | undefined;
}

/** By member: those that answer in this epoch, this one included. */
export type Heartbeats = ReadonlyMap<number, Heartbeat>;

export interface PlannerOptions {
  /** New owners without a quorum hold up operations: after so long the change is given up. */
  readonly noQuorumMs: number;
  /** New owners that make no progress for so long are not waited for. */
  readonly noProgressMs: number;
  readonly decisions: Pick<ViewDecisions, 'goesBack'>;
}

/** For one view. Times are of a monotonic clock. */
export class Planner {
  readonly #view: View;
  readonly #options: PlannerOptions;
  readonly #progress = new Map<number, number>();
  #quorumAtMs: number;
  #progressAtMs: number;

  constructor(view: View, options: PlannerOptions, nowMs: number) {
    this.#view = view;
    this.#options = options;
    this.#quorumAtMs = this.#progressAtMs = nowMs;
  }

  /** @returns the successor to propose, if any is due */
  step(heartbeats: Heartbeats, nowMs: number): View | undefined {
    const { next } = this.#view;
    const due = next === undefined ? this.#beginning(heartbeats) : this.#ending(next, heartbeats, nowMs);
    // What a proposer left half decided is finished now, not by surprise with the next change.
    return mergedVotes([...heartbeats.values()].map(({ votes }) => votes)).accepted ?? due;
  }

  #beginning(heartbeats: Heartbeats): View | undefined {
    const members = this.#view.members.map((member) => asStarted(member, heartbeats.get(member.number)));
    const view = { ...this.#view, members };
    const isReady = readinessOf(heartbeats);
    const newcomers = entering(view, isReady);
    const isMoved =
      view.layout.members.length > 1 && members.some((member, index) => member !== this.#view.members[index]);
    if (newcomers.length === 0 && !isMoved) return undefined;
    for (const some of [...firstAlone(view, newcomers), newcomers]) {
      const joint = withOwners(view, some);
      if (canBegin(joint, heartbeats)) return joint;
    }
    return undefined;
  }

  #ending(next: Layout, heartbeats: Heartbeats, nowMs: number): View | undefined {
    const view = this.#view;
    const { noQuorumMs, noProgressMs, decisions } = this.#options;
    const counts = (member: number): boolean => heartbeats.get(member)?.isAdmitted === true;
    const hasMerged = (member: number): boolean =>
      counts(member) && heartbeats.get(member)?.partitionsLeft === 0;
    if (hasQuorums(next, counts)) this.#quorumAtMs = nowMs;
    for (const [member, { progress }] of heartbeats) {
      if (progress !== this.#progress.get(member)) this.#progressAtMs = nowMs;
      this.#progress.set(member, progress);
    }
    const behind = next.members.filter((member) => !hasMerged(member));
    const isStalled = nowMs - this.#progressAtMs > noProgressMs;
    if (behind.length === 0 || (isStalled && hasQuorums(next, hasMerged))) return finalView(view, behind);
    const isOverdue = isStalled || nowMs - this.#quorumAtMs > noQuorumMs;
    return !view.isRecovery && decisions.goesBack(isOverdue) ? viewBack(view) : undefined;
  }
}

/**
 * Two newcomers would be the majority of some partitions' new owners, and every operation there would wait for them. So they enter one
 * at a time, replacements first, unless copies are missing.
 */
function firstAlone({ layout }: View, newcomers: readonly ViewMember[]): ViewMember[][] {
  if (newcomers.length < 2 || layout.copies < layout.replicationFactor) return [];
  return [[newcomers.find(({ replaces }) => replaces !== 0) ?? newcomers[0]!]];
}

export function readinessOf(heartbeats: Heartbeats): (member: number) => boolean {
  return (member) => {
    const heartbeat = heartbeats.get(member);
    return heartbeat !== undefined && heartbeat.isAdmitted && !heartbeat.isRebuilding;
  };
}

/** A joint view that operations would have no quorums in is not begun. */
export function canBegin({ layout, next }: View, heartbeats: Heartbeats): boolean {
  return next === undefined || [layout, next].every((each) => hasQuorums(each, readinessOf(heartbeats)));
}

/** The same object if it was started with the zone and weight that it has. */
function asStarted(member: ViewMember, heartbeat: Heartbeat | undefined): ViewMember {
  if (heartbeat === undefined) return member;
  const zone = heartbeat.zone || member.zone;
  const weight = heartbeat.weight || member.weight;
  return zone === member.zone && weight === member.weight ? member : { ...member, zone, weight };
}
