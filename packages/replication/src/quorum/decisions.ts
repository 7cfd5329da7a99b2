/**
 * The decisions of a coordinator, as one small pure function for each protocol rule. Only the simulator replaces them, to plant bugs
 * that its checkers must find. They run on hot paths, so they keep no state and allocate next to nothing.
 */
import type { Timestamp, Version } from '@kv/hlc';
import { headOf, type RecordView } from '@kv/storage';

import type { FenceResult } from '../coordinator/updates/fences.js';
import { settlesAlone, withoutPromises } from '../coordinator/updates/next-stamp.js';
import { receiptsOf } from '../coordinator/updates/receipt.js';
import {
  applyUpdate,
  type UpdateRequest,
  type UpdateResult,
  waitsForIntent,
} from '../coordinator/updates/update.js';
import { heldNothing, isClean, isShown, type ReadAnswer, type WriteAnswer } from '../messages/replies.js';

/** The counts of the answers in one round of a write. */
export interface WriteTally {
  /** The first round is 1. */
  readonly round: number;
  /** The number of acknowledgements that the level needs, called W in the protocol. */
  readonly required: number;
  /** Replicas that answered `stored` or `already` in this round. */
  readonly clean: number;
  /** Replicas that answered `stored`, `already` or `newer` in this round. */
  readonly told: number;
  /** Owners that have not answered in this round. */
  readonly outstanding: number;
  /** Whether the outstanding owners are presumed to hang. */
  readonly isOverdue: boolean;
}

/** `next-round` asks for another round, with a timestamp above the largest version reported. */
export type WriteVerdict = 'acknowledged' | 'next-round' | 'no-quorum' | 'wait';

export interface Decisions {
  /** Throws unless the invariant holds, which fails the operation as `internal`. A planted bug turns it off, to reach the checkers. */
  readonly assert: (holds: boolean, invariant: string) => void;

  /** Rules 1 and 2: what a round of a write amounts to, unless it has a ticket. */
  readonly writeVerdict: (tally: WriteTally) => WriteVerdict;
  /** Rule 3: for which round an answer to round `answered` counts. */
  readonly countedRound: (answered: number, current: number) => number;
  /** Rule 4: whether this event ends a write, so that it gets no further timestamp. */
  readonly endsWrite: (end: 'deadline' | 'client-gone') => boolean;
  /**
   * Rules 5 and 17: whether a coordinator may use the timestamp that it made. `admitted` says that the clock would accept it from a
   * peer.
   */
  readonly usesOwnTimestamp: (facts: { readonly fenced: boolean; readonly admitted: boolean }) => boolean;

  /** Returns how many owners must reply before a read is answered, which is the R of its level. */
  readonly readReplies: (required: number) => number;
  /** Returns how many owners must reply for a page of a scan. */
  readonly pageReplies: (required: number) => number;
  /** Rule 8: whether another owner counts as showing the record that is about to be returned. */
  readonly isShownToo: (isSame: boolean) => boolean;
  /** Rule 8: whether the newest version may be returned without being written back. */
  readonly answersAtOnce: (facts: { readonly holders: number; readonly writeQuorum: number }) => boolean;

  /** Rule 10: a ticket lies above the largest timestamp that a quorum showed. */
  readonly reservesAbove: (seen: Timestamp | undefined) => Timestamp | undefined;
  /** Rule 10: a write is stored with its ticket as the version, however often it comes. */
  readonly keepsReserved: () => boolean;
  /** Rule 73: what has become of a ticket that has expired, given the answer of its fence. */
  readonly fateOfReserved: (fenced: FenceResult) => FenceResult;
  /** Rule 11: the latest timestamp that the attempt may get. */
  readonly upperBound: (bound: Timestamp | undefined) => Timestamp | undefined;
  /** Rule 11: what the attempt's timestamp must be above. */
  readonly lowerBound: (bound: Timestamp | undefined) => Timestamp | undefined;
  /** Rule 12: whether this answer guarantees that the replica does not hold the record. */
  readonly leftNoTrace: (answer: WriteAnswer) => boolean;
  /** Rule 13: a record of this very operation is no previous value. */
  readonly isOwnRecord: (isOwn: boolean) => boolean;

  /** Rule 14: whether a replica that merged from so many of the other owners counts again. */
  readonly isRebuilt: (merged: RebuildTally) => boolean;
  /**
   * Rule 14: the life of the rebuilder, which is its count of restarts, that a write to clear suspect marks belongs to. The
   * default is `now`.
   */
  readonly lifeOfClearing?: (lives: { readonly atFirstWrite: number; readonly now: number }) => number;
  /** Rule 15: whether a reply of this incarnation counts beside the newest that is known of its member. */
  readonly countsIncarnation: (replied: number, newestKnown: number) => boolean;
  /** Rule 16: whether a read is repeated at a replica's time if the record has expired by that time, but not by the reader's. */
  readonly asksExpiredAgain: () => boolean;
  /** Rule 16: whether records may expire by the time of a reply. */
  readonly trustsReplyTime: (time: { readonly isWithinDrift: boolean }) => boolean;

  /** Rule 9: a write-back names the floor of the reply that showed the record, not the highest floor of all replies. */
  readonly evidenceFloor: (floors: { readonly shown: Timestamp; readonly highest: Timestamp }) => Timestamp;
  /** Rule 18: whether another owner counts as reporting the same digest. */
  readonly isReportedToo: (isSame: boolean) => boolean;
  /** Rule 20: whether a new owner of a partition merges it. */
  readonly merges: (owner: { readonly isOld: boolean }) => boolean;
  /** Rule 35: whether a proof does without this owner. */
  readonly purgesWithout: (owner: { readonly isLeftOut: boolean; readonly isAway: boolean }) => boolean;

  /** Rule 24: the bytes by which a client compares the records of two owners. */
  readonly recordIdentity: (record: RecordView) => Uint8Array;
  /** Rule 25: turns a version that was issued for one write into the reserved version that the client gets. */
  readonly versionReserved: (issued: Version) => Version;
  /** Rule 25: whether one owner's answer counts for a client that writes to two owners. */
  readonly countsForClient: (answer: WriteAnswer) => boolean;
  /** Rule 69: whether an owner issues tickets only where two owners are a quorum. */
  readonly reservesOnlyForQuorum: () => boolean;
  /** Rule 69: whether an owner issues a ticket after this answer of its own replica. */
  readonly reservesAfter: (answer: ReadAnswer) => boolean;

  /** Rule 26: the version of the entry that an update makes. */
  readonly updateVersion: (stamps: { readonly version: Version; readonly ballot: Version }) => Version;
  /** Rule 27: the time by which the expiry of the base is judged. */
  readonly expiryTime: (times: { readonly ballot: Timestamp; readonly replied: Timestamp }) => Timestamp;
  /** Rule 27: whether the last state of a ballot is written. */
  readonly writesState: (facts: { readonly isChanged: boolean }) => boolean;
  /** Rules 29 and 58: whether a read may answer a batch. */
  readonly readsFirst: (facts: { readonly hasTried: boolean; readonly hasFence: boolean }) => boolean;
  /** Rules 31 and 61: whether a batch remembers the change that it sends under this stamp as a try. */
  readonly remembersTry: (stamp: Version) => boolean;
  /** Rule 31: whether the functions run on a base that comes from none of the batch's tries. */
  readonly runsAgain: (facts: { readonly isInDoubt: boolean }) => boolean;
  /** Rule 31: whether an update that failed at one owner may be forwarded to the next. */
  readonly forwardsAgain: (facts: { readonly isTraceless: boolean }) => boolean;

  /** Rules 27 and 49 to 53: what an update makes of a key. */
  readonly applyUpdate: typeof applyUpdate;
  /** Rule 54: whether an update waits for the intent of its key. */
  readonly waitsForIntent: typeof waitsForIntent;
  /** Rule 61: whether a batch writes without promises, and under which stamp. */
  readonly withoutPromises: typeof withoutPromises;
  /** Rule 61: whether the other updates of a queue wait for the next batch. */
  readonly settlesAlone: typeof settlesAlone;
  /** Rule 66: the receipts of a ballot's changes. */
  readonly receiptsOf: typeof receiptsOf;
  /** Rules 50 to 53: each step of a transaction is submitted as it is, once. */
  readonly runStep: (
    step: UpdateRequest,
    submit: (step: UpdateRequest) => Promise<UpdateResult>,
  ) => Promise<UpdateResult>;
}

/** Counts the owners from which a suspect replica has merged a whole partition. */
export interface RebuildTally {
  readonly replicationFactor: number;
  /** A majority of the replication factor, called W in the protocol. */
  readonly writeQuorum: number;
  /** The number of owners besides the suspect one. */
  readonly others: number;
  /** Whether the suspect replica has lost nothing, and only missed a transfer (rule 20). */
  readonly isIntact: boolean;
  /** The number of owners that it has merged from, suspect or not. */
  readonly merged: number;
  /** The number of owners that it has merged from and that were not suspect themselves. */
  readonly mergedUnsuspected: number;
}

/** The decisions that the protocol prescribes. */
export const soundDecisions: Decisions = {
  assert(holds, invariant) {
    if (!holds) throw new Error(`broken invariant: ${invariant}`);
  },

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
  fateOfReserved: (fenced) => fenced,
  upperBound: (bound) => bound,
  lowerBound: (bound) => bound,
  leftNoTrace: heldNothing,
  isOwnRecord: (isOwn) => isOwn,

  isRebuilt: ({ replicationFactor, writeQuorum, others, isIntact, merged, mergedUnsuspected }) =>
    mergedUnsuspected > (isIntact ? 0 : replicationFactor - writeQuorum) || merged >= others,
  countsIncarnation: (replied, newestKnown) => replied >= newestKnown,
  asksExpiredAgain: () => true,
  trustsReplyTime: ({ isWithinDrift }) => isWithinDrift,

  evidenceFloor: ({ shown }) => shown,
  isReportedToo: (isSame) => isSame,
  merges: () => true,
  purgesWithout: ({ isLeftOut }) => isLeftOut,

  recordIdentity: (record) => headOf(record).bytes,
  versionReserved: (issued) => issued,
  countsForClient: isClean,
  reservesOnlyForQuorum: () => true,
  reservesAfter: isShown,

  updateVersion: ({ version }) => version,
  expiryTime: ({ ballot, replied }) => (replied > ballot ? replied : ballot),
  writesState: () => true,
  readsFirst: ({ hasTried, hasFence }) => !hasTried && !hasFence,
  remembersTry: () => true,
  runsAgain: ({ isInDoubt }) => !isInDoubt,
  forwardsAgain: ({ isTraceless }) => isTraceless,

  applyUpdate,
  waitsForIntent,
  withoutPromises,
  settlesAlone,
  receiptsOf,
  runStep: (step, submit) => submit(step),
};
