import type { Timestamp, Version } from '@kv/hlc';
import type { RecordView } from '@kv/storage';

import type { KeyBounds } from '../messages/replica.js';
import type { Incarnation } from '../messages/replies.js';
import type { ConsistencyLevel } from '../quorum/consistency-level.js';

/** What every coordinator call takes beside its request. */
export interface CallOptions {
  /** Aborted = the client is gone: the call ends, and the write gets no other timestamp (rule 4). Only where a promise is returned. */
  readonly signal?: AbortSignal | undefined;
  /** Answer within this many milliseconds; the coordinator's `requestTimeoutMs` bounds it. */
  readonly timeoutMs?: number | undefined;
  /** The same object for all calls of one client, whose scans and ranges share its turns. Default: each page is a client's only one. */
  readonly client?: object | undefined;
}

export interface GetRequest {
  /** 1 byte to 1 KiB. */
  readonly key: Uint8Array;
  readonly consistency: ConsistencyLevel;
}

export type GetResult = { readonly serverTime: Timestamp } & (
  | {
      readonly found: true;
      /** A view into storage: copy before keeping it. */
      readonly value: Uint8Array;
      readonly version: Version;
      /** Unix milliseconds; 0 = never. */
      readonly expiresAtMs: number;
    }
  /** `version`: of the tombstone or expired record that hides the key; undefined where no replica asked knows it. */
  | {
      readonly found: false;
      readonly version: Version | undefined;
      /** As in `ReservationResult`; only the query of a reservation tells it. */
      readonly isContended?: true | undefined;
    }
);

export interface ReplicaReadRequest {
  /** 1 byte to 1 KiB, of a partition that this member owns. */
  readonly key: Uint8Array;
}

/** What one owner's copy shows, and what a reader has to know before it believes two of them. */
export interface ReplicaReadResult {
  /** Undefined: the copy has none of the key. A tombstone and an expired record are records. */
  readonly record: RecordView | undefined;
  /** Of the record: two with the same one are the same. */
  readonly identity: Uint8Array | undefined;
  readonly member: number;
  readonly incarnations: readonly Incarnation[];
  readonly serverTime: Timestamp;
}

export interface ReplicaWriteRequest {
  /** 1 byte to 1 KiB, of a partition that this member owns. */
  readonly key: Uint8Array;
  /** Up to 1 MiB. Undefined = a tombstone. */
  readonly value: Uint8Array | undefined;
  /** From the version's time; default 0 = for ever. */
  readonly ttlMs?: number | undefined;
  /** Reserved for this write, and for no other. */
  readonly version: Version;
  readonly wantPrevious: boolean;
  /** As in `DeleteRequest`. */
  readonly operationId?: Uint8Array | undefined;
  /** Give it to the key's other owners, a moment later, and reserve a version for another write. */
  readonly leads: boolean;
  /** The owner that the client gives it to, beside this one; 0 = not known. */
  readonly secondReplica: number;
}

/** What one owner did with a record, and what a writer has to know before it believes two of them. */
export interface ReplicaWriteResult {
  /** False: it met a newer version, or may have lost records of the key's partition. It may be stored nevertheless. */
  readonly stored: boolean;
  /** Of this copy (rule 13). */
  readonly previous: PreviousValue;
  /** The stamp of the value, or of the tombstone or expired record in its place. Undefined: there was nothing, or it is unknown. */
  readonly previousVersion: Version | undefined;
  readonly member: number;
  readonly incarnations: readonly Incarnation[];
  readonly serverTime: Timestamp;
  /** Undefined: none was wanted, or none could be issued at once. */
  readonly reserved: Version | undefined;
}

export interface ReservationRequest {
  /** 1 byte to 1 KiB. */
  readonly key: Uint8Array;
  /** The version is above this timestamp (rule 11); 0 or undefined = no bound. */
  readonly lowerBound?: number | undefined;
  /** The version is not above this timestamp (rule 11); 0 or undefined = no bound. */
  readonly upperBound?: number | undefined;
}

export interface DeleteRequest extends ReservationRequest {
  readonly consistency: ConsistencyLevel;
  /** Ask for the value that this write replaces (rule 13). */
  readonly wantPrevious: boolean;
  /** 16 bytes, the same for every attempt of one operation; undefined or empty = none. */
  readonly operationId?: Uint8Array | undefined;
  /**
   * At `linearizable`: store as this version, which `Coordinator.reserve` issued for this operation (rule 10). With the
   * same fields it may be sent any number of times through any coordinator. Undefined there: it is obtained by this
   * call, which must then not be repeated.
   */
  readonly reserved?: Version | undefined;
}

export interface PutRequest extends DeleteRequest {
  /** Up to 1 MiB. */
  readonly value: Uint8Array;
  /** Milliseconds from the write's timestamp after which the value is gone; 0 or undefined = never. */
  readonly ttlMs?: number | undefined;
}

export interface SetRequest extends Omit<PutRequest, 'value' | 'consistency' | 'reserved'> {
  /** Undefined = a delete. */
  readonly value: Uint8Array | undefined;
}

export interface ReservationResult {
  /** For one operation: two that used it would be taken for one. */
  readonly version: Version;
  readonly serverTime: Timestamp;
  /** The key is being updated, so the version would probably expire: `set` does better (rule 30). */
  readonly isContended?: true | undefined;
}

export interface WriteResult {
  readonly version: Version;
  readonly previous: PreviousValue;
  readonly serverTime: Timestamp;
}

/**
 * The value that a write replaced (rule 13). Information, not an exchange: two concurrent writes may report the same
 * value, or each other. `unknown`: the write met itself, so that what was there before it cannot be told.
 */
export type PreviousValue =
  | { readonly kind: 'not-asked' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'none' }
  | { readonly kind: 'value'; readonly value: Uint8Array };

export interface TouchRequest extends ReservationRequest {
  /** Milliseconds from now after which the value is gone; 0 = never. */
  readonly ttlMs: number;
  /** Is told the size of the value before it is stored again, and may refuse that by throwing. */
  readonly reserveBytes?: ((valueBytes: number) => void) | undefined;
}

export interface TouchResult {
  readonly found: boolean;
  /** The new one. Undefined as long as updates are not offered. */
  readonly version: Version | undefined;
  readonly serverTime: Timestamp;
}

export interface ScanRequest {
  /** Only keys that begin with it; undefined or empty = all. */
  readonly prefix?: Uint8Array | undefined;
  /** Continue behind this key; undefined or empty = from the start. */
  readonly after?: Uint8Array | undefined;
  /** Entries in all; 0 or undefined = no limit. */
  readonly limit?: number | undefined;
  readonly consistency: ConsistencyLevel;
}

export interface RangeRequest extends KeyBounds {
  /** Entries at most; 0 = as many as fit into one answer. */
  readonly limit: number;
  /** Values are not needed, and may be empty in the result. Default false. */
  readonly omitValues?: boolean | undefined;
  readonly consistency: ConsistencyLevel;
}

export interface RangeResult {
  readonly entries: readonly ScanEntry[];
  /** What is left of the range; undefined = nothing. */
  readonly rest: KeyBounds | undefined;
}

export interface ScanEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly version: Version;
  /** Unix milliseconds; 0 = never. */
  readonly expiresAtMs: number;
}

export interface ScanPage {
  readonly entries: readonly ScanEntry[];
  /** Where a later scan continues. Undefined on the last page of a complete scan, and only there. */
  readonly next: Uint8Array | undefined;
}
