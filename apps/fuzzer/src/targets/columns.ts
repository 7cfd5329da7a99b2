/** Keys and answers as members send them to each other. */
import { deepEqual } from 'node:assert/strict';

import { zeroTimestamp } from '@kv/hlc';
import { ReadResponse, ReplyHeader } from '@kv/proto/internal';
import { type ReadAnswer, readAnswersOf, type WriteAnswer, writeAnswersOf } from '@kv/replication';
import { readRecord } from '@kv/storage';
import type { SeededRandom } from '@kv/testing';

import {
  fromKeys,
  fromReadAnswers,
  fromWriteAnswers,
  toKeys,
  toReadAnswers,
  toWriteAnswers,
} from '../internals.js';
import { mutate, some, someBytes } from '../mutate.js';
import { type Target, unlessRefused } from '../target.js';
import { someRecord } from './records.js';

const facts = { hlcTime: zeroTimestamp, purgeFloor: zeroTimestamp, epoch: 1, incarnations: [] };
const refused = { ...facts, kind: 'refused', code: 'overloaded' } as const;

export const keys: Target = {
  cases: 30_000,
  run(random) {
    const bytes = mutate(fromKeys(some(random, () => someBytes(random))), random);
    const read = unlessRefused(() => toKeys(bytes));
    if (read !== undefined) deepEqual(fromKeys(read), bytes);
    return read !== undefined;
  },
};

export const readAnswers: Target = {
  cases: 20_000,
  run(random) {
    const sent = some(random, () =>
      random.pick<ReadAnswer>([
        refused,
        { ...facts, kind: 'absent' },
        { ...facts, kind: 'found', record: readRecord(someRecord(random)) },
      ]),
    );
    const columns = fromReadAnswers(readAnswersOf(sent), {
      count: sent.length,
      wantValue: random.bytes(1),
      header: ReplyHeader.create(),
    });
    const answers = toReadAnswers(ReadResponse.create(withDamagedColumn(columns, random)), facts);
    return areAllRead(sent.map((_, index) => answers.answerAt(index)));
  },
};

export const writeAnswers: Target = {
  cases: 20_000,
  run(random) {
    const previous = readRecord(someRecord(random));
    const sent = some(random, () =>
      random.pick<WriteAnswer>([
        refused,
        { ...facts, kind: 'stored', previous },
        { ...facts, kind: 'newer', version: previous.version, previous },
      ]),
    );
    const answers = toWriteAnswers(
      withDamagedColumn(fromWriteAnswers(writeAnswersOf(sent), sent.length), random),
      facts,
    );
    return areAllRead(sent.map((_, index) => answers.answerAt(index)));
  },
};

function withDamagedColumn<Columns extends object>(columns: Columns, random: SeededRandom): Columns {
  const [name, column] = random.pick<[string, unknown]>(Object.entries(columns));
  if (column instanceof Uint8Array) return { ...columns, [name]: mutate(column, random) };
  return Array.isArray(column) ? { ...columns, [name]: column.slice(1) } : columns;
}

/** An unreadable answer must count as `unreachable`. It must never throw, or show a damaged record. */
function areAllRead(answers: readonly (ReadAnswer | WriteAnswer)[]): boolean {
  for (const answer of answers) {
    const shown = 'record' in answer ? answer.record : 'previous' in answer ? answer.previous : undefined;
    if (shown !== undefined) readRecord(shown.bytes);
  }
  return answers.every(({ kind }) => kind !== 'unreachable');
}
