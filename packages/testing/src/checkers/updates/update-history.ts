/** The part of a history that is about updates: conditional writes, increments, touches and locks. */
import type { Level, Outcome, Version } from '../basic-types.js';

export interface UpdateOperation {
  /** The id is unique among the operations, updates and locks of the history. */
  readonly id: number;
  readonly client: number;
  readonly key: string;
  /** The level is `linearizable`, unless a loss of the key has weakened it: see `erasOf`. */
  readonly level: Level;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly request: UpdateRequest;
  /** A refused condition is an answer, so its outcome is `ok`. */
  readonly outcome: Outcome;
  /** The answer is present if the outcome is `ok`. */
  readonly answer: UpdateAnswer | undefined;
  /**
   * The tries of all attempts and ballots, as the simulation saw them. The checkers trust none, and verify
   * each that took effect.
   */
  readonly tries: readonly Try[];
}

/** A `ttlMs` of 0 means for ever. */
export type UpdateRequest =
  | {
      readonly kind: 'put';
      readonly value: string;
      /** With `value`, the key must have that value, at any version. */
      readonly expected: Version | 'absent' | 'present' | { readonly value: string };
      readonly ttlMs: number | 'kept';
    }
  | { readonly kind: 'delete'; readonly expected: Version }
  | { readonly kind: 'increment'; readonly by: bigint; readonly ttlMs: number }
  | { readonly kind: 'touch'; readonly ttlMs: number };

export type UpdateAnswer =
  /** Only an increment has a `sum`. */
  | { readonly kind: 'applied'; readonly version: Version; readonly sum?: bigint }
  /** `current` is the entry that failed the condition, or undefined if the key had none. */
  | { readonly kind: 'refused'; readonly current: { value: string; version: Version } | undefined }
  /** An increment met a value that is no integer. */
  | { readonly kind: 'no-counter' };

/** A coordinator applied the update to one state of the key, and began to store the outcome. */
export interface Try {
  /** The state is undefined if no record of the key was left. */
  readonly before: KeyState | undefined;
  readonly after: KeyState;
}

export interface KeyState {
  readonly version: Version;
  /** The value is undefined if the key is deleted or expired. */
  readonly value: string | undefined;
  /** The time is 0 if the key never expires. */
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
  /** The token is undefined if the lock was not granted. */
  readonly token: number | undefined;
  /** The last moment at which the holder relied on its lease. Left out where clocks jump or clients are paused. */
  readonly heldUntilMs?: number | undefined;
}
