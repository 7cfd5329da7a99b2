/**
 * The pure core of a quorum read (rules *Durable reads*, *Write-back*, *Evidence* and *Expiry*).
 *
 * The promise: the answer is at least as new as every write that a quorum acknowledged, and every version that a quorum
 * read returned, before this read began.
 *
 * The simple version takes the newest of R replies. It breaks when the newest is on one replica only, left there by a
 * writer that died: this read returns it, the next one asks the other two and returns the older one. So the newest is
 * returned only when a write quorum is known to hold it; else it is written back first, and the answer waits (rule *Write-back*).
 * What replicas show is durable (rule *Durable reads*), or a crash would take back what was read.
 *
 * Replicas mostly agree, so at first one of them is asked for its record, the others only for the heads of theirs. The answer is
 * always a record that was shown whole, its checksum verified; if the newest is known by its head alone, all are asked again, for
 * records.
 */
import { compareVersions, physicalMs, type Timestamp, type Version, zeroTimestamp } from '@kv/hlc';
import { isExpired, type RecordHead, type RecordView } from '@kv/storage';

import { readRoundsMax } from '../limits.js';
import { compareHeld, isAbove, newestRecord, versionsClash } from '../messages/newest-record.js';
import {
  type Evidence,
  heldBy,
  isShown,
  promiseOf,
  type ReadAnswer,
  type WriteAnswer,
} from '../messages/replies.js';
import type { JointOwners } from '../ports.js';
import { countOwners } from './consistency-level.js';
import type { Core, OperationEvent } from './core.js';
import { type Decisions, soundDecisions } from './decisions.js';
import { evidenceOf } from './evidence.js';
import { type Failure, judgeFailure } from './failure.js';
import { incarnationOf, Incarnations, type Telling } from './incarnations.js';
import { holds, isSilent, type ReadOwner, replied, silentOwner } from './read-owner.js';

/** With `not-found`, `version` is that of the key's tombstone or expired record. It is undefined if no replica has one. */
export type ReadResult =
  | { readonly kind: 'found'; readonly record: RecordView }
  /** Without a record, `purgeFloor` is that of the replies if they all name the same. */
  | {
      readonly kind: 'not-found';
      readonly version: Version | undefined;
      readonly purgeFloor?: Timestamp | undefined;
    }
  /**
   * The result of `wantsVersion`. The version is not below any stamp, promise or purge floor of the quorum. `isContended` says
   * that a reply named a promise.
   */
  | { readonly kind: 'version'; readonly version: Version | undefined; readonly isContended?: true };

export interface ReadCoreOptions {
  /** Member numbers, in order of preference. */
  readonly owners: readonly number[];
  /** The old and new owners, while the owners change. */
  readonly joint?: JointOwners | undefined;
  /** The number of replies that the level needs, called R in the protocol. */
  readonly required: number;
  /** The number of replicas that must hold a version before it is returned. It is a majority, except at ONE. */
  readonly writeQuorum: number;
  /** The coordinator's time (rule *Expiry*). */
  readonly at: Timestamp;
  /**
   * The owner that is asked for the whole record at first, while the others send its head. By default all send the whole record.
   */
  readonly valueFrom?: number | undefined;
  /** Asks only for the newest version (rule *Tickets*), without fetching the record or writing it back. Default false. */
  readonly wantsVersion?: boolean | undefined;
  /** A promise that is in the way ends the read with `promised` (rule *Strong reads*). Default false. */
  readonly heedsPromises?: boolean | undefined;
  /** The default is `soundDecisions`. */
  readonly decisions?: Decisions | undefined;
}

export type ReadInput =
  | { readonly kind: 'start' }
  | {
      readonly kind: 'answer';
      readonly from: number;
      readonly round: number;
      readonly answer: ReadAnswer;
    }
  | {
      readonly kind: 'write-back-answer';
      readonly from: number;
      readonly round: number;
      readonly record: RecordView;
      readonly answer: WriteAnswer;
    }
  | OperationEvent;

export type ReadEffect =
  | {
      readonly kind: 'query';
      readonly round: number;
      readonly at: Timestamp;
      readonly to: readonly number[];
    }
  /** Repair these replicas and report each one's answer as `write-back-answer`. */
  | {
      readonly kind: 'write-back';
      readonly round: number;
      readonly record: RecordView;
      readonly evidence: Evidence;
      readonly to: readonly number[];
    }
  | { readonly kind: 'answered'; readonly result: ReadResult }
  /** An update may still replace what was shown by something older. Only the queue of the key can answer. */
  | { readonly kind: 'promised' }
  /** Repair these replicas in the background, if there is room. */
  | {
      readonly kind: 'repair';
      readonly record: RecordView;
      readonly evidence: Evidence;
      readonly to: readonly number[];
    }
  /** Alarm: replicas hold different bytes under one version (rule *Clocks*). */
  | { readonly kind: 'clash'; readonly version: Version }
  | { readonly kind: 'failed'; readonly failure: Failure };

export function createReadCore(options: ReadCoreOptions): Core<ReadInput, ReadEffect> {
  return new QuorumRead(options);
}

const nothing: readonly ReadEffect[] = [];

class QuorumRead implements Core<ReadInput, ReadEffect> {
  readonly #options: ReadCoreOptions;
  readonly #decisions: Decisions;
  readonly #incarnations: Incarnations;
  #owners: ReadOwner[] = [];
  #isOver = false;
  #round = 0;
  #at: Timestamp;
  /** The only owner that sends its whole record in this round, or undefined if all do. */
  #valueFrom: number | undefined;
  #isOverdue = false;
  #clashed = false;

  constructor(options: ReadCoreOptions) {
    this.#options = options;
    this.#decisions = options.decisions ?? soundDecisions;
    this.#incarnations = new Incarnations(this.#decisions);
    this.#at = options.at;
    this.#valueFrom = options.valueFrom;
  }

  step(input: ReadInput): readonly ReadEffect[] {
    if (this.#isOver) return nothing;
    switch (input.kind) {
      case 'start': {
        const { owners, joint, required } = this.#options;
        return countOwners(owners, joint) < required ? this.#fail('no-quorum') : this.#ask();
      }
      case 'answer':
        return this.#onAnswer(input.from, input.round, input.answer);
      case 'write-back-answer':
        return this.#onWriteBackAnswer(input);
      case 'soft-timeout':
        this.#isOverdue = true;
        return this.#judge();
      case 'deadline':
      case 'client-gone':
        return this.#fail(input.kind);
    }
  }

  #ownerOf(member: number): ReadOwner | undefined {
    for (const owner of this.#owners) if (owner.member === member) return owner;
    return undefined;
  }

  /** Begins a round; what earlier rounds learnt is forgotten, their late answers are ignored. */
  #ask(): readonly ReadEffect[] {
    if (this.#round === readRoundsMax) return this.#fail('rounds');
    this.#round += 1;
    const { owners } = this.#options;
    this.#owners = owners.map(silentOwner);
    return [{ kind: 'query', round: this.#round, at: this.#at, to: owners }];
  }

  /** Asks all owners for whole records, because the one that was chosen has not shown the newest. */
  #askForValues(): readonly ReadEffect[] {
    this.#valueFrom = undefined;
    return this.#ask();
  }

  #onAnswer(from: number, round: number, answer: ReadAnswer): readonly ReadEffect[] {
    const owner = this.#ownerOf(from);
    if (round !== this.#round || owner === undefined || owner.answer !== undefined) return nothing;
    owner.answer = answer;
    this.#hear(answer);
    return this.#judge();
  }

  #onWriteBackAnswer(input: ReadInput & { kind: 'write-back-answer' }): readonly ReadEffect[] {
    const owner = this.#ownerOf(input.from);
    if (input.round !== this.#round || owner === undefined) return nothing;
    if (owner.sent === input.record) owner.pending = false;
    this.#hear(input.answer);
    switch (input.answer.kind) {
      case 'stored':
      case 'already':
      case 'newer':
        if (owner.acknowledged === undefined || compareHeld(input.record, owner.acknowledged) > 0) {
          const incarnation = incarnationOf(input.from, input.answer);
          if (this.#incarnations.isOutdated(input.from, incarnation)) return this.#judge();
          owner.acknowledged = input.record;
          owner.acknowledgedIn = incarnation;
        }
        return this.#judge();
      case 'below-floor':
        // The record may have been deleted and purged since it was shown (rule *Evidence*).
        return this.#ask();
      case 'promised':
        return this.#options.heedsPromises === true ? this.#yield() : this.#judge();
      case 'abstained':
      case 'refused':
      case 'unreachable':
        return this.#judge();
    }
  }

  /** Rule *Incarnations*: what an older incarnation said, or acknowledged, is as good as silence. */
  #hear(answer: Telling): void {
    if (!this.#incarnations.hear(answer)) return;
    for (const owner of this.#owners) {
      const { member } = owner;
      if (owner.answer !== undefined && owner.answer.kind !== 'unreachable') {
        const incarnation = incarnationOf(member, owner.answer);
        if (this.#incarnations.isOutdated(member, incarnation)) owner.answer = { kind: 'unreachable' };
      }
      if (this.#incarnations.isOutdated(member, owner.acknowledgedIn)) owner.acknowledged = undefined;
    }
  }

  #judge(): readonly ReadEffect[] {
    const { required, writeQuorum, wantsVersion } = this.#options;
    if (this.#count(replied) < required) {
      return this.#owners.some(isSilent) ? nothing : this.#fail('no-quorum');
    }
    if (wantsVersion === true) return this.#answerVersion();
    const held = this.#newest();
    if (this.#isBelowPromise(held)) return this.#yield();
    if (held === undefined)
      return this.#answer({ kind: 'not-found', version: undefined, purgeFloor: this.#commonFloor() });
    if (this.#expiredElsewhere(held)) return this.#ask();
    const newest = this.#shownWhole(held);
    if (newest === undefined) return this.#mayYetBeShown() ? nothing : this.#askForValues();
    const alarm = this.#alarm(newest);
    const holders = this.#count((owner) => holds(owner, newest));
    if (this.#decisions.answersAtOnce({ holders, writeQuorum })) {
      this.#decisions.assert(holders >= writeQuorum, 'a write quorum holds the record that a read returns');
      return joined(alarm, this.#answer(this.#resultOf(newest)), this.#spread(newest, 'repair'));
    }
    const effects = [...alarm, ...this.#spread(newest, 'write-back')];
    const hopeful = this.#count(
      (owner) => holds(owner, newest) || owner.pending || owner.answer === undefined,
    );
    return hopeful < writeQuorum ? [...effects, ...this.#fail('no-quorum')] : effects;
  }

  #isBelowPromise(held: RecordHead | undefined): boolean {
    if (this.#options.heedsPromises !== true) return false;
    return this.#promises().some((promise) => isAbove(promise, held));
  }

  #commonFloor(): Timestamp | undefined {
    const floors = this.#owners.flatMap(({ answer }) => (isShown(answer) ? answer.purgeFloor : []));
    return floors.every((floor) => floor === floors[0]) ? floors[0] : undefined;
  }

  #promises(): readonly Version[] {
    return this.#owners.flatMap(({ answer }) => promiseOf(answer) ?? []);
  }

  #yield(): readonly ReadEffect[] {
    this.#isOver = true;
    return [{ kind: 'promised' }];
  }

  #answerVersion(): readonly ReadEffect[] {
    const result = { kind: 'version', version: this.#largestVersion() } as const;
    return this.#answer(this.#promises().length > 0 ? { ...result, isContended: true } : result);
  }

  /** Returns the whole record for this head, if an owner has sent it. */
  #shownWhole(held: RecordHead): RecordView | undefined {
    for (const { answer } of this.#owners) {
      if (answer?.kind === 'found' && compareHeld(answer.record, held) === 0) return answer.record;
    }
    return undefined;
  }

  #mayYetBeShown(): boolean {
    if (this.#valueFrom === undefined || this.#isOverdue) return false;
    return this.#ownerOf(this.#valueFrom)?.answer === undefined;
  }

  /** Sends the newest version to every replier that is not known to hold it and was not sent it before. */
  #spread(newest: RecordView, kind: 'write-back' | 'repair'): readonly ReadEffect[] {
    const to: number[] = [];
    for (const owner of this.#owners) {
      if (!replied(owner) || holds(owner, newest)) continue;
      if (owner.sent !== undefined && compareHeld(owner.sent, newest) >= 0) continue;
      owner.sent = newest;
      owner.pending = kind === 'write-back';
      to.push(owner.member);
    }
    if (to.length === 0) return nothing;
    const evidence = this.#evidenceOf(newest);
    if (kind === 'repair') return [{ kind, record: newest, evidence, to }];
    return [{ kind, round: this.#round, record: newest, evidence, to }];
  }

  /** Returns the evidence of the owner that showed the record in the newest purge round (rule *Evidence*). */
  #evidenceOf(record: RecordView): Evidence {
    let best: Evidence | undefined;
    for (const { member, answer } of this.#owners) {
      if (answer === undefined || answer.kind === 'unreachable') continue;
      const held = heldBy(answer);
      if (held === undefined || compareHeld(held, record) !== 0) continue;
      if (best === undefined || answer.purgeFloor > best.purgeFloor) best = evidenceOf(member, answer);
    }
    return best!;
  }

  #newest(): RecordHead | undefined {
    return newestRecord(this.#owners.map(({ answer }) => heldBy(answer)));
  }

  /**
   * Returns the largest of all stamps, promises (rule *Plain writes*) and purge floors (rule *Purge rounds*).
   * Tombstones and expired records count like any other.
   */
  #largestVersion(): Version | undefined {
    let largest: Version = { timestamp: zeroTimestamp, node: 0 };
    for (const { answer } of this.#owners) {
      if (answer === undefined || answer.kind === 'unreachable' || answer.kind === 'refused') continue;
      const purged = { timestamp: answer.purgeFloor, node: 0 };
      for (const version of [heldBy(answer)?.stamp ?? purged, answer.promise ?? purged, purged]) {
        if (compareVersions(version, largest) > 0) largest = version;
      }
    }
    return largest.timestamp === zeroTimestamp ? undefined : largest;
  }

  /**
   * Returns whether the record is alive by this read's time, but expired by a replica's (rule *Expiry*). An earlier read with a later
   * clock may have called it expired. So the read is repeated at that time, and once a quorum has merged the time, the record
   * stays expired.
   */
  #expiredElsewhere(newest: RecordHead): boolean {
    if (newest.expiresAtMs === 0) return false;
    if (isExpired(newest, physicalMs(this.#at))) return false;
    let latest = this.#at;
    for (const { answer } of this.#owners) {
      if (answer !== undefined && answer.kind !== 'unreachable' && answer.hlcTime > latest) {
        latest = answer.hlcTime;
      }
    }
    if (!isExpired(newest, physicalMs(latest))) return false;
    this.#decisions.assert(latest > this.#at, 'the time of a read only rises');
    this.#at = latest;
    return true;
  }

  #resultOf(newest: RecordView): ReadResult {
    if (newest.tombstone || isExpired(newest, physicalMs(this.#at))) {
      return { kind: 'not-found', version: newest.version };
    }
    return { kind: 'found', record: newest };
  }

  #answer(result: ReadResult): readonly ReadEffect[] {
    this.#isOver = true;
    return [{ kind: 'answered', result }];
  }

  #alarm(newest: RecordView): readonly ReadEffect[] {
    if (this.#clashed) return nothing;
    for (const { answer } of this.#owners) {
      const held = heldBy(answer);
      if (held !== undefined && versionsClash(held, newest)) this.#clashed = true;
    }
    return this.#clashed ? [{ kind: 'clash', version: newest.stamp }] : nothing;
  }

  #fail(why: Failure['why']): readonly ReadEffect[] {
    this.#isOver = true;
    const { required, writeQuorum } = this.#options;
    const owners = this.#options.owners.length;
    const replies = this.#count(replied);
    const newest = replies < required ? undefined : this.#newest();
    const answers = this.#owners.flatMap(({ answer }) => answer ?? []);
    const failure =
      newest === undefined
        ? judgeFailure({ why, owners, required, received: replies, answers })
        : judgeFailure({
            why,
            owners,
            required: writeQuorum,
            received: this.#count((owner) => holds(owner, newest)),
            answers: [],
          });
    return [{ kind: 'failed', failure }];
  }

  #count(counts: (owner: ReadOwner) => boolean): number {
    const members: number[] = [];
    for (const owner of this.#owners) if (counts(owner)) members.push(owner.member);
    return countOwners(members, this.#options.joint);
  }
}

/** Concatenates the lists. It allocates nothing in the usual case, in which only `effects` has any. */
function joined(
  before: readonly ReadEffect[],
  effects: readonly ReadEffect[],
  after: readonly ReadEffect[],
): readonly ReadEffect[] {
  return before.length === 0 && after.length === 0 ? effects : [...before, ...effects, ...after];
}
