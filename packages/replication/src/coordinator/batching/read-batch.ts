import { physicalMs, type Timestamp } from '@kv/hlc';
import { isExpired, type RecordView } from '@kv/storage';

import { type ReadAnswers, sameAnswer } from '../../messages/answers.js';
import type { ReadRequest, ReplicaChannel } from '../../messages/channel.js';
import { isAbove } from '../../messages/newest-record.js';
import { notSent, type ReadAnswer } from '../../messages/replies.js';
import { latestTime, serverTime } from '../../replica/times.js';
import { type Context, holdersFor, readTime } from '../context.js';
import type { Comparisons } from '../reads/comparisons.js';
import type { Read } from '../reads/read.js';
import { wallClockMs } from '../reads/stale-time.js';
import { Batch, type BatchVerdict, type Heard } from './batch.js';
import type { ReplicaSet } from './replica-set.js';

/**
 * A batch of reads. A read is done once enough owners show the same live record, or all show none. One owner sends the whole
 * record, and the others only its head. A record that is deleted, has expired by any clock, or lies below a promise is left
 * to the read's core. So is an intent, unless the queue of its key reads it.
 */
export class ReadBatch extends Batch<Read, ReadAnswer, ReadAnswers> {
  readonly #comparisons: Comparisons;
  #request: ReadRequest | undefined = undefined;
  /** The owner that sends whole records: the local replica, or else the first owner that is asked. */
  #valueFrom: number | undefined;
  #whole: Heard<ReadAnswers> | undefined = undefined;
  /** These cache the server time and the wall clock while the answers of one owner are processed. */
  #time: Timestamp | undefined = undefined;
  #wallClockMs: number | undefined = undefined;

  constructor(
    context: Context,
    replicaSet: ReplicaSet,
    options: { readonly required: number; readonly comparisons: Comparisons },
  ) {
    super(context, replicaSet, options);
    this.#comparisons = options.comparisons;
    this.#valueFrom = replicaSet.hasSelf ? context.placement.self : undefined;
  }

  protected prepare(deadlineAtMs: number): void {
    const keys = this.operations.map(({ key }) => key);
    const isAlone = keys.length === 1 && this.required === 1;
    this.#request = { keys, at: readTime(this.context), wantValues: false, deadlineAtMs, isAlone };
  }

  protected send(channel: ReplicaChannel, member: number): void {
    this.#valueFrom ??= member;
    const { keys, at, deadlineAtMs, isAlone } = this.#request!;
    channel.read({ keys, at, wantValues: member === this.#valueFrom, deadlineAtMs, isAlone }, this);
  }

  protected goOn(read: Read): void {
    read.goOn(this.#request?.at ?? latestTime(this.context), this.#valueFrom);
  }

  protected noAnswer(): ReadAnswers {
    return sameAnswer(notSent);
  }

  protected verdict(replies: number, outstanding: number): BatchVerdict {
    this.#time = undefined;
    this.#wallClockMs = undefined;
    const { required } = this;
    this.#whole = this.heard.find(({ member }) => member === this.#valueFrom);
    const writeQuorum = holdersFor(this.context, required);
    const isEnough =
      replies >= required && this.context.decisions.answersAtOnce({ holders: replies, writeQuorum });
    if (!isEnough) return outstanding === 0 ? 'go-on' : 'wait';
    if (this.#whole === undefined) return 'wait';
    return this.#whole.answers.isNone ? 'go-on' : 'done';
  }

  protected isAgreed(read: Read, index: number): boolean {
    const whole = this.#whole;
    if (whole === undefined || whole.answers.isNone) return true;
    const record = whole.answers.recordAt(whole.first + index);
    if (record === undefined ? !whole.answers.isAbsent(whole.first + index) : !this.#isResult(record, read))
      return false;
    for (const heard of this.heard) {
      const promise = heard.answers.promiseAt?.(heard.first + index);
      if (promise !== undefined && (read.wantsVersion || isAbove(promise, record))) return false;
      if (heard === whole || heard.answers.isNone) continue;
      if (!shows(heard, index, record)) return false;
    }
    return true;
  }

  /**
   * Returns whether the read may return the record. An entry must be alive by the read's time,
   * this member's wall clock and the time of every reply (rules *Expiry* and *Clock lead*).
   */
  #isResult(record: RecordView, read: Read): boolean {
    if (record.hasIntent) return read.isOfQueue;
    if (record.tombstone) return false;
    if (record.expiresAtMs === 0) return true;
    if (isExpired(record, (this.#wallClockMs ??= wallClockMs(this.context)))) return false;
    let latest = this.#request!.at;
    for (const { answers } of this.heard) if (answers.hlcTime > latest) latest = answers.hlcTime;
    return !isExpired(record, physicalMs(latest));
  }

  protected finish(read: Read, index: number): boolean {
    this.#time ??= serverTime(this.context);
    const record = this.#whole!.answers.recordAt(this.#whole!.first + index);
    // A purged record has a version too, and only the core looks for that.
    if (record === undefined && (read.wantsVersion || read.isOfQueue)) return false;
    if (record === undefined) read.resolve({ serverTime: this.#time, found: false, version: undefined });
    else if (record.hasIntent) read.meetIntent(record, this.#time);
    else {
      const { value, expiresAtMs } = record;
      const version = read.wantsVersion ? record.stamp : record.version;
      read.resolve({ serverTime: this.#time, found: true, value, version, expiresAtMs });
    }
    return true;
  }

  protected override onSpared(): void {
    // New owners get their missing records from the transfer, at its own pace, so they are not compared.
    if (this.replicaSet.joint === undefined) this.#comparisons.add(this.#request!.keys);
  }
}

function shows(
  { answers, first }: Heard<ReadAnswers>,
  index: number,
  record: RecordView | undefined,
): boolean {
  return record === undefined ? answers.isAbsent(first + index) : answers.shows(first + index, record);
}
