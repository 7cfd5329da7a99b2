import type { Timestamp } from '@kv/hlc';
import type { RecordView } from '@kv/storage';
import type { ReplicaChannel } from '../../messages/channel.js';
import type { ScanReply } from '../../messages/replies.js';
import type { JointOwners } from '../../ports.js';
import type { ConsistencyLevel } from '../../quorum/consistency-level.js';
import type { Ownership } from '../../quorum/ownership.js';

/** Asks for one page, either of a single partition or of a range over all partitions. */
export interface PageRequest {
  /** Names the page in error messages. */
  readonly what: string;
  /** Member numbers in the order in which they are asked. */
  readonly owners: readonly number[];
  readonly joint?: JointOwners | undefined;
  readonly ownership?: Ownership | undefined;
  readonly isReverse?: boolean | undefined;
  /** Owners may show records without their values. Such a record must never be stored, so nothing is repaired. */
  readonly omitValues?: boolean | undefined;
  readonly level: ConsistencyLevel;
  readonly ask: (
    replica: ReplicaChannel,
    bounds: { readonly at: Timestamp; readonly deadlineMs: number },
    member: number,
  ) => Promise<ScanReply>;
}

export interface MergedPage {
  readonly records: readonly RecordView[];
  /** The last key that was looked at, if more follow behind it. */
  readonly next: Uint8Array | undefined;
}
