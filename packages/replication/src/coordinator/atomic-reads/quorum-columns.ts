/**
 * Asks a quorum of one replica set about many keys, with one message for each owner. It only finds the keys on which these owners plainly
 * agree. Everything else, such as a write-back, is left to the ordinary read of each key.
 */
import { physicalMs } from '@kv/hlc';
import { isExpired, type RecordHead, type RecordView } from '@kv/storage';

import { roundResendMs } from '../../limits.js';
import { type ReadAnswers, sameAnswer } from '../../messages/answers.js';
import { isAbove } from '../../messages/newest-record.js';
import { heldBy, isShown, notSent } from '../../messages/replies.js';
import { countOwners } from '../../quorum/consistency-level.js';
import { incarnationOf, Incarnations } from '../../quorum/incarnations.js';
import { travelMs } from '../../replica/travel.js';
import type { ReplicaSet } from '../batching/replica-set.js';
import { type Context, readTime, requiredFor } from '../context.js';
import { wallClockMs } from '../reads/stale-time.js';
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

/**
 * Asks the remaining owners too if one of the first fails or is late. Resolves with undefined if no quorum answers in time, or if an owner
 * is of an outdated incarnation.
 */
export async function askQuorum(
  context: Context,
  question: ColumnQuestion,
): Promise<QuorumColumns | undefined> {
  const { clock, health, hedges, ownerOrder, placement, timers } = context;
  const { replicaSet, keys, wantValues, deadlineAtMs } = question;
  const order = ownerOrder.of(replicaSet, placement.self, keys.length);
  const isQuorum = (members: readonly number[]): boolean =>
    countOwners(members, replicaSet.joint) >= requiredFor(context, 'quorum');
  const asked = order.filter((_, place) => !isQuorum(order.slice(0, place)));
  const spared = order.slice(asked.length);
  const sendsRecords = (member: number): boolean =>
    member === order[0] || (!replicaSet.hasSelf && !asked.includes(member));
  const at = readTime(context);
  const beganAtMs = clock.monotonicMs();
  const columns: Column[] = [];
  const silent = new Set(asked);
  const { promise, resolve: end } = Promise.withResolvers<readonly Column[] | undefined>();
  const onAnswers = (member: number, answers: ReadAnswers, first: number): void => {
    ownerOrder.answered(member, answers, clock.monotonicMs() - beganAtMs);
    silent.delete(member);
    if (!answers.isNone) columns[sendsRecords(member) ? 'unshift' : 'push']({ member, answers, first });
    if (isQuorum(columns.map((column) => column.member)) && sendsRecords(columns[0]!.member))
      end([...columns]);
    else if (answers.isNone && spared.length > 0) askSpared();
    else if (silent.size === 0) end(undefined);
  };
  const ask = (member: number): void => {
    const isAlone = member === placement.self;
    const request = { keys, at, wantValues: wantValues && sendsRecords(member), deadlineAtMs, isAlone };
    const channel = context.replica(member);
    if (channel === undefined) onAnswers(member, sameAnswer(notSent), 0);
    else channel.read(request, { onAnswers });
  };
  let cancelTimer: (() => void) | undefined;
  const askSpared = (): void => {
    if (hedge.isOver) return;
    // No owner is asked twice, so the looks take over if the messages seem lost.
    cancelTimer ??= timers.after(roundResendMs + travelMs(health), () => end(undefined));
    for (const member of spared) silent.add(member);
    for (const member of spared.splice(0)) ask(member);
  };
  const hedge = {
    isOver: false,
    onSoftTimeout: () => {
      for (const member of silent) ownerOrder.wasLate(member);
      askSpared();
    },
  };
  // The local replica comes first, and looks while it is being asked. So it looks before any other owner does (rule *Single round*).
  for (const member of asked) ask(member);
  hedges.add(hedge, beganAtMs, travelMs(health, asked));
  const quorum = await promise;
  hedge.isOver = true;
  cancelTimer?.();
  if (quorum === undefined || hasOutdated(context, quorum)) return undefined;
  return new QuorumColumns(context, quorum, physicalMs(at));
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

function hasOutdated({ decisions }: Context, columns: readonly Column[]): boolean {
  const incarnations = new Incarnations(decisions);
  for (const { answers } of columns) incarnations.hear(answers);
  return columns.some(({ member, answers }) =>
    incarnations.isOutdated(member, incarnationOf(member, answers)),
  );
}
