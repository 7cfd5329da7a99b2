import { KvError } from '@kv/errors';
import { type HybridLogicalClock, isTimestamp, memberOf, type Timestamp } from '@kv/hlc';
import type { PingResponse, ReplyHeader, RequestHeader } from '@kv/proto/internal';
import { type Incarnation, type ReplyFacts, ReplicaUnreachable } from '@kv/replication';
import { formatLevels } from '@kv/storage';

import type { Clock } from '../ports.js';
import { type Release, rulesKnown } from './release.js';

export interface HeaderOptions {
  readonly clusterId: Buffer;
  epoch(): number;
  /** Returns the node number in this process's versions. It grows when the member loses data. */
  readonly self: () => number;
  /** Returns the incarnations of the members that ever lost data. Every reply names them. */
  incarnations(): readonly Incarnation[];
  /** Returns the floor of the newest purge round that this member has entered durably. */
  purgeFloor(): Timestamp;
  /** Returns the error, if any, for a member of an older release. By default such members are accepted. */
  readonly olderMemberRefusal?: ((member: number, release: Release) => KvError | undefined) | undefined;
  /** Returns the level of the data directory. Requests tell it, so that no owner refuses an intent only because no probe has told it yet (rule 36). */
  readonly formatLevel?: (() => number) | undefined;
}

export interface HeaderPorts {
  readonly hlc: HybridLogicalClock;
  readonly clock: Clock;
}

/**
 * @param facts `deadlineMs` is 0 for no deadline. `at` is the operations' time, which the peer merges (rule 16), and
 *   defaults to the time of this node's clock.
 */
export function requestHeader(
  options: Pick<HeaderOptions, 'clusterId' | 'epoch' | 'self' | 'formatLevel'>,
  { hlc, clock }: HeaderPorts,
  { deadlineMs, at }: { readonly deadlineMs: number; readonly at?: number },
): RequestHeader {
  const flags = fromFormatLevel(options.formatLevel?.() ?? 0);
  return {
    clusterId: options.clusterId,
    epoch: options.epoch(),
    from: options.self(),
    hlcTime: at ?? hlc.current(),
    wallTimeMs: Math.floor(clock.nowMs()),
    deadlineMs: Math.min(Math.ceil(deadlineMs), 0xffff_ffff),
    rules: rulesKnown,
    areTransactionsAllowed: flags.areTransactionsAllowed,
    areLargeValuesAllowed: flags.areLargeValuesAllowed,
  };
}

/** Released members tell and read the format level as these flags. */
type LevelFlags = Pick<
  PingResponse,
  'areUpdatesAllowed' | 'areTransactionsAllowed' | 'areLargeValuesAllowed'
>;

export function fromFormatLevel(level: number): LevelFlags {
  return {
    areUpdatesAllowed: level >= formatLevels.updates,
    areTransactionsAllowed: level >= formatLevels.transactions,
    areLargeValuesAllowed: level >= formatLevels.largeValues || undefined,
  };
}

export function toFormatLevel(flags: LevelFlags | undefined): number {
  if (flags?.areLargeValuesAllowed === true) return formatLevels.largeValues;
  if (flags?.areTransactionsAllowed === true) return formatLevels.transactions;
  return flags?.areUpdatesAllowed === true ? formatLevels.updates : formatLevels.plain;
}

export interface CheckedHeader extends Pick<RequestHeader, 'epoch' | 'from' | 'deadlineMs'> {
  /** The operations' time (rule 16). */
  readonly at: Timestamp;
}

/**
 * Refuses a message from another cluster before it is processed, because it would store keys where nobody looks for them.
 *
 * @throws KvError `wrong-epoch`, or `unimplemented` for a member that is too old (rule 36); not applied
 */
export function checkedHeader(
  header: RequestHeader | undefined,
  { clusterId, olderMemberRefusal }: Pick<HeaderOptions, 'clusterId' | 'olderMemberRefusal'>,
): CheckedHeader {
  if (header === undefined || !isTimestamp(header.hlcTime)) {
    throw new KvError('invalid-argument', 'the message has no valid header', { outcome: 'not-applied' });
  }
  if (!clusterId.equals(header.clusterId)) {
    throw new KvError(
      'wrong-epoch',
      `this node belongs to cluster ${clusterId.toString('hex')}, the message to ${header.clusterId.toString('hex')}: they were created apart, or with another list of peers, replication factor or partition count`,
      { outcome: 'not-applied' },
    );
  }
  const { epoch, from, deadlineMs, hlcTime: at } = header;
  const refusal = header.rules === rulesKnown ? undefined : olderMemberRefusal?.(memberOf(from), header);
  if (refusal !== undefined) throw refusal;
  return { epoch, from, deadlineMs, at };
}

export function replyHeader(
  options: HeaderOptions,
  { hlc, clock }: HeaderPorts,
  purgeFloor: Timestamp,
): ReplyHeader {
  return {
    epoch: options.epoch(),
    from: options.self(),
    hlcTime: hlc.current(),
    wallTimeMs: Math.floor(clock.nowMs()),
    incarnations: [...options.incarnations()],
    purgeFloor,
    rules: rulesKnown,
  };
}

/**
 * Checks the header of a reply, and returns its facts.
 *
 * @throws ReplicaUnreachable with `sent` if the reply comes from another member than the one asked, or from one that is too
 *   old (rule 36). Such a reply counts neither as an answer nor as a refusal.
 */
export function openReplyHeader(
  header: ReplyHeader | undefined,
  member: number,
  { olderMemberRefusal }: Pick<HeaderOptions, 'olderMemberRefusal'> = {},
): ReplyFacts {
  if (header === undefined || !isTimestamp(header.hlcTime) || memberOf(header.from) !== member) {
    const who = header === undefined ? 'nobody known' : `member ${memberOf(header.from)}`;
    throw new ReplicaUnreachable(`${who} replied in the place of member ${member}`, { sent: true });
  }
  const refusal = header.rules === rulesKnown ? undefined : olderMemberRefusal?.(member, header);
  if (refusal !== undefined) throw new ReplicaUnreachable(refusal.message, { sent: true });
  const { epoch, hlcTime, incarnations } = header;
  return { epoch, hlcTime, incarnations, purgeFloor: checkedTimestamp(header.purgeFloor) };
}

/** @throws ReplicaUnreachable with `sent` if the number is no timestamp, which makes the reply unusable */
export function checkedTimestamp(number: number): Timestamp {
  if (!isTimestamp(number))
    throw new ReplicaUnreachable('the reply holds no valid timestamp', { sent: true });
  return number;
}
