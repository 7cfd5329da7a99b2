/**
 * One question about many keys of one replica set, as one `Round`. An owner's whole reply is one answer, so resending, further owners and
 * incarnations need no second implementation.
 */
import type { Answers } from '../../messages/answers.js';
import type { Incarnation } from '../../messages/replies.js';
import type { Context } from '../context.js';
import { type AskedFirst, type Ballot, type Message, type Question, Round } from '../updates/round.js';

/** The reply of one owner. The answer about the key at `index` lies at `first + index`. */
export interface Column<All> {
  readonly kind: 'column';
  readonly incarnations: readonly Incarnation[];
  readonly member: number;
  readonly answers: All;
  readonly first: number;
  readonly agrees: boolean;
}

export interface ColumnQuestion<All> {
  readonly message: Message<unknown>;
  /** Any one of the keys, and the deadline. */
  readonly ballot: Ballot;
  readonly asked: AskedFirst;
  /** Returns whether the reply counts towards the quorum, for all keys. */
  readonly agrees: (answers: All, first: number) => boolean;
}

export function columnRound<All extends Answers<unknown>>(
  context: Context,
  { message, ballot, asked, agrees }: ColumnQuestion<All>,
): Round<Column<All>> {
  const columnOf = (member: number, answers: All, first: number): Answers<Column<All>> => {
    if (answers.isNone) return answers as unknown as Answers<never>;
    const { incarnations } = answers;
    const column = { kind: 'column', incarnations, member, answers, first, agrees: agrees(answers, first) };
    return { isNone: false, incarnations, answerAt: () => column as Column<All> };
  };
  const question: Question<Column<All>> = {
    message: () => ({
      ...message,
      send: (channel, receiver, member) =>
        message.send(
          channel,
          {
            onAnswers: (from, answers, first) =>
              receiver.onAnswers(from, columnOf(from, answers as All, first), 0),
          },
          member,
        ),
    }),
    bytesOf: () => 0,
    agrees: (answer) => answer.kind === 'column' && answer.agrees,
    objects: (answer) => answer.kind === 'column' && !answer.agrees,
    patienceMs: ({ options }) => options.softTimeoutMs,
  };
  return new Round(context, question, ballot, asked);
}
