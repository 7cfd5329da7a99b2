import type { Timestamp } from '@kv/hlc';
import { readRecords, type RecordView } from '@kv/storage';

import type { Incarnation, OpenPromises, ReplyFacts, ScanReply } from './replies.js';

type PageFields = Omit<ScanReply & { kind: 'page' }, keyof ReplyFacts | 'kind' | 'records' | 'bytes'>;

/**
 * A page that keeps its records encoded until they are needed. Usually its bytes equal those of another owner's page,
 * and it is never decoded.
 */
export class PageOfBytes implements ReplyFacts {
  readonly kind = 'page';
  readonly bytes: Uint8Array;
  readonly more: boolean;
  readonly suspects: readonly number[] | undefined;
  readonly suspect: boolean | undefined;
  readonly purgedBelow: Timestamp | undefined;
  readonly lastHash: number | undefined;
  readonly openPromises: OpenPromises | undefined;
  readonly hlcTime: Timestamp;
  readonly purgeFloor: Timestamp;
  readonly epoch: number;
  readonly incarnations: readonly Incarnation[];
  #records: readonly RecordView[] | undefined;

  constructor(bytes: Uint8Array, fields: PageFields, facts: ReplyFacts) {
    this.bytes = bytes;
    this.more = fields.more;
    this.suspects = fields.suspects;
    this.suspect = fields.suspect;
    this.purgedBelow = fields.purgedBelow;
    this.openPromises = fields.openPromises;
    this.lastHash = fields.lastHash;
    this.hlcTime = facts.hlcTime;
    this.purgeFloor = facts.purgeFloor;
    this.epoch = facts.epoch;
    this.incarnations = facts.incarnations;
  }

  /** @throws KvError `corrupt` if the records are damaged */
  get records(): readonly RecordView[] {
    return (this.#records ??= readRecords(this.bytes));
  }
}
