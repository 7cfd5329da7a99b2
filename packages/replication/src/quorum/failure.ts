import type { ErrorCode, Outcome } from '@kv/errors';

import { isTooOld } from '../messages/replies.js';

/**
 * Why there is no timestamp:
 *
 * - `drift`: the version that it must exceed is further ahead of the wall clock than the drift bound (rule *Excess drift*),
 *   or the wall clock was set back so far that peers would refuse the timestamp
 * - `fenced`: the wall clock jumped, or disagrees with a majority of peers (rule *Clocks*)
 * - `unvouched`: too few peers have confirmed this member's time (rule *Clock lead*)
 * - `upper-bound`: the next timestamp would be above the upper bound (rule *Bounds*)
 * - `not-ready`: after a restart the clock has not reached what may have been issued before it (rule *Clocks*)
 * - `unconfirmed`: the peers have not yet said that this data directory is the newest of its member (rule *Incarnations*)
 * - `storage`: the durable ceiling could not be raised; with `disk-full` the cause was a full disk
 */
export type TimestampRefusal =
  'drift' | 'fenced' | 'unvouched' | 'upper-bound' | 'not-ready' | 'unconfirmed' | 'storage' | 'disk-full';

/** Why a quorum was given up. */
export interface Failure {
  /**
   * The cause of the failure. Three kinds need explaining:
   *
   * - `rounds`: A read began again too often (rules *Write-back* and *Expiry*).
   * - `reservation-expired`: Replicas refused a ticket as too old or too far ahead. A new timestamp would turn one write
   *   into two (rule *Tickets*).
   * - A `TimestampRefusal`: A write got no timestamp for its second round.
   */
  readonly why:
    'no-quorum' | 'deadline' | 'client-gone' | 'rounds' | 'reservation-expired' | TimestampRefusal;
  readonly code: ErrorCode;
  /** The number of replicas that had to answer. If enough answered a read, it is the number that had to hold the record. */
  readonly required: number;
  readonly received: number;
  /** Only a write has an outcome (rule *Outcomes*). `not-applied` guarantees that no replica holds, or will hold, any version of it. */
  readonly outcome?: Outcome | undefined;
}

/** How one replica answered, as far as a failure's code depends on it. */
type Answer = { readonly kind: 'refused'; readonly code: ErrorCode } | { readonly kind: string };

interface Evidence extends Pick<Failure, 'why' | 'required' | 'received'> {
  readonly owners: number;
  /** The answers of the current round so far. */
  readonly answers: readonly Answer[];
}

export function judgeFailure(evidence: Evidence): Failure {
  const { why, required, received } = evidence;
  return { why, code: codeOf(evidence), required, received };
}

function codeOf(evidence: Evidence): ErrorCode {
  const { why, answers } = evidence;
  switch (why) {
    case 'no-quorum':
      return decisiveRefusal(evidence) ?? 'unavailable';
    case 'deadline':
      return decisiveRefusal(evidence) ?? 'timeout';
    case 'client-gone':
      return 'timeout';
    case 'rounds':
      return 'unavailable';
    case 'reservation-expired':
      return answers.some(isTooOld) ? 'timeout' : 'clock-drift';
    default:
      return codeOfRefusal(why);
  }
}

export function codeOfRefusal(reason: TimestampRefusal): ErrorCode {
  switch (reason) {
    case 'drift':
    case 'fenced':
      return 'clock-drift';
    case 'upper-bound':
      return 'timeout';
    case 'unvouched':
    case 'not-ready':
    case 'unconfirmed':
    case 'storage':
      return 'unavailable';
    case 'disk-full':
      return 'disk-full';
  }
}

/**
 * Returns the code of the refusals if they, and not silence, prevented the quorum. That is so if enough replicas were reached and
 * none is still awaited, or if so many refused that the rest are no quorum.
 */
function decisiveRefusal({ owners, required, answers }: Evidence): ErrorCode | undefined {
  const refusals = answers.flatMap((answer) => ('code' in answer ? answer.code : []));
  const heard = answers.filter((answer) => answer.kind !== 'unreachable').length;
  const settled = answers.length === owners && heard >= required;
  if (refusals[0] === undefined || !(settled || owners - refusals.length < required)) return undefined;
  // A code about one replica's state would mislead about the whole store, where it only means that too few replicas could serve.
  return ofOneReplica.has(refusals[0]) ? 'unavailable' : refusals[0];
}

const ofOneReplica: ReadonlySet<ErrorCode> = new Set(['unavailable', 'timeout', 'closed', 'internal']);
