/**
 * The pure core of a quorum write: inputs in, effects out, no promise, clock or I/O (rules *Acknowledgement*,
 * *Second round*, *Last round*, *Giving up*, *Excess drift*, *Outcomes* and *Previous value*).
 *
 * The promise: a write that is acknowledged supersedes every write of its key that was acknowledged before it began,
 * whatever the clocks; and a write that is not acknowledged is never called failed unless nothing of it exists.
 *
 * The simple version sends the record to all N owners and waits for W replies. It breaks when the coordinator's clock is
 * behind: a replica that holds a newer version keeps that one, and an acknowledged write would lose to an older one.
 * So replicas say `newer`, and a coordinator that cannot get W clean replies takes another timestamp, above everything that it
 * was told, and sends again (rule *Second round*). In that second round `newer` counts: W replies of round 1 met every quorum that
 * acknowledged before this write began, so a version above the second timestamp is concurrent, and losing to it is as good
 * as being overwritten a moment later.
 *
 * A write with a ticket (rule *Tickets*) has its query behind it, which has seen every earlier acknowledgement. So its only
 * round counts like a second one, and is never followed by another: one operation, one version, however often it is sent.
 *
 * Two alternatives fail: a third round (livelock on a hot key, and no history that needs it); counting late clean replies to
 * the first timestamp after the second was issued (rule *Last round*: two of them acknowledge a version that a write begun after the
 * acknowledgement may lose to).
 */
import { compareVersions, type Timestamp, type Version } from '@kv/hlc';

import { isClean, isTooOld, refusesTicket, tellsVersion, type WriteAnswer } from '../messages/replies.js';
import type { JointOwners } from '../ports.js';
import { countOwners } from './consistency-level.js';
import type { Core, OperationEvent } from './core.js';
import { type Decisions, soundDecisions, type WriteVerdict } from './decisions.js';
import { Incarnations } from './incarnations.js';
import { previousRecord, type PreviousRecord } from './previous-record.js';
import { type Failure, judgeFailure, type TimestampRefusal } from './failure.js';

/** The round is 1 or 2. Only a bug that the simulator plants counts higher. */
export type WriteRound = number;

export interface WriteCoreOptions {
  /** Member numbers, in order of preference. */
  readonly owners: readonly number[];
  /** The old and new owners, while the owners change. */
  readonly joint?: JointOwners | undefined;
  /** The number of acknowledgements that the level needs, called W in the protocol. */
  readonly required: number;
  /** The version of the first round. */
  readonly version: Version;
  readonly wantPrevious: boolean;
  readonly operationId?: Uint8Array | undefined;
  /** The version is a ticket, and this operation keeps it (rule *Tickets*). The default is false. */
  readonly isReserved?: boolean | undefined;
  /** The default is `soundDecisions`. */
  readonly decisions?: Decisions | undefined;
}

export type WriteInput =
  | { readonly kind: 'start' }
  | {
      readonly kind: 'answer';
      readonly from: number;
      readonly round: WriteRound;
      readonly answer: WriteAnswer;
    }
  | { readonly kind: 'timestamp'; readonly version: Version }
  | { readonly kind: 'no-timestamp'; readonly reason: TimestampRefusal }
  | OperationEvent;

export type WriteEffect =
  | {
      readonly kind: 'send';
      readonly round: WriteRound;
      readonly version: Version;
      readonly to: readonly number[];
    }
  /** Issue a timestamp above this one and answer `timestamp` or `no-timestamp`. */
  | { readonly kind: 'timestamp'; readonly above: Timestamp }
  | { readonly kind: 'acknowledged'; readonly version: Version; readonly previous: PreviousRecord }
  /** A promise is in the way (rule *Plain writes*): the write joins the queue of its key. It was sent as these versions. */
  | { readonly kind: 'promised'; readonly sent: readonly Version[] }
  | { readonly kind: 'failed'; readonly failure: Failure };

export function createWriteCore(options: WriteCoreOptions): Core<WriteInput, WriteEffect> {
  return new QuorumWrite(options);
}

/** In the phase `between` a round is over, its late replies do not count, and the next round has no timestamp yet. */
type Phase = 'new' | 'in-round' | 'between' | 'concluded';

const nothing: readonly WriteEffect[] = [];

/** Replaces the reply of an outdated incarnation. That replica may have stored the record, but its reply does not count. */
const outdated: WriteAnswer = { kind: 'unreachable', sent: true };

class QuorumWrite implements Core<WriteInput, WriteEffect> {
  readonly #options: WriteCoreOptions;
  readonly #decisions: Decisions;
  readonly #incarnations: Incarnations;
  #phase: Phase = 'new';
  #round: WriteRound = 1;
  #isOverdue = false;
  /** The version of the current round. */
  #version: Version;
  #answers = new Map<number, WriteAnswer>();
  /** The version and the answers of the round before, which are needed for the previous value. */
  #earlierVersion: Version | undefined;
  #earlier: Map<number, WriteAnswer> | undefined;

  constructor(options: WriteCoreOptions) {
    this.#options = options;
    this.#decisions = options.decisions ?? soundDecisions;
    this.#incarnations = new Incarnations(this.#decisions);
    this.#version = options.version;
  }

  step(input: WriteInput): readonly WriteEffect[] {
    if (this.#phase === 'concluded') return nothing;
    switch (input.kind) {
      case 'start':
        return this.#start();
      case 'answer':
        return this.#onAnswer(input.from, input.round, input.answer);
      case 'soft-timeout':
        this.#isOverdue = true;
        return this.#judge();
      case 'timestamp':
        return this.#onTimestamp(input.version);
      case 'no-timestamp':
        return this.#fail(input.reason);
      case 'deadline':
      case 'client-gone':
        return this.#fail(input.kind);
    }
  }

  #start(): readonly WriteEffect[] {
    const { owners, joint, required } = this.#options;
    // With fewer owners than W nothing is sent: the failure is then a promise that nothing was applied.
    if (countOwners(owners, joint) < required) return this.#fail('no-quorum');
    this.#phase = 'in-round';
    return [{ kind: 'send', round: 1, version: this.#version, to: owners }];
  }

  #onAnswer(from: number, answered: WriteRound, answer: WriteAnswer): readonly WriteEffect[] {
    const isCurrent = answered === this.#round;
    const answers = isCurrent ? this.#answers : this.#earlier;
    if (answers === undefined) return nothing;
    // Only one reply of each owner counts in a round, even if messages are duplicated (rule *Last round*). Replies of other members are
    // ignored.
    if (answers.has(from) || !this.#options.owners.includes(from)) return nothing;
    answers.set(from, answer);
    if (this.#incarnations.hear(answer)) {
      this.#incarnations.sift(this.#answers, outdated);
      if (this.#earlier !== undefined) this.#incarnations.sift(this.#earlier, outdated);
    }
    return this.#judge();
  }

  #onTimestamp(version: Version): readonly WriteEffect[] {
    if (this.#phase !== 'between') return nothing;
    const { assert } = this.#decisions;
    assert(this.#round === 1, 'a write has at most two rounds');
    assert(compareVersions(version, this.#version) > 0, 'the second round of a write has a higher version');
    this.#phase = 'in-round';
    this.#round += 1;
    this.#earlierVersion = this.#version;
    this.#earlier = this.#answers;
    this.#version = version;
    this.#answers = new Map();
    return [{ kind: 'send', round: this.#round, version, to: this.#options.owners }];
  }

  #judge(): readonly WriteEffect[] {
    if (this.#phase !== 'in-round') return nothing;
    const { owners, required, isReserved } = this.#options;
    if (isReserved === true) return this.#judgeTicket();
    const clean = this.#count(isClean);
    const verdict = this.#decisions.writeVerdict({
      round: this.#round,
      required,
      clean,
      told: this.#count(tellsVersion),
      outstanding: owners.length - this.#answers.size,
      isOverdue: this.#isOverdue,
    });
    if (verdict !== 'acknowledged' && this.#isBlockedByPromise(verdict)) {
      this.#phase = 'concluded';
      return [{ kind: 'promised', sent: [this.#earlierVersion ?? [], this.#version].flat() }];
    }
    switch (verdict) {
      case 'acknowledged':
        return this.#acknowledge(clean >= required ? isClean : tellsVersion);
      case 'next-round':
        this.#phase = 'between';
        return [{ kind: 'timestamp', above: this.#largestReported() }];
      case 'no-quorum':
        return this.#fail('no-quorum');
      case 'wait':
        return nothing;
    }
  }

  #isBlockedByPromise(verdict: WriteVerdict): boolean {
    if (verdict === 'wait' && !this.#isOverdue) return false;
    return [...this.#answers.values()].some(({ kind }) => kind === 'promised');
  }

  #judgeTicket(): readonly WriteEffect[] {
    const { owners, required } = this.#options;
    if (this.#count(tellsVersion) >= required) return this.#acknowledge(tellsVersion);
    const answers = [...this.#answers.values()];
    // An owner that hangs must not keep the write from the fence that would end it (rule *Expired tickets*).
    if (owners.length !== answers.length && !(this.#isOverdue && answers.some(isTooOld))) return nothing;
    return this.#fail(answers.some(refusesTicket) ? 'reservation-expired' : 'no-quorum');
  }

  #largestReported(): Timestamp {
    let largest = this.#version;
    for (const answer of this.#answers.values()) {
      if (answer.kind === 'newer' && compareVersions(answer.version, largest) > 0) largest = answer.version;
    }
    return largest.timestamp;
  }

  #acknowledge(counts: (answer: WriteAnswer) => boolean): readonly WriteEffect[] {
    this.#phase = 'concluded';
    const { required, wantPrevious, operationId } = this.#options;
    this.#decisions.assert(this.#count(counts) >= required, 'enough owners hold an acknowledged write');
    const version = this.#version;
    if (!wantPrevious) return [{ kind: 'acknowledged', version, previous: { kind: 'not-asked' } }];
    const quorum = [...this.#answers].filter(([, answer]) => counts(answer));
    const previous = previousRecord({
      version,
      firstVersion: this.#earlierVersion,
      operationId,
      quorum: quorum.map(([member, last]) => ({ last, first: this.#earlier?.get(member) })),
    });
    return [{ kind: 'acknowledged', version, previous }];
  }

  #fail(why: Failure['why']): readonly WriteEffect[] {
    const { owners, required, isReserved } = this.#options;
    const counts = this.#round > 1 || isReserved === true ? tellsVersion : isClean;
    const failure = judgeFailure({
      why,
      owners: owners.length,
      required,
      received: this.#count(counts),
      answers: [...this.#answers.values()],
    });
    // Before the second round exists nothing but the first can have left a trace; after it, both may have.
    // A ticket that was refused here may have been, or may yet be, accepted elsewhere.
    const isTraceless =
      why !== 'reservation-expired' && (this.#phase === 'new' || (this.#round === 1 && this.#leftNoTrace()));
    this.#decisions.assert(
      !isTraceless || this.#count(isClean) === 0,
      'no owner holds a write that is not applied',
    );
    this.#phase = 'concluded';
    return [{ kind: 'failed', failure: { ...failure, outcome: isTraceless ? 'not-applied' : 'unknown' } }];
  }

  /** Rule *Outcomes*: every replica addressed answered, and none of them can hold the record. */
  #leftNoTrace(): boolean {
    const { leftNoTrace } = this.#decisions;
    const { length } = this.#options.owners;
    return length === this.#answers.size && [...this.#answers.values()].every(leftNoTrace);
  }

  #count(counts: (answer: WriteAnswer) => boolean): number {
    const members: number[] = [];
    for (const [member, answer] of this.#answers) if (counts(answer)) members.push(member);
    return countOwners(members, this.#options.joint);
  }
}
