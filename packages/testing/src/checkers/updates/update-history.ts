/** The part of a history that is about updates: conditional writes, increments, touches and locks. */
import type { Level, Outcome, Version } from '../history.js';

export interface UpdateOperation {
  /** Unique among the operations, updates and locks of the history. */
  readonly id: number;
  readonly client: number;
  readonly key: string;
  /** `linearizable`, unless the update's era has lost the key. */
  readonly level: Level;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly request: UpdateRequest;
  /** A refused condition is an answer, and so is `ok`. */
  readonly outcome: Outcome;
  /** With `ok`. */
  readonly answer: UpdateAnswer | undefined;
  /** Seen from above, over all attempts and ballots. The checkers verify each try that took effect, and believe none. */
  readonly tries: readonly Try[];
}

/** A `ttlMs` of 0 means for ever. */
export type UpdateRequest =
  | {
      readonly kind: 'put';
      readonly value: string;
      readonly expected: Version | 'absent';
      readonly ttlMs: number | 'kept';
    }
  | { readonly kind: 'delete'; readonly expected: Version }
  | { readonly kind: 'increment'; readonly by: bigint; readonly ttlMs: number }
  | { readonly kind: 'touch'; readonly ttlMs: number };

export type UpdateAnswer =
  /** `sum` is that of an increment. */
  | { readonly kind: 'applied'; readonly version: Version; readonly sum?: bigint }
  /** `current` was in the way; undefined = the key had no entry. */
  | { readonly kind: 'refused'; readonly current: { value: string; version: Version } | undefined }
  /** An increment met a value that is no integer. */
  | { readonly kind: 'no-counter' };

/** A coordinator applied the update to one state of the key, and began to store the outcome. */
export interface Try {
  /** Undefined: no record of the key was left. */
  readonly before: KeyState | undefined;
  readonly after: KeyState;
}

export interface KeyState {
  readonly version: Version;
  /** Undefined: deleted, or expired. */
  readonly value: string | undefined;
  /** 0 = never. */
  readonly expiresAtMs: number;
}

/** A client asked for a lock. Its key is not judged as a register: the history lacks the writes that extend and release it. */
export interface LockOperation {
  readonly id: number;
  readonly client: number;
  readonly key: string;
  readonly beganMs: number;
  /** When the lock was granted, or the client gave up. */
  readonly endedMs: number;
  /** Undefined: it was not granted. */
  readonly token: number | undefined;
  /** The last moment at which the holder relied on its lease. Left out where clocks jump or clients are paused. */
  readonly heldUntilMs?: number | undefined;
}
