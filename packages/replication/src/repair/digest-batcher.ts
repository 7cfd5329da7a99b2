import type { Directory } from '../admission/directory.js';
import { digestsPerQuestionMax } from '../limits.js';
import type { PartitionDigest, ReplyFacts } from '../messages/replies.js';
import type { Background } from './background.js';

/**
 * One partition's digest at another member, with the facts of the reply. It is undefined if the member did not answer,
 * or if its data directory is outdated.
 */
export type DigestAnswer = { readonly digest: PartitionDigest; readonly facts: ReplyFacts } | undefined;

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
    const digests = reply?.kind === 'digests' && !isOutdated(reply.directory) ? reply.digests : [];
    for (const [index, { answer }] of questions.entries()) {
      const digest = digests[index];
      answer(reply === undefined || digest === undefined ? undefined : { digest, facts: reply });
    }
  }

  /** An old copy that has not heard its verdict yet would pass for a whole source, and hide the loss (rule *Lost copies*). */
  function isOutdated(shown: Directory | undefined): boolean {
    return shown !== undefined && background.membership.isOutdated?.(shown) === true;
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
