import type { ErrorCode } from '@kv/errors';
import type { Version } from '@kv/hlc';

import type { Segment } from '../memory/records/segment.js';
import type { LogPosition } from '../record/log-position.js';
import type { RecordView } from '../record/record.js';
import { timestampOffset, versionBytes } from '../record/record-layout.js';
import type { ApplyOptions, ApplyResult, ApplyResults, RefusalCode } from './engine.js';

/** A refusal is represented by its code, which never equals one of the other kinds. */
type Outcome = Exclude<ApplyResult['kind'], 'refused'> | RefusalCode | ErrorCode;

/** Results in columns, filled from front to back. */
export class ResultColumns implements ApplyResults {
  readonly length: number;
  #filled = 0;
  #position = 0;
  readonly #outcomes: Outcome[];
  readonly #positions: number[];
  /** Holds the previously stored record for each result that reports it. */
  #present: (RecordView | undefined)[] | undefined;
  /** Holds, for each record below a promise, that promise's ballot. */
  #promises: (Version | undefined)[] | undefined;
  readonly #tellsPrevious: boolean;
  readonly #expected: Uint8Array | undefined;
  /** Holds, for each record, whether it replaced the expected one. */
  readonly #asExpected: boolean[] | undefined;

  constructor(length: number, { tellsPrevious = true, expected }: ApplyOptions) {
    this.length = length;
    this.#tellsPrevious = tellsPrevious;
    this.#expected = expected;
    this.#asExpected = expected && new Array<boolean>(length);
    this.#outcomes = new Array<Outcome>(length);
    this.#positions = new Array<number>(length);
  }

  get position(): LogPosition {
    return this.#position as LogPosition;
  }

  /** @param segment holds the previously stored record at `offset`; undefined if there was none */
  add(
    outcome: Exclude<ApplyResult['kind'], 'refused'>,
    position: number,
    segment: Segment | undefined,
    offset: number,
  ): void {
    const index = this.#filled;
    this.#filled += 1;
    this.#outcomes[index] = outcome;
    this.#positions[index] = position;
    if (this.#isTold(index, outcome, segment, offset)) {
      this.#present ??= new Array<RecordView | undefined>(this.length);
      this.#present[index] = segment?.recordAt(offset);
    }
    if (position > this.#position) this.#position = position;
  }

  /** Notes that the next record to be added is below this promise. */
  notePromise(ballot: Version): void {
    this.#promises ??= new Array<Version | undefined>(this.length);
    this.#promises[this.#filled] = ballot;
  }

  refuse(code: RefusalCode | ErrorCode): void {
    this.#outcomes[this.#filled] = code;
    this.#filled += 1;
  }

  kindAt(index: number): ApplyResult['kind'] {
    const outcome = this.#outcomes[index];
    return outcome === 'stored' || outcome === 'already' || outcome === 'newer' ? outcome : 'refused';
  }

  at(index: number): ApplyResult | undefined {
    const place = index < 0 ? this.length + index : index;
    const outcome = this.#outcomes[place];
    const position = this.#positions[place] as LogPosition;
    switch (outcome) {
      case undefined:
        return undefined;
      case 'stored':
        return { kind: outcome, position, previous: this.#present?.[place] };
      case 'already':
        return { kind: outcome, position };
      case 'newer':
        return { kind: outcome, position, newer: this.#present![place]! };
      default:
        return { kind: 'refused', code: outcome };
    }
  }

  promiseAt(index: number): Version | undefined {
    return this.#promises?.[index];
  }

  replacedExpected(index: number): boolean {
    return this.#asExpected?.[index] === true;
  }

  *[Symbol.iterator](): Generator<ApplyResult, void> {
    for (let index = 0; index < this.length; index += 1) yield this.at(index)!;
  }

  /** Returns whether the result must include the previously stored record. */
  #isTold(index: number, outcome: Outcome, segment: Segment | undefined, offset: number): boolean {
    if (outcome !== 'stored') return outcome === 'newer';
    if (this.#asExpected === undefined) return this.#tellsPrevious;
    const isAsExpected = hasStamp(segment, offset, this.#expected!, index * versionBytes);
    this.#asExpected[index] = isAsExpected;
    return this.#tellsPrevious && !isAsExpected;
  }
}

/**
 * Returns whether the record at `offset` has the stamp at `at`. An absent record matches a stamp of zeros.
 */
function hasStamp(segment: Segment | undefined, offset: number, stamps: Uint8Array, at: number): boolean {
  if (at + versionBytes > stamps.length) return false;
  const start = offset + timestampOffset;
  for (let byte = 0; byte < versionBytes; byte += 1) {
    const present = segment === undefined ? 0 : segment.bytes[start + byte];
    if (stamps[at + byte] !== present) return false;
  }
  return true;
}
