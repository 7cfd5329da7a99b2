/**
 * Asks a quorum of one replica set about many keys, with one message for each owner. It only finds the keys on which these owners plainly
 * agree. Everything else, such as a write-back or a hedge, is left to the ordinary read of each key.
 */
import { physicalMs } from '@kv/hlc';
import { isExpired, type RecordHead, type RecordView } from '@kv/storage';

import type { ReadAnswers } from '../../messages/answers.js';
import { heldBy, isShown } from '../../messages/replies.js';
import { countOwners } from '../../quorum/consistency-level.js';
import { incarnationOf, Incarnations } from '../../quorum/incarnations.js';
import { isAbove } from '../../quorum/newest-record.js';
import type { ReplicaSet } from '../batching/replica-set.js';
import { type Context, readTime, requiredFor } from '../context.js';
import { wallClockMs } from '../reads/stale-time.js';
import { travelMs } from '../travel.js';
import { absence, type Sighting } from './sighting.js';

export interface ColumnQuestion {
  readonly replicaSet: ReplicaSet;
  readonly keys: readonly Uint8Array[];
  /** Whether the first owner sends whole records. The local replica always has them. */
  readonly wantValues: boolean;
  readonly deadlineAtMs: number;
}

/** The answers of one owner. The one about the key at `index` lies at `first + index`. */
interface Column {
  readonly member: number;
  readonly answers: ReadAnswers;
  readonly first: number;
}

/** Resolves with undefined if an owner has failed, is late, or is of an outdated incarnation. */
export async function askQuorum(
  context: Context,
  question: ColumnQuestion,
): Promise<QuorumColumns | undefined> {
  const { clock, health, hedges, ownerOrder, placement } = context;
  const { replicaSet, keys, wantValues, deadlineAtMs } = question;
  const asked = quorumAmong(context, ownerOrder.of(replicaSet, placement.self, keys.length), replicaSet);
  if (asked === undefined) return undefined;
  const at = readTime(context);
  const beganAtMs = clock.monotonicMs();
  const columns: Column[] = [];
  const silent = new Set(asked);
  const { promise: isAnswered, resolve: end } = Promise.withResolvers<boolean>();
  // The local replica comes first, and looks while it is being asked. So it looks before any other owner does (rule *Single round*).
  for (const [place, member] of asked.entries()) {
    const channel = context.replica(member);
    if (channel === undefined) return undefined;
    const isAlone = member === placement.self;
    const onAnswers = (_from: number, answers: ReadAnswers, first: number): void => {
      ownerOrder.answered(member, answers, clock.monotonicMs() - beganAtMs);
      columns[place] = { member, answers, first };
      silent.delete(member);
      if (answers.isNone || silent.size === 0) end(!answers.isNone);
    };
    channel.read({ keys, at, wantValues: wantValues && place === 0, deadlineAtMs, isAlone }, { onAnswers });
  }
  const waiting = {
    isOver: false,
    onSoftTimeout: () => {
      for (const member of silent) ownerOrder.wasLate(member);
      end(false);
    },
  };
  hedges.add(waiting, beganAtMs, travelMs(health, asked));
  const isComplete = await isAnswered;
  waiting.isOver = true;
  if (!isComplete || hasOutdated(context, columns)) return undefined;
  return new QuorumColumns(context, columns, physicalMs(at));
}

export class QuorumColumns {
  readonly owners: number;
  readonly #columns: readonly Column[];
  readonly #atMs: number;
  readonly #latestMs: number;

  constructor(context: Context, columns: readonly Column[], atMs: number) {
    this.owners = columns.length;
    this.#columns = columns;
    this.#atMs = atMs;
    const times = columns.map(({ answers }) => physicalMs(answers.hlcTime));
    this.#latestMs = Math.max(atMs, wallClockMs(context), ...times);
  }

  /**
   * Returns the key's record, whole or as a head, or its sighting if there is no record. Returns undefined unless all owners show the same,
   * without an intent or a promise above it (rule *Strong reads*).
   */
  agreedAt(index: number): RecordHead | Sighting | undefined {
    const columns = this.#columns;
    const { answers, first } = columns[0]!;
    const record = answers.recordAt(first + index) ?? heldBy(answers.answerAt(first + index));
    for (let place = 0; place < columns.length; place += 1) {
      const column = columns[place]!;
      const promise = column.answers.promiseAt?.(column.first + index);
      if (promise !== undefined && isAbove(promise, record)) return undefined;
      if (place > 0 && !shows(column, index, record)) return undefined;
    }
    if (record === undefined) return this.#absenceAt(index);
    // A record has expired if it has by the read's time, and is alive if it is by every time (rule *Expiry*).
    const isDisputed = isExpired(record, this.#latestMs) && record.expiresAtMs > this.#atMs;
    return record.hasIntent || isDisputed ? undefined : record;
  }

  /** Returns the whole record that the first owner has shown, if it has sent it. */
  recordAt(index: number): RecordView | undefined {
    const { answers, first } = this.#columns[0]!;
    return answers.recordAt(first + index);
  }

  isGone(record: RecordHead): boolean {
    return record.tombstone || isExpired(record, this.#atMs);
  }

  /** A key without a record has the purge floor as its version, if the owners name the same (rule *Confirm*). */
  #absenceAt(index: number): Sighting | undefined {
    const [floor, ...others] = this.#columns.map(({ answers, first }) => {
      const answer = answers.answerAt(first + index);
      return isShown(answer) ? answer.purgeFloor : undefined;
    });
    if (floor === undefined || others.some((other) => other !== floor)) return undefined;
    return absence({ timestamp: floor, node: 0 });
  }
}

function shows({ answers, first }: Column, index: number, record: RecordHead | undefined): boolean {
  return record === undefined ? answers.isAbsent(first + index) : answers.shows(first + index, record);
}

/** Returns the first owners that make a quorum, or both quorums while the owners change (rule *Joint quorums*). */
function quorumAmong(
  context: Context,
  order: readonly number[],
  { joint }: ReplicaSet,
): number[] | undefined {
  const required = requiredFor(context, 'quorum');
  for (let count = required; count <= order.length; count += 1) {
    const owners = order.slice(0, count);
    if (countOwners(owners, joint) >= required) return owners;
  }
  return undefined;
}

function hasOutdated({ decisions }: Context, columns: readonly Column[]): boolean {
  const incarnations = new Incarnations(decisions);
  for (const { answers } of columns) incarnations.hear(answers);
  return columns.some(({ member, answers }) =>
    incarnations.isOutdated(member, incarnationOf(member, answers)),
  );
}
