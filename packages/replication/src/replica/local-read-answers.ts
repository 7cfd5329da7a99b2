import type { ErrorCode } from '@kv/errors';
import type { Version } from '@kv/hlc';
import {
  headMatches,
  headOf,
  type LogPosition,
  type RecordHead,
  type RecordView,
  type StoredRecord,
} from '@kv/storage';

import type { ReadAnswers } from '../messages/answers.js';
import { bitAt, type Bits } from '../messages/bits.js';
import { type Incarnation, perhapsSent, type ReadAnswer, type ReplyFacts } from '../messages/replies.js';

/** What the local replica found for the keys of a message, before it is known to be durable. */
export class ReadResults {
  readonly keyHashes: Uint32Array;
  /** A record is undefined if the key is absent, or if its read was refused. */
  readonly records: (RecordView | undefined)[] = [];
  /** The highest log position among the records and promises that were found. */
  last: LogPosition | undefined;
  #promises: (Version | undefined)[] | undefined;
  #refusals: (ErrorCode | undefined)[] | undefined;

  constructor(keyHashes: Uint32Array) {
    this.keyHashes = keyHashes;
    // `fill` would be a call into V8's runtime, which takes longer than the lookup of a key.
    for (let left = keyHashes.length; left > 0; left -= 1) this.records.push(undefined);
  }

  see(index: number, { record, position }: StoredRecord): void {
    this.records[index] = record;
    this.waitFor(position);
  }

  seePromise(index: number, ballot: Version): void {
    this.#promises ??= new Array<Version | undefined>(this.records.length).fill(undefined);
    this.#promises[index] = ballot;
  }

  /** Holds the answers back until the log is durable up to this position. */
  waitFor(position: LogPosition): void {
    if (this.last === undefined || position > this.last) this.last = position;
  }

  promiseAt(index: number): Version | undefined {
    return this.#promises?.[index];
  }

  refuse(index: number, code: ErrorCode): void {
    this.#refusals ??= new Array<ErrorCode | undefined>(this.records.length).fill(undefined);
    this.#refusals[index] ??= code;
    this.records[index] = undefined;
    if (this.#promises !== undefined) this.#promises[index] = undefined;
  }

  hideRecords(code: ErrorCode): void {
    for (let index = 0; index < this.records.length; index += 1) {
      if ((this.records[index] ?? this.promiseAt(index)) !== undefined) this.refuse(index, code);
    }
  }

  refusalAt(index: number): ErrorCode | undefined {
    return this.#refusals?.[index];
  }
}

/** Presents `ReadResults` as the answers to a message. */
export class LocalReadAnswers implements ReadAnswers {
  readonly isNone = false;
  readonly #results: ReadResults;
  readonly #wantValue: Bits;
  readonly #facts: ReplyFacts;

  constructor(results: ReadResults, wantValue: Bits, facts: ReplyFacts) {
    this.#results = results;
    this.#wantValue = wantValue;
    this.#facts = facts;
  }

  get incarnations(): readonly Incarnation[] {
    return this.#facts.incarnations;
  }

  get hlcTime(): ReplyFacts['hlcTime'] {
    return this.#facts.hlcTime;
  }

  isAbsent(index: number): boolean {
    const { records } = this.#results;
    return (
      index < records.length && records[index] === undefined && this.#results.refusalAt(index) === undefined
    );
  }

  recordAt(index: number): RecordView | undefined {
    return this.#results.records[index];
  }

  shows(index: number, record: RecordHead): boolean {
    const held = this.#results.records[index];
    return held !== undefined && headMatches(record, held.bytes, 0);
  }

  promiseAt(index: number): Version | undefined {
    return this.#results.promiseAt(index);
  }

  answerAt(index: number): ReadAnswer {
    const { hlcTime, purgeFloor, epoch, incarnations } = this.#facts;
    const code = this.#results.refusalAt(index);
    if (code !== undefined) return { kind: 'refused', code, hlcTime, purgeFloor, epoch, incarnations };
    const record = this.#results.records[index];
    const promise = this.promiseAt(index);
    if (record === undefined) {
      if (index >= this.#results.records.length) return perhapsSent;
      return { kind: 'absent', promise, hlcTime, purgeFloor, epoch, incarnations };
    }
    return bitAt(this.#wantValue, index)
      ? { kind: 'found', record, promise, hlcTime, purgeFloor, epoch, incarnations }
      : { kind: 'head', head: headOf(record), promise, hlcTime, purgeFloor, epoch, incarnations };
  }
}
