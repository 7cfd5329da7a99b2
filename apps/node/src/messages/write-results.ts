/** Converts the results of a batch of writes between a replica's replies and the columns on the wire. */
import type { Version } from '@kv/hlc';
import { type WriteResults, WriteStatus } from '@kv/proto/internal';
import {
  perhapsSent,
  type ReplyFacts,
  sameAnswer,
  type WriteAnswer,
  type WriteAnswers,
  type WriteReply,
} from '@kv/replication';
import { readRecord, type RecordView } from '@kv/storage';

import { recordBytesReturnedMax } from '../limits.js';
import { refusal } from './refusal.js';
import { fromVersions, versionAt } from './version-column.js';
import { noBytes } from './wire-bytes.js';

const hasRecord = 16;
const asExpected = 32;

/** Encodes the answers as columns. The status 0 means that the write was begun, and may or may not become durable. */
export function fromWriteAnswers(answers: WriteAnswers, count: number): WriteResults {
  // `allocUnsafe` takes its memory from the pool. `alloc` does not, and would cost more than filling the column.
  const statuses = Buffer.allocUnsafe(count).fill(0);
  const records: Uint8Array[] = [];
  const newer: Version[] = [];
  const refusals: string[] = [];
  let recordBytes = 0;
  for (let index = 0; index < count; index += 1) {
    if (answers.isStored(index)) {
      statuses[index] = WriteStatus.STORED;
      continue;
    }
    if (answers.isAsExpected(index)) {
      statuses[index] = WriteStatus.STORED | asExpected;
      continue;
    }
    const reply = answers.answerAt(index);
    if (reply.kind === 'unreachable') continue;
    statuses[index] = statusOf[reply.kind];
    switch (reply.kind) {
      case 'stored':
        break;
      case 'newer':
        newer.push(reply.version);
        break;
      case 'promised':
        newer.push(reply.version);
        continue;
      case 'refused':
        refusals.push(reply.code);
        continue;
      case 'already':
      case 'below-floor':
      case 'abstained':
        continue;
    }
    if (reply.previous === undefined) continue;
    recordBytes += reply.previous.bytes.length;
    if (recordBytes > recordBytesReturnedMax) {
      // ALREADY is also true of a stored record, and claims nothing about the record that it replaced.
      if (reply.kind === 'stored') statuses[index] = WriteStatus.ALREADY;
      continue;
    }
    statuses[index] = statusOf[reply.kind] | hasRecord;
    records.push(reply.previous.bytes);
  }
  return {
    statuses,
    records: records.length === 0 ? noBytes : Buffer.concat(records),
    newerVersions: newer.length === 0 ? noBytes : fromVersions(newer),
    refusals,
    purgeFloors: [],
  };
}

/** Wraps the results of a response. An answer that cannot be decoded counts as missing. */
export function toWriteAnswers(results: WriteResults | undefined, facts: ReplyFacts): WriteAnswers {
  return results === undefined ? sameAnswer(perhapsSent) : new RemoteWriteAnswers(results, facts);
}

class RemoteWriteAnswers implements WriteAnswers {
  readonly isNone = false;
  readonly incarnations: ReplyFacts['incarnations'];
  readonly #results: WriteResults;
  readonly #facts: ReplyFacts;
  /** The replies are decoded only when a caller needs more than their statuses. */
  #replies: readonly (WriteReply | undefined)[] | undefined;

  constructor(results: WriteResults, facts: ReplyFacts) {
    this.incarnations = facts.incarnations;
    this.#results = results;
    this.#facts = facts;
  }

  isStored(index: number): boolean {
    return this.#results.statuses[index] === WriteStatus.STORED;
  }

  isAsExpected(index: number): boolean {
    return this.#results.statuses[index] === (WriteStatus.STORED | asExpected);
  }

  answerAt(index: number): WriteAnswer {
    this.#replies ??= readReplies(this.#results, this.#facts);
    return this.#replies[index] ?? perhapsSent;
  }
}

/** Decodes one reply for each operation, or undefined for an unknown status. Inconsistent columns give no replies at all. */
function readReplies(
  { statuses, records, newerVersions, refusals }: WriteResults,
  facts: ReplyFacts,
): readonly (WriteReply | undefined)[] {
  const { hlcTime, purgeFloor, epoch, incarnations } = facts;
  let recordsAt = 0;
  let newerAt = 0;
  let refusalsAt = 0;
  const nextRecord = (): RecordView => {
    const record = readRecord(records, recordsAt);
    recordsAt += record.bytes.length;
    return record;
  };
  const read = (status: number): WriteReply | undefined => {
    const previous = (status & hasRecord) === 0 ? undefined : nextRecord();
    const kind = kindOf[status & ~(hasRecord | asExpected)];
    switch (kind) {
      case 'newer':
        return { kind, version: versionAt(newerVersions, newerAt++), previous, ...facts };
      case 'promised':
        return { kind, version: versionAt(newerVersions, newerAt++), ...facts };
      case 'stored':
        return { kind, previous, hlcTime, purgeFloor, epoch, incarnations };
      case 'refused':
        return { ...refusal(refusals[refusalsAt++]), ...facts };
      default:
        return kind && { kind, ...facts };
    }
  };
  try {
    const replies = [];
    for (let index = 0; index < statuses.length; index += 1) replies.push(read(statuses[index]!));
    return replies;
  } catch {
    return [];
  }
}

const statusOf: Readonly<Record<WriteReply['kind'], WriteStatus>> = {
  stored: WriteStatus.STORED,
  already: WriteStatus.ALREADY,
  newer: WriteStatus.NEWER,
  promised: WriteStatus.PROMISED,
  refused: WriteStatus.REFUSED,
  'below-floor': WriteStatus.BELOW_FLOOR,
  abstained: WriteStatus.ABSTAINED,
};

/** The kind of reply for each status. */
const kindOf: WriteReply['kind'][] = [];
for (const [kind, status] of Object.entries(statusOf)) kindOf[status] = kind as WriteReply['kind'];
