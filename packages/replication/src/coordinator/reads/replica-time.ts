/**
 * A record counts as expired once a replica's time has passed its expiry (rule *Expiry*).
 * But a replica whose clock ran fast while no majority could contradict it tells a time that is far ahead,
 * even after its clock is corrected. That time alone would free a lock, or reset a counter.
 */
import { physicalMs } from '@kv/hlc';
import type { RecordHead } from '@kv/storage';

import {
  heldBy,
  type ReadAnswer,
  type Refusal,
  type ReplyFacts,
  type ScanReply,
} from '../../messages/replies.js';
import { latestTime } from '../../replica/times.js';
import type { Context } from '../context.js';

/** Returns the answer without a time beyond the drift bound, or a refusal if its record has expired only by such a time. */
export function answerWithinDrift(context: Context, answer: ReadAnswer): ReadAnswer {
  if (answer.kind === 'unreachable' || isTrusted(context, answer)) return answer;
  const held = heldBy(answer);
  return withOwnTime(context, answer, held === undefined ? [] : [held]);
}

/** Works like `answerWithinDrift`, for a page of a scan or a range. */
export function pageWithinDrift(context: Context, page: ScanReply): ScanReply {
  if (page.kind !== 'page' || isTrusted(context, page)) return page;
  const { records } = page;
  return withOwnTime(context, { ...page, records }, records);
}

function isTrusted({ hlc }: Context, { hlcTime }: ReplyFacts): boolean {
  try {
    return hlc.admits(hlcTime);
  } catch {
    // This member's own clock is outside the range of timestamps.
    return false;
  }
}

/** A replica that took part in calling a record expired holds that record. So its time matters only for the records that it shows. */
function withOwnTime<Reply extends ReplyFacts>(
  context: Context,
  reply: Reply,
  shown: readonly RecordHead[],
): Reply | (Refusal & ReplyFacts) {
  const hlcTime = latestTime(context);
  // This compares the expiry itself, because a remainder counts as expired at any time.
  const isDisputed = ({ expiresAtMs }: RecordHead): boolean =>
    expiresAtMs > physicalMs(hlcTime) && expiresAtMs <= physicalMs(reply.hlcTime);
  if (!shown.some(isDisputed)) return { ...reply, hlcTime };
  const { purgeFloor, epoch, incarnations } = reply;
  return { kind: 'refused', code: 'clock-drift', hlcTime, purgeFloor, epoch, incarnations };
}
