/** What replicas reply, and what that means to whoever asked. */
import type { ErrorCode } from '@kv/errors';
import type { Timestamp, Version } from '@kv/hlc';
import type { RecordHead, RecordView } from '@kv/storage';

/** What every reply tells beside its answer. */
export interface ReplyFacts {
  /** The replica's clock when it replied, not below the `at` of the request (rule 16). */
  readonly hlcTime: Timestamp;
  /** Of the newest purge round that the replica had durably entered before it looked (rule 9); 0 = none. */
  readonly purgeFloor: Timestamp;
  /** Of the cluster's view, durable at the replica before it replied (rule 21). */
  readonly epoch: number;
  /** As the replica knows them, its own included, of members that ever lost data; the others' are 1 (rule 15). */
  readonly incarnations: readonly Incarnation[];
}

export interface Incarnation {
  readonly member: number;
  readonly incarnation: number;
}

/** Refused before anything was appended, so the record is not there because of this request. */
export interface Refusal {
  readonly kind: 'refused';
  readonly code: ErrorCode;
}

/**
 * - `stored`: durable, and nothing newer is here. `previous`: what it replaced, where that was wanted and there was any.
 * - `already`: this very version is here, durable.
 * - `newer`: a newer version is here, durable. `previous`: its record, where that was wanted.
 * - `promised`: taken in, but below the key's promise, which is `version`: it counts for nothing (rule 28).
 * - `below-floor`: not stored, and no acknowledgement: too old a write, or a repair on old evidence (rules 9, 18).
 * - `abstained`: taken in, by a replica that may have lost records: it counts for nothing (rule 14).
 *
 * An append whose durability failed is none of these: whether it is stored is not known, as if there had been no reply.
 */
export type WriteReply = ReplyFacts &
  (
    | { readonly kind: 'stored'; readonly previous?: RecordView | undefined }
    | { readonly kind: 'already' }
    | { readonly kind: 'newer'; readonly version: Version; readonly previous?: RecordView | undefined }
    | { readonly kind: 'promised'; readonly version: Version }
    | { readonly kind: 'below-floor' }
    | { readonly kind: 'abstained' }
    | Refusal
  );

/** `head`: in the place of `found`, where what identifies the record was enough. */
export type ReadReply = ShownKey | (ReplyFacts & Refusal);

export type ShownKey = ReplyFacts & {
  /** Told if it is above the record, or recent, or if a ballot was sent (rules 26, 29 and 30). */
  readonly promise?: Version | undefined;
} & (
    | { readonly kind: 'found'; readonly record: RecordView }
    | { readonly kind: 'head'; readonly head: RecordHead }
    | { readonly kind: 'absent' }
  );

/** The keys of a page, absent ones included, whose promise is above their record (rule 29). */
export interface OpenPromises {
  /** In the order of the page. */
  readonly keys: readonly Uint8Array[];
  /** There were too many: the page says nothing of promises behind the last one. */
  readonly more: boolean;
}

export type ScanReply = ReplyFacts &
  (
    | {
        readonly kind: 'page';
        /** In the order of the request, at most one a key. */
        readonly records: readonly RecordView[];
        /** The same laid end to end, where that is how they came. */
        readonly bytes?: Uint8Array | undefined;
        /** More records follow behind the last one; never true of an empty page. */
        readonly more: boolean;
        /** Of a range: partitions of which the replica may have lost records. */
        readonly suspects?: readonly number[] | undefined;
        /** The replica may have lost records of this partition; told only where `rebuild` was asked. */
        readonly suspect?: boolean | undefined;
        /** Of one partition: how far it is purged there. */
        readonly purgedBelow?: Timestamp | undefined;
        readonly openPromises?: OpenPromises | undefined;
      }
    | Refusal
  );

/** Of one partition; two words for each bucket, as `StorageEngine.digest` gives them. */
export type PartitionDigest =
  | {
      readonly kind: 'digest';
      readonly words: Uint32Array;
      /** The replica may have lost records of the partition (rule 14). */
      readonly suspect: boolean;
      readonly purgedBelow: Timestamp;
      /** They are no part of the words. Default false. */
      readonly hasPromises?: boolean | undefined;
    }
  | Refusal;

export type DigestReply = ReplyFacts &
  (
    | {
        readonly kind: 'digests';
        /** One for each partition asked for, in the same order. */
        readonly digests: readonly PartitionDigest[];
      }
    | Refusal
  );

export type CompareReply = ReplyFacts & ((Differences & { readonly kind: 'differences' }) | Refusal);

/** The leaves whose sums differ, and what the replica holds in them. */
export interface Differences {
  readonly leaves: readonly number[];
  readonly held: readonly { readonly key: Uint8Array; readonly head: RecordHead }[];
}

/** There was no reply. `sent: false`: the request was handed to no transport, and never will be (rule 12). */
export interface Unreachable {
  readonly kind: 'unreachable';
  readonly sent: boolean;
}

export type WriteAnswer = WriteReply | Unreachable;
export type ReadAnswer = ReadReply | { readonly kind: 'unreachable' };

export const notSent: Unreachable = { kind: 'unreachable', sent: false };
export const perhapsSent: Unreachable = { kind: 'unreachable', sent: true };

/** What the replica holds, whether it showed all of it or its head. */
export function heldBy(answer: ReadAnswer | undefined): RecordHead | undefined {
  if (answer?.kind === 'found') return answer.record;
  return answer?.kind === 'head' ? answer.head : undefined;
}

/** The replica has said what it holds of the key, perhaps nothing. */
export function isShown(answer: ReadAnswer | WriteAnswer | undefined): answer is ShownKey {
  return answer?.kind === 'found' || answer?.kind === 'head' || answer?.kind === 'absent';
}

export function promiseOf(answer: ReadAnswer | undefined): Version | undefined {
  return isShown(answer) ? answer.promise : undefined;
}

/** This very version is durable there, and nothing newer is. */
export function isClean(answer: WriteAnswer): boolean {
  return answer.kind === 'stored' || answer.kind === 'already';
}

/** This version or a newer one is durable there, and the replica said which. */
export function tellsVersion(answer: WriteAnswer): boolean {
  return isClean(answer) || answer.kind === 'newer';
}

/** Rule 10: the reserved version is too old, below the replica's floor or promise, or too far ahead of its clock. */
export function refusesReserved(answer: WriteAnswer): boolean {
  if (answer.kind === 'refused') return answer.code === 'clock-drift';
  return answer.kind === 'below-floor' || answer.kind === 'promised';
}

/** Refused before appending, or never handed to a transport. `newer` is no such refusal (rule 12). */
export function heldNothing(answer: WriteAnswer): boolean {
  return answer.kind === 'refused' || (answer.kind === 'unreachable' && !answer.sent);
}

/** What a request of an epoch that is over meets: a refusal, or a member that is gone. */
export function isOfEndedEpoch(answer: ReadAnswer | WriteAnswer): boolean {
  return answer.kind === 'unreachable' || (answer.kind === 'refused' && answer.code === 'wrong-epoch');
}
