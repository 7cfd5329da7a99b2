/** The records in which another member's copy of a partition differs, found by leaves and fetched at the background's pace. */
import { hashesOfPartition, type RecordView } from '@kv/storage';

import {
  comparedBytesEach,
  comparedRecordsMax,
  differingShareMax,
  recordsPerLeaf,
  recordsReturnedMax,
} from '../limits.js';
import type { ReplicaChannel } from '../messages/channel.js';
import type { ReadAnswer, ReplyFacts } from '../messages/replies.js';
import type { Evidence } from '../quorum/evidence.js';
import { anyTime, type Background, ownEvidence } from './background.js';
import { leafSums, reconcile } from './leaves.js';
import { bytesOf } from './pages.js';

export interface Difference {
  /** The keys whose record is newer on the other replica, or missing locally. */
  readonly fetch: readonly Uint8Array[];
  /** The local records that are newer than the other replica's, or missing there. */
  readonly send: readonly RecordView[];
  /** The evidence for `send`, from the moment at which those records were read. */
  readonly evidence: Evidence;
  readonly reply: ReplyFacts;
}

/**
 * Yields the differences for one range of hashes after the other. It ends with undefined if the other replica has to be read whole,
 * because most records differ, or because it may not know leaves (rule 36).
 */
export async function* differencesWith(
  background: Background,
  replica: ReplicaChannel,
  partition: number,
): AsyncGenerator<Difference | undefined, void> {
  const { engine, membership, pacer, timeoutMs } = background;
  let range = hashesOfPartition(partition, engine.partitions);
  const compareNext = async (): Promise<{ bytes: number; result: Difference | undefined }> => {
    const evidence = ownEvidence(background);
    const { records, rest } = engine.readHashes(range, comparedRecordsMax);
    const sums = leafSums(records, 1 + Math.floor(records.length / recordsPerLeaf));
    const reply = await replica.compare({
      first: range.first,
      last: rest.first - 1,
      sums,
      keysMax: Math.max(recordsReturnedMax, Math.floor(records.length * differingShareMax)),
      deadlineMs: timeoutMs,
    });
    range = rest;
    const result =
      reply.kind === 'refused' ? undefined : { ...reconcile(reply, records, sums.length), evidence, reply };
    const compared = Math.max(records.length, result?.fetch.length ?? 0);
    return { bytes: compared * comparedBytesEach, result };
  };
  while (range.first <= range.last) {
    const difference = membership.areRulesShared() ? await pacer.run(compareNext, partition) : undefined;
    yield difference;
    if (difference === undefined) return;
  }
}

/**
 * Yields the records of these keys, one message at a time. Keys whose large values did not fit are asked for again. It yields undefined for any other
 * missing answer.
 */
export async function* fetchRecords(
  background: Background,
  replica: ReplicaChannel,
  keys: readonly Uint8Array[],
): AsyncGenerator<{ readonly records: readonly RecordView[]; readonly reply: ReplyFacts } | undefined, void> {
  for (let first = 0; first < keys.length;) {
    yield await background.pacer.run(async () => {
      const all = await read(background, replica, keys.slice(first, first + recordsReturnedMax));
      const fitting = all.findIndex((answer) => answer.kind === 'refused' && answer.code === 'overloaded');
      const answers = fitting > 0 ? all.slice(0, fitting) : all;
      first += answers.length;
      const replies = answers.filter((answer) => answer.kind === 'found' || answer.kind === 'absent');
      const records = replies.flatMap((reply) => (reply.kind === 'found' ? reply.record : []));
      const result = replies.length === answers.length ? { records, reply: replies[0]! } : undefined;
      return { bytes: bytesOf(records), result };
    });
  }
}

function read(
  { clock, timeoutMs }: Background,
  replica: ReplicaChannel,
  keys: readonly Uint8Array[],
): Promise<ReadAnswer[]> {
  const deadlineAtMs = clock.monotonicMs() + timeoutMs;
  return new Promise((resolve) => {
    replica.read(
      { keys, at: anyTime, wantValues: true, deadlineAtMs, isAlone: true },
      {
        onAnswers: (_from, answers, first) =>
          resolve(keys.map((_, index) => answers.answerAt(first + index))),
      },
    );
  });
}
