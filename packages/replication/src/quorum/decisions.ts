/**
 * What a coordinator decides, one small pure function for each protocol rule: the mechanics around them stay the same when
 * a decision is replaced. The simulator does so to plant bugs, and each of its checkers has to find some; nothing else
 * replaces any. All of them are called on hot paths: no state, and next to no allocation.
 */
import type { Timestamp, Version } from '@kv/hlc';
import { headOf, type RecordView } from '@kv/storage';

import { heldNothing, isClean, type WriteAnswer } from '../messages/replies.js';

/** One round of a write, counted. */
export interface WriteTally {
  /** 1 for the first timestamp. */
  readonly round: number;
  /** W of the level. */
  readonly required: number;
  /** Replicas that answered `stored` or `already` in this round. */
  readonly clean: number;
  /** These, and those that answered `newer`. */
  readonly told: number;
  /** Owners that have not answered in this round. */
  readonly outstanding: number;
  /** Those are thought to hang. */
  readonly isOverdue: boolean;
}

/** `next-round`: with a timestamp above the largest version reported. */
export type WriteVerdict = 'acknowledged' | 'next-round' | 'no-quorum' | 'wait';

export interface Decisions {
  /** Rules 1 and 2: what a round of a write amounts to, unless its version was reserved. */
  readonly writeVerdict: (tally: WriteTally) => WriteVerdict;
  /** Rule 3: for which round an answer to round `answered` counts. */
  readonly countedRound: (answered: number, current: number) => number;
  /** Rule 4: a write is over then, and gets no other timestamp. */
  readonly endsWrite: (end: 'deadline' | 'client-gone') => boolean;
  /** Rules 5 and 17: whether a coordinator may use the timestamp that it made. `admitted`: the clock would accept it from a peer. */
  readonly usesOwnTimestamp: (facts: { readonly fenced: boolean; readonly admitted: boolean }) => boolean;

  /** So many owners are heard before a read is answered: R of its level. */
  readonly readReplies: (required: number) => number;
  /** The same, for a page of a scan. */
  readonly pageReplies: (required: number) => number;
  /** Rule 8: another owner shows what is about to be returned. */
  readonly isShownToo: (isSame: boolean) => boolean;
  /** Rule 8: the newest version may be returned without being written back. */
  readonly answersAtOnce: (facts: { readonly holders: number; readonly writeQuorum: number }) => boolean;

  /** Rule 10: a version is reserved above the largest timestamp that a quorum showed. */
  readonly reservesAbove: (seen: Timestamp | undefined) => Timestamp | undefined;
  /** Rule 10: a write is stored as the version that was reserved for it, however often it comes. */
  readonly keepsReserved: () => boolean;
  /** Rule 11: the latest timestamp that the attempt may get. */
  readonly upperBound: (bound: Timestamp | undefined) => Timestamp | undefined;
  /** Rule 11: what the attempt's timestamp must be above. */
  readonly lowerBound: (bound: Timestamp | undefined) => Timestamp | undefined;
  /** Rule 12: this answer promises that the replica does not hold the record. */
  readonly leftNoTrace: (answer: WriteAnswer) => boolean;
  /** Rule 13: a record of this very operation is no previous value. */
  readonly isOwnRecord: (isOwn: boolean) => boolean;

  /** Rule 14: whether a replica that merged from so many of the other owners counts again. */
  readonly isRebuilt: (merged: RebuildTally) => boolean;
  /** Rule 15: whether a reply of this incarnation counts beside the newest that is known of its member. */
  readonly countsIncarnation: (replied: number, newestKnown: number) => boolean;
  /** Rule 16: a record that lives by the reader's time and not by a replica's is asked for again, at that time. */
  readonly asksExpiredAgain: () => boolean;

  /** Rule 9: the floor that a write-back names: of the reply that showed the record, not the highest that was heard. */
  readonly evidenceFloor: (floors: { readonly shown: Timestamp; readonly highest: Timestamp }) => Timestamp;
  /** Rule 18: another owner reports the same digest. */
  readonly isReportedToo: (isSame: boolean) => boolean;
  /** Rule 20: a new owner of a partition merges it. */
  readonly merges: (owner: { readonly isOld: boolean }) => boolean;
  /** Rule 35: a proof does without this owner. */
  readonly purgesWithout: (owner: { readonly isLeftOut: boolean; readonly isAway: boolean }) => boolean;

  /** Rule 24: by what a client tells the records of two owners apart. */
  readonly recordIdentity: (record: RecordView) => Uint8Array;
  /** Rule 25: the version that is reserved for one write, of one that was issued for it. */
  readonly versionReserved: (issued: Version) => Version;
  /** Rule 25: this answer of one owner counts for a client that hears two. */
  readonly countsForClient: (answer: WriteAnswer) => boolean;

  /** Rule 26: the version of the entry that an update makes. */
  readonly updateVersion: (stamps: { readonly version: Version; readonly ballot: Version }) => Version;
  /** Rule 27: the time by which the expiry of the base is judged. */
  readonly expiryTime: (times: { readonly ballot: Timestamp; readonly replied: Timestamp }) => Timestamp;
  /** Rule 27: the last state of a ballot is written. */
  readonly writesState: (facts: { readonly isChanged: boolean }) => boolean;
  /** Rules 29 and 58: a read may answer a batch. */
  readonly readsFirst: (facts: { readonly hasTried: boolean; readonly hasFence: boolean }) => boolean;
  /** Rule 31: the functions run on a base that is none of the batch's tries. */
  readonly runsAgain: (facts: { readonly isInDoubt: boolean }) => boolean;
  /** Rule 31: an update that failed at one owner may be forwarded to the next. */
  readonly forwardsAgain: (facts: { readonly isTraceless: boolean }) => boolean;
}

/** Owners of one partition from which a suspect one has merged everything. */
export interface RebuildTally {
  /** N. */
  readonly replicationFactor: number;
  /** W = a majority of N. */
  readonly writeQuorum: number;
  /** Owners beside the suspect one. */
  readonly others: number;
  /** The suspect one has lost nothing, and only missed a transfer (rule 20). */
  readonly isIntact: boolean;
  /** Merged from, in whatever state. */
  readonly merged: number;
  /** Of these, those that were not suspect themselves. */
  readonly mergedUnsuspected: number;
}

/** The protocol's own. */
export const soundDecisions: Decisions = {
  writeVerdict({ round, required, clean, told, outstanding, isOverdue }) {
    if (round > 1) {
      if (told >= required) return 'acknowledged';
    } else {
      if (clean >= required) return 'acknowledged';
      // Only W replies that tell a version have seen every earlier acknowledgement; refusals have not.
      if (told >= required && (clean + outstanding < required || isOverdue)) return 'next-round';
    }
    return outstanding === 0 ? 'no-quorum' : 'wait';
  },
  countedRound: (answered) => answered,
  endsWrite: () => true,
  usesOwnTimestamp: ({ fenced, admitted }) => !fenced && admitted,

  readReplies: (required) => required,
  pageReplies: (required) => required,
  isShownToo: (isSame) => isSame,
  answersAtOnce: ({ holders, writeQuorum }) => holders >= writeQuorum,

  reservesAbove: (seen) => seen,
  keepsReserved: () => true,
  upperBound: (bound) => bound,
  lowerBound: (bound) => bound,
  leftNoTrace: heldNothing,
  isOwnRecord: (isOwn) => isOwn,

  isRebuilt: ({ replicationFactor, writeQuorum, others, isIntact, merged, mergedUnsuspected }) =>
    mergedUnsuspected > (isIntact ? 0 : replicationFactor - writeQuorum) || merged >= others,
  countsIncarnation: (replied, newestKnown) => replied >= newestKnown,
  asksExpiredAgain: () => true,

  evidenceFloor: ({ shown }) => shown,
  isReportedToo: (isSame) => isSame,
  merges: () => true,
  purgesWithout: ({ isLeftOut }) => isLeftOut,

  recordIdentity: (record) => headOf(record).bytes,
  versionReserved: (issued) => issued,
  countsForClient: isClean,

  updateVersion: ({ version }) => version,
  expiryTime: ({ ballot, replied }) => (replied > ballot ? replied : ballot),
  writesState: () => true,
  readsFirst: ({ hasTried, hasFence }) => !hasTried && !hasFence,
  runsAgain: ({ isInDoubt }) => !isInDoubt,
  forwardsAgain: ({ isTraceless }) => isTraceless,
};
