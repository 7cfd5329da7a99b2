import type { RecordHead, RecordView } from '@kv/storage';

import { compareHeld } from '../messages/newest-record.js';
import { heldBy, isShown, type ReadAnswer } from '../messages/replies.js';

/** One owner in the current round. */
export interface ReadOwner {
  readonly member: number;
  answer: ReadAnswer | undefined;
  /** The newest record sent there to repair it. */
  sent: RecordView | undefined;
  /** The newest written-back record for which the owner has confirmed that it holds it, or a newer one. */
  acknowledged: RecordView | undefined;
  /** The owner's incarnation at that acknowledgement. */
  acknowledgedIn: number;
  /** Whether the latest write-back to the owner is still unanswered. */
  pending: boolean;
}

/** The fields are written out because this is a hot path: every round of a read makes one object for each owner. */
export function silentOwner(member: number): ReadOwner {
  return {
    member,
    answer: undefined,
    sent: undefined,
    acknowledged: undefined,
    acknowledgedIn: 1,
    pending: false,
  };
}

export function isSilent({ answer }: ReadOwner): boolean {
  return answer === undefined;
}

export function replied({ answer }: ReadOwner): boolean {
  return isShown(answer);
}

/** Returns whether the owner is known to hold this version or a newer one durably. */
export function holds({ answer, acknowledged }: ReadOwner, newest: RecordHead): boolean {
  if (acknowledged !== undefined && compareHeld(acknowledged, newest) >= 0) return true;
  const held = heldBy(answer);
  return held !== undefined && compareHeld(held, newest) >= 0;
}
