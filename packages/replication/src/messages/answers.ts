/**
 * What a replica answered to a message of many operations. Nearly all answers of a message say the same, so they can be asked
 * for that without an object being made of each; those that say something else are read one at a time.
 */
import { type Timestamp, type Version, zeroTimestamp } from '@kv/hlc';
import type { RecordView } from '@kv/storage';

import { compareHeld } from '../quorum/newest-record.js';
import {
  heldBy,
  type Incarnation,
  perhapsSent,
  promiseOf,
  type ReadAnswer,
  type Refusal,
  type ReplyFacts,
  type Unreachable,
  type WriteAnswer,
} from './replies.js';

export interface Answers<Answer> {
  /** The message failed: each was answered `unreachable`. */
  readonly isNone: boolean;
  /** As each of the answers tells them (rule 15); none where the message failed. */
  readonly incarnations: readonly Incarnation[];
  /** An operation that was not answered may have been carried out. */
  answerAt(index: number): Answer;
}

export interface WriteAnswers extends Answers<WriteAnswer> {
  /** Whether the answer is `stored`, and tells of no previous record. */
  isStored(index: number): boolean;
  /**
   * Whether the answer is `stored`, and the previous record that was wanted is the expected one, or none as expected: the
   * answer itself does not show it then.
   */
  isAsExpected(index: number): boolean;
}

export interface ReadAnswers extends Answers<ReadAnswer> {
  /** The replica's time (rule 16); 0 where it showed nothing. */
  readonly hlcTime: Timestamp;
  isAbsent(index: number): boolean;
  /** The record that is shown, whole or by its head, if all of it is at hand. */
  recordAt(index: number): RecordView | undefined;
  /** Whether this very record is shown, whole or by its head. */
  shows(index: number, record: RecordView): boolean;
  /** As the answer tells it. Default: none tells one. */
  promiseAt?(index: number): Version | undefined;
}

/** Is told once what became of a message. Those to its operations begin at `first`. */
export interface AnswersReceiver<Batch> {
  onAnswers(from: number, answers: Batch, first: number): void;
}

export function writeAnswersOf(replies: readonly (WriteAnswer | undefined)[]): WriteAnswers {
  return {
    isNone: false,
    incarnations: factsOf(replies)?.incarnations ?? [],
    isStored: (index) => {
      const reply = replies[index];
      return reply?.kind === 'stored' && reply.previous === undefined;
    },
    isAsExpected: () => false,
    answerAt: (index) => replies[index] ?? perhapsSent,
  };
}

export function readAnswersOf(replies: readonly (ReadAnswer | undefined)[]): ReadAnswers {
  const recordAt = (index: number): RecordView | undefined => {
    const reply = replies[index];
    return reply?.kind === 'found' ? reply.record : undefined;
  };
  return {
    isNone: false,
    incarnations: factsOf(replies)?.incarnations ?? [],
    hlcTime: factsOf(replies)?.hlcTime ?? zeroTimestamp,
    isAbsent: (index) => replies[index]?.kind === 'absent',
    recordAt,
    shows: (index, record) => {
      const head = heldBy(replies[index]);
      return head !== undefined && compareHeld(head, record) === 0;
    },
    promiseAt: (index) => promiseOf(replies[index]),
    answerAt: (index) => replies[index] ?? perhapsSent,
  };
}

/** The whole message was answered so, or not at all. */
export function sameAnswer(answer: (Refusal & ReplyFacts) | Unreachable): WriteAnswers & ReadAnswers {
  return {
    isNone: answer.kind === 'unreachable',
    incarnations: answer.kind === 'unreachable' ? [] : answer.incarnations,
    hlcTime: zeroTimestamp,
    isStored: () => false,
    isAsExpected: () => false,
    isAbsent: () => false,
    recordAt: () => undefined,
    shows: () => false,
    answerAt: () => answer,
  };
}

function factsOf(answers: readonly (WriteAnswer | ReadAnswer | undefined)[]): ReplyFacts | undefined {
  return answers.find((answer) => answer !== undefined && answer.kind !== 'unreachable');
}
