/**
 * The updates that need no promises (rule *Next stamp*).
 * A ballot asks for promises to learn what lies below its stamp. Members issue stamps only in odd incarnations,
 * so nothing can lie between an issued stamp and its *next stamp*, which has the following incarnation.
 */
import { incarnationOf, type Version } from '@kv/hlc';
import type { RecordView } from '@kv/storage';

import { hasIntentOf, type KeyState, nothingKnown, stateOfIntent, type UpdateRequest } from './update.js';

/**
 * Returns the stamp under which the batch may write at once, and the state that it builds on. Returns undefined if it needs a ballot.
 *
 * @param own this member's copy of the key
 */
export function withoutPromises(
  batch: readonly { readonly request: UpdateRequest }[],
  own: RecordView | undefined,
): { readonly stamp: Version; readonly base: KeyState } | undefined {
  // Any other update would be answered from a copy that no quorum has confirmed.
  if (batch.length !== 1) return undefined;
  const { update } = batch[0]!.request;
  if (update.kind === 'decide' && own === undefined)
    return { stamp: nextStamp(update.id), base: nothingKnown };
  if (update.kind !== 'settle' || !update.isCommitted) return undefined;
  if (own?.hasIntent !== true || incarnationOf(own.stamp.node) % 2 === 0) return undefined;
  // Nothing has expired at the time 0, so all members that settle this intent write the same bytes.
  const base = stateOfIntent(own, 0);
  return hasIntentOf(update.id, base) ? { stamp: nextStamp(own.stamp), base } : undefined;
}

/** Returns whether a queue's settles get a batch to themselves. One write and then a read for the waiting readers cost less than a ballot. */
export function settlesAlone(settles: readonly { readonly request: UpdateRequest }[]): boolean {
  const { update } = settles[0]!.request;
  return settles.length === 1 && update.kind === 'settle' && update.isCommitted;
}

export function nextStamp({ timestamp, node }: Version): Version {
  return { timestamp, node: node + 1 };
}
