import type { Timestamp, Version } from '@kv/hlc';

import type { Evidence } from '../quorum/evidence.js';
import type { AnswersReceiver, ReadAnswers, WriteAnswers } from './answers.js';
import { mayHaveBeenSent, type Replica } from './replica.js';
import { notSent, perhapsSent, type Unreachable, type WriteReply } from './replies.js';
import type { VersionColumn } from './version-column.js';

/**
 * The way from a coordinator to one owner, for operations by the hundred thousand a second: requests are handed over with
 * whoever is to be told, and cost no promise. Requests of several batches may travel in one message.
 *
 * What it owes is what a `Replica` owes. In addition: each request is answered exactly once, whatever goes wrong, and
 * never before it returned.
 */
export interface ReplicaChannel extends Pick<Replica, 'scanPartition' | 'readRange' | 'digest' | 'compare'> {
  write(request: WriteRequest, receiver: AnswersReceiver<WriteAnswers>): void;
  read(request: ReadRequest, receiver: AnswersReceiver<ReadAnswers>): void;
  /** Rejects with `ReplicaUnreachable` if there is no reply. */
  repair(request: RepairRequest): Promise<WriteReply>;
}

interface Bounds {
  /** By the monotonic clock; work whose time is over is not started. */
  readonly deadlineAtMs: number;
  /** No other owner is asked for the same: it gains nothing by waiting for others, and no message has to go first. */
  readonly isAlone: boolean;
}

/** Records of one batch. */
export interface WriteRequest extends Bounds {
  /** Encoded, laid end to end. */
  readonly records: Uint8Array;
  readonly count: number;
  /** Report the records that these replaced, or the newer ones that they met. */
  readonly wantPrevious: boolean;
  /** What each is expected to replace: previous records that are as expected are not shown. */
  readonly expected: VersionColumn | undefined;
}

/** Keys of one batch. */
export interface ReadRequest extends Bounds {
  readonly keys: readonly Uint8Array[];
  /** As in `ReadBatch`. */
  readonly at: Timestamp;
  /** False: what identifies the records is enough. */
  readonly wantValues: boolean;
  /** As in `ReadBatch`. */
  readonly ballots?: readonly Version[] | undefined;
}

export interface RepairRequest {
  /** Exactly one encoded record, checksum verified where it was read. */
  readonly record: Uint8Array;
  readonly evidence: Evidence;
  /** Time left for it, in milliseconds. */
  readonly timeoutMs: number;
  /** Nobody waits for it: what clients wait for goes first. */
  readonly isBackground: boolean;
}

export function unreachableBy(error: unknown): Unreachable {
  return mayHaveBeenSent(error) ? perhapsSent : notSent;
}

/**
 * Asks a replica; whatever goes wrong is an answer too. Never rejects.
 *
 * @param ask undefined = there is no way to that replica now
 */
export async function answerOf<Answer>(
  ask: () => Promise<Answer> | undefined,
): Promise<Answer | Unreachable> {
  try {
    return (await ask()) ?? notSent;
  } catch (error) {
    return unreachableBy(error);
  }
}
