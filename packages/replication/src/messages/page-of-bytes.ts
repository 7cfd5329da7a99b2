import type { Timestamp } from '@kv/hlc';
import { readRecords, type RecordView } from '@kv/storage';

import type { Incarnation, OpenPromises, ReplyFacts } from './replies.js';

/** A page as it came. Mostly it is the same as another one, and nobody looks at its records one by one. */
export class PageOfBytes implements ReplyFacts {
  readonly kind = 'page';
  readonly bytes: Uint8Array;
  readonly more: boolean;
  readonly suspects: readonly number[];
  readonly openPromises: OpenPromises | undefined;
  readonly hlcTime: Timestamp;
  readonly purgeFloor: Timestamp;
  readonly epoch: number;
  readonly incarnations: readonly Incarnation[];
  #records: readonly RecordView[] | undefined;

  constructor(
    bytes: Uint8Array,
    {
      more,
      suspects,
      openPromises,
    }: Pick<PageOfBytes, 'more' | 'suspects'> & Partial<Pick<PageOfBytes, 'openPromises'>>,
    facts: ReplyFacts,
  ) {
    this.bytes = bytes;
    this.more = more;
    this.suspects = suspects;
    this.openPromises = openPromises;
    this.hlcTime = facts.hlcTime;
    this.purgeFloor = facts.purgeFloor;
    this.epoch = facts.epoch;
    this.incarnations = facts.incarnations;
  }

  /** @throws KvError `corrupt` if they are not intact */
  get records(): readonly RecordView[] {
    return (this.#records ??= readRecords(this.bytes));
  }
}
