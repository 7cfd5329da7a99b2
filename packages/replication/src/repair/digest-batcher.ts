import type { Directory } from '../admission/directory.js';
import { digestsPerQuestionMax } from '../limits.js';
import type { PartitionDigest, ReplyFacts } from '../messages/replies.js';
import { type Background, isOutdated } from './background.js';

/**
 * One partition's digest at another member, with the facts of the reply. It is undefined if the member did not answer,
 * or if its data directory is outdated.
 */
export type DigestAnswer =
  | {
      readonly digest: PartitionDigest;
      readonly facts: ReplyFacts;
      /** The data directory from which the digest comes. */
      readonly directory?: Directory | undefined;
    }
  | undefined;

/** Sends the requests for digests of one turn together, because a node compares hundreds of partitions at a time. */
export interface DigestBatcher {
  /** Never rejects. */
  digest(member: number, partition: number): Promise<DigestAnswer>;
}

interface Question {
  readonly partition: number;
  readonly answer: (digest: DigestAnswer) => void;
}

export function createDigestBatcher(background: Background): DigestBatcher {
  const waiting = new Map<number, Question[]>();

  function flush(member: number): void {
    const questions = waiting.get(member) ?? [];
    waiting.delete(member);
    for (let first = 0; first < questions.length; first += digestsPerQuestionMax) {
      void ask(member, questions.slice(first, first + digestsPerQuestionMax));
    }
  }

  async function ask(member: number, questions: readonly Question[]): Promise<void> {
    const partitions = questions.map(({ partition }) => partition);
    const { timeoutMs } = background;
    const reply = await background
      .replica(member)
      ?.digest({ partitions, deadlineMs: timeoutMs })
      .catch(() => undefined);
    const answers =
      reply?.kind === 'digests' && !isOutdated(background, reply.directory)
        ? reply.digests.map((digest) => ({ digest, facts: reply, directory: reply.directory }))
        : [];
    for (const [index, { answer }] of questions.entries()) answer(answers[index]);
  }

  return {
    digest: (member, partition) =>
      new Promise((answer) => {
        const questions = waiting.get(member);
        if (questions !== undefined) {
          questions.push({ partition, answer });
          return;
        }
        waiting.set(member, [{ partition, answer }]);
        background.timers.after(0, () => flush(member));
      }),
  };
}
