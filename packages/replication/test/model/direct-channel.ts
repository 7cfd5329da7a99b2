import {
  type AnswersReceiver,
  type Replica,
  type ReplicaChannel,
  sameAnswer,
  unreachableBy,
  type WriteReply,
} from '../../src/index.js';

/** A channel that asks a replica at once, each request by itself. */
export function channelTo(
  member: number,
  replica: Replica,
  clock: { monotonicMs(): number },
): ReplicaChannel {
  const leftMs = (deadlineAtMs: number): number => Math.max(1, Math.ceil(deadlineAtMs - clock.monotonicMs()));
  return {
    write: ({ records, count, wantPrevious, expected, deadlineAtMs }, receiver) => {
      const batch = { records, wantPrevious: ofAll(wantPrevious, count), expected };
      tell(member, replica.writeBatch({ ...batch, deadlineMs: leftMs(deadlineAtMs) }), receiver);
    },
    read: ({ keys, at, ballots, wantValues, deadlineAtMs }, receiver) => {
      const batch = { keys, at, ballots, wantValue: ofAll(wantValues, keys.length) };
      tell(
        member,
        Promise.resolve(replica.readBatch({ ...batch, deadlineMs: leftMs(deadlineAtMs) })),
        receiver,
      );
    },
    repair: async ({ record, evidence, timeoutMs }) => {
      const answers = await replica.repairBatch({ records: record, evidence, deadlineMs: timeoutMs });
      return answers.answerAt(0) as WriteReply;
    },
    scanPartition: (operation) => replica.scanPartition(operation),
    readRange: (operation) => replica.readRange(operation),
    digest: (operation) => replica.digest(operation),
    compare: (operation) => replica.compare(operation),
  };
}

function tell<Answers>(
  member: number,
  answers: Promise<Answers>,
  receiver: AnswersReceiver<Answers | ReturnType<typeof sameAnswer>>,
): void {
  answers.then(
    (heard) => receiver.onAnswers(member, heard, 0),
    (error: unknown) => receiver.onAnswers(member, sameAnswer(unreachableBy(error)), 0),
  );
}

function ofAll(isWanted: boolean, count: number): Uint8Array {
  return new Uint8Array((count + 7) >>> 3).fill(isWanted ? 0xff : 0);
}
