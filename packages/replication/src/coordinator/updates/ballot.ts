/** The messages of one ballot (rules 26 and 27). They travel in the batches of reads and writes, with those of other keys. */
import { compareVersions, type Timestamp, type Version, zeroTimestamp } from '@kv/hlc';
import { encodeIntent, type RecordFields } from '@kv/storage';

import { ballotLeaseMs } from '../../limits.js';
import type { ReadRequest } from '../../messages/channel.js';
import {
  heldBy,
  isShown,
  promiseOf,
  type ReadAnswer,
  tellsVersion,
  type WriteAnswer,
} from '../../messages/replies.js';
import { type Context, ownersOf, partitionOfKey, readTime, requiredFor } from '../context.js';
import { type Question, Round } from './round.js';
import type { KeyState } from './update.js';

export interface Ballot {
  readonly key: Uint8Array;
  readonly stamp: Version;
  /** The deadline on the monotonic clock. */
  readonly deadlineAtMs: number;
}

type Asking = Pick<Question<unknown>, 'first'>;

/**
 * Returns this member and just enough other owners for a quorum, because messages and syncs are most of a ballot's cost. All keys of
 * a turn choose the same owners. Returns undefined if all owners are to be asked.
 */
export function leastOwners(context: Context, key: Uint8Array): readonly number[] | undefined {
  const { placement, ownerOrder } = context;
  const { owners, joint } = ownersOf(context, partitionOfKey(context, key));
  const required = requiredFor(context, 'quorum');
  if (joint !== undefined || owners.length <= required || !owners.includes(placement.self)) return undefined;
  const members = owners.toSorted((a, b) => a - b);
  return ownerOrder.of({ members, hasSelf: true, joint }, placement.self, 1).slice(0, required);
}

/** Asks the owners to promise the ballot. Unless `wantValues` is set, they show only the heads of their records. */
export function askForPromises(
  context: Context,
  ballot: Ballot,
  { first, wantValues }: Asking & { readonly wantValues: boolean },
): Round<ReadAnswer> {
  const request = promiseRequest(context, ballot, wantValues);
  return new Round<ReadAnswer>(context, ballot.key, {
    first,
    send: (channel, receiver) => channel.read(request, receiver),
    agrees: (answer) => isPromised(ballot, answer),
    objects: (answer) => isShown(answer) && !isPromised(ballot, answer),
    patienceMs: context.options.softTimeoutMs,
  });
}

/**
 * Asks the owners to store the state under the ballot. Owners that the quorum did not need get the record a moment later, as with a
 * plain write.
 */
export function askToAccept(
  context: Context,
  ballot: Ballot,
  { first, state }: Asking & { readonly state: KeyState },
): Round<WriteAnswer> {
  const { key, stamp, deadlineAtMs } = ballot;
  const records = context.records.encodeAll([recordOf(state, { key, stamp })]);
  const request = {
    records,
    count: 1,
    wantPrevious: false,
    expected: undefined,
    deadlineAtMs,
    isAlone: false,
  };
  const round = new Round<WriteAnswer>(context, key, {
    first,
    send: (channel, receiver) => channel.write(request, receiver),
    agrees: tellsVersion,
    objects: ({ kind }) => kind === 'promised' || kind === 'below-floor',
    // An owner that is only slow still holds the lease, and its answer saves the batch from a race with another coordinator.
    patienceMs: ballotLeaseMs,
  });
  void round.isAgreed.then(() => context.deferred.soon.add(records, 1, round.spared));
  return round;
}

/** Ends the leases of a ballot that was given up, by sending a ballot too low for any owner to promise. The answers are ignored. */
export function withdraw(context: Context, ballot: Ballot): void {
  const stamp = { timestamp: zeroTimestamp, node: ballot.stamp.node };
  const request = promiseRequest(context, { ...ballot, stamp }, false);
  for (const member of context.placement.owners(partitionOfKey(context, ballot.key)))
    context.replica(member)?.read(request, { onAnswers: () => undefined });
}

export function isPromised({ stamp }: Ballot, answer: ReadAnswer): boolean {
  const promise = promiseOf(answer);
  return promise !== undefined && compareVersions(promise, stamp) === 0;
}

/** Returns the highest timestamp in this answer, which the next ballot must exceed. */
export function highestTold(answer: ReadAnswer | WriteAnswer): Timestamp {
  if (answer.kind === 'unreachable') return zeroTimestamp;
  const told = isShown(answer)
    ? [heldBy(answer)?.stamp, answer.promise]
    : [answer.kind === 'newer' || answer.kind === 'promised' ? answer.version : undefined];
  return Math.max(answer.purgeFloor, ...told.map((stamp) => stamp?.timestamp ?? 0)) as Timestamp;
}

function recordOf(state: KeyState, { key, stamp }: Pick<Ballot, 'key' | 'stamp'>): RecordFields {
  const { value, version, expiresAtMs, operationId, intent } = state;
  if (intent === undefined)
    return {
      key,
      value: value ?? noBytes,
      version,
      stamp,
      tombstone: value === undefined,
      expiresAtMs,
      operationId,
    };
  const { id, after } = intent;
  const both = encodeIntent({ id, before: state, after });
  return { key, value: both, version: after.version, stamp, operationId, hasIntent: true };
}

function promiseRequest(context: Context, ballot: Ballot, wantValues: boolean): ReadRequest {
  const { key, stamp, deadlineAtMs } = ballot;
  return { keys: [key], ballots: [stamp], at: readTime(context), wantValues, deadlineAtMs, isAlone: false };
}

const noBytes = new Uint8Array(0);
