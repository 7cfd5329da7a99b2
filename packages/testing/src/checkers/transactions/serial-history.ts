import type { Outcome, Version } from '../basic-types.js';

/** An operation on one key or on several, as its client saw it. Every put has a value that no other put of its key has. */
export interface SerialOperation {
  /** Names the operation in messages. */
  readonly name: string;
  /**
   * - `atomic`: a commit, a conditional write or a strong read. It takes effect once or never.
   * - `plain`: a put or delete without a condition. It may also take effect under the versions of its earlier rounds, which are lower.
   * - `weak`: a read at ONE. It has no place in the order.
   */
  readonly kind: 'atomic' | 'plain' | 'weak';
  readonly beganMs: number;
  readonly endedMs: number;
  readonly outcome: Outcome;
  /** The entries that the operation returned, or that its checks demanded. */
  readonly reads: readonly SerialRead[];
  readonly writes: readonly SerialWrite[];
  /** The keys whose checks a refused commit has named as failed. */
  readonly failedKeys?: readonly string[] | undefined;
  /** The value that a plain write says it has replaced. */
  readonly previous?: string | undefined;
  /** The operation may show an entry for this much longer after its expiry, as a watch does. Default 0. */
  readonly lateMs?: number | undefined;
}

export interface SerialRead {
  readonly key: string;
  /** The entry is undefined for an absent key. */
  readonly entry: { readonly value: string; readonly version: Version } | undefined;
}

export interface SerialWrite {
  readonly key: string;
  /** The value is undefined for a delete. */
  readonly value: string | undefined;
  /** The amount of an increment. Its value is the sum, and undefined unless the client was told it. */
  readonly by?: bigint | undefined;
  /** With 0 the value never expires. */
  readonly ttlMs: number;
  /** The version is undefined unless the client was told it. */
  readonly version?: Version | undefined;
}
