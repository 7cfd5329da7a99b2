/** What a ballot builds on, judged from the owners that promised it (rule *Accept*). */
import { physicalMs, type Timestamp, type Version, zeroTimestamp } from '@kv/hlc';
import type { RecordHead, RecordView } from '@kv/storage';

import { compareHeld, newestRecord } from '../../messages/newest-record.js';
import { heldBy, type ReadReply } from '../../messages/replies.js';
import type { Decisions } from '../../quorum/decisions.js';
import { type KeyState, stateOf, tombstoneOf } from '../../quorum/update.js';

export interface BaseEvidence {
  /** The replies of the quorum that promised the ballot. */
  readonly promises: readonly ReadReply[];
  readonly ballot: Version;
  /** The lowest timestamp of the batch. */
  readonly first: Timestamp;
  /** The coordinator's own copy. It stands in for a record of which the owners showed the head. */
  readonly own: () => RecordView | undefined;
}

/**
 * Returns the state that the ballot builds on. It returns `again` if this ballot must not be used, and `unseen` if only
 * the head of the newest record is known.
 */
export function chooseBase(evidence: BaseEvidence, decisions: Decisions): KeyState | 'again' | 'unseen' {
  const { promises, ballot, first, own } = evidence;
  const floor = highest(promises, ({ purgeFloor }) => purgeFloor);
  const newest = newestRecord(promises.map(heldBy));
  if (first <= (newest?.stamp.timestamp ?? floor)) return 'again';
  // A delete may have been purged, and may have hidden a try of this very batch.
  if (newest === undefined) return tombstoneOf({ timestamp: floor, node: 0 });

  const holders = promises.filter((reply) => isSame(heldBy(reply), newest));
  const shownFloor = highest(holders, ({ purgeFloor }) => purgeFloor);
  // The record may have been deleted and purged since it was shown. Its renewal would get past the rule *Evidence*.
  if (floor > Math.max(shownFloor, newest.stamp.timestamp)) return 'again';

  const record = holders.find((reply) => reply.kind === 'found')?.record ?? own();
  if (record === undefined || !isSame(record, newest)) return 'unseen';
  const replied = highest(promises, ({ hlcTime }) => hlcTime);
  return stateOf(record, physicalMs(decisions.expiryTime({ ballot: ballot.timestamp, replied })));
}

function isSame(record: RecordHead | undefined, newest: RecordHead): boolean {
  return record !== undefined && compareHeld(record, newest) === 0;
}

function highest(replies: readonly ReadReply[], timeOf: (reply: ReadReply) => Timestamp): Timestamp {
  let time = zeroTimestamp;
  for (const reply of replies) if (timeOf(reply) > time) time = timeOf(reply);
  return time;
}
