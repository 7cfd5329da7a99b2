/**
 * A stream of notices is a series of calls from the node that serves watches to one owner (rule 41). The owner keeps each notice until a
 * later call says that it was received. So every answer is behind all that the owner had stored, in whatever order answers arrive, and the
 * calls need no transport of their own.
 */
import type { KeyName, KeySelector } from '@kv/watch';

import { noticeOverheadBytes } from '../limits.js';

export interface NoticesRequest {
  /** As the owner named it; 0 opens a stream. */
  readonly stream: number;
  /** The largest `through` that has arrived. */
  readonly received: number;
  /** Rises among the calls that change subscriptions, so that a call which arrives twice changes them once. */
  readonly sequence: number;
  readonly subscribe: readonly KeySelector[];
  readonly unsubscribe: readonly KeySelector[];
  /** If there is no notice, the answer waits up to so long for one. 0 makes the call a ping. */
  readonly waitMs: number;
  /** The stream is not needed any more. */
  readonly closes: boolean;
}

export interface Notices {
  readonly stream: number;
  /** The keys that have changed since `received`. */
  readonly keys: readonly KeyName[];
  /** The number of the stream's latest notice. */
  readonly through: number;
}

export interface NoticesReply extends Notices {
  readonly epoch: number;
}

/** What a key takes in a set of notices. */
export function noticeBytes(key: KeyName): number {
  return key.length + noticeOverheadBytes;
}
