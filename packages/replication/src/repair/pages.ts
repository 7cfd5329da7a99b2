/** Pages of a partition, on their way from one copy to another. */
import type { RecordView } from '@kv/storage';

import { scanPageBytesMax, scanPageRecordsMax } from '../limits.js';
import type { ScanReply } from '../messages/replies.js';
import { type Evidence, isCurrent } from '../quorum/evidence.js';
import { anyTime, type Background, knowledgeOf } from './background.js';

export type Page = ScanReply & { readonly kind: 'page' };

export interface PagePlace {
  readonly partition: number;
  readonly member: number;
  /** The page begins after this key, or at the start if it is undefined. */
  readonly after: Uint8Array | undefined;
  /** Makes the member answer even if it may have lost records. Default false. */
  readonly rebuild?: boolean;
  /** Asks for the partition's promises in place of its records (rule 32). */
  readonly ofPromises?: boolean;
}

/** Fetches a page at the background's pace. Returns undefined if the other member gave none, or if the page is no longer wanted. */
export async function fetchPage(
  background: Background,
  place: PagePlace,
  isWanted: () => boolean,
): Promise<Page | undefined> {
  const page = await background.pacer.run(async () => {
    const result = isWanted() ? await askForPage(background, place) : undefined;
    return { bytes: bytesOf(result?.records ?? []), result };
  });
  return isWanted() ? page : undefined;
}

async function askForPage(
  background: Background,
  { partition, member, after, rebuild, ofPromises }: PagePlace,
): Promise<Page | undefined> {
  const reply = await background.replica(member)?.scanPartition({
    ...{ partition, rebuild, ofPromises, prefix: noBytes, after: after ?? noBytes, at: anyTime },
    limit: scanPageRecordsMax,
    bytesMax: scanPageBytesMax,
    deadlineMs: background.timeoutMs,
  });
  return reply?.kind === 'page' ? reply : undefined;
}

/**
 * Returns the key after which the next page begins. An empty page ends the partition even if it claims more, or it would be asked for
 * again and again.
 */
export function nextAfter({ more, records }: Pick<Page, 'more' | 'records'>): Uint8Array | undefined {
  return more ? records.at(-1)?.key : undefined;
}

/**
 * Stores the records that are newer than the local ones. Returns `false` if one was refused for lack of room, or if the evidence is
 * outdated (rule 9).
 */
export function takeIn(background: Background, records: readonly RecordView[], evidence: Evidence): boolean {
  const { engine, observer } = background;
  if (records.length === 0) return true;
  if (!isCurrent(evidence, knowledgeOf(background))) return false;
  const results = engine.apply(records, { isRepair: true, tellsPrevious: false });
  let isAllTaken = true;
  for (const [index, record] of records.entries()) {
    const kind = results.kindAt(index);
    if (kind === 'stored') observer?.applied?.({ record, repair: true });
    if (kind === 'refused') isAllTaken = false;
  }
  return isAllTaken;
}

export function bytesOf(records: readonly RecordView[]): number {
  return records.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

const noBytes = new Uint8Array(0);
