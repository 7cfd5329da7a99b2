import type { ClusterDescription } from '@kv/client';
import { askMembers } from '@kv/doctor';
import { hashKey, partitionOfHash } from '@kv/storage';

import type { ImportClient } from './ports.js';

interface SurveyContext {
  readonly client: Pick<ImportClient, 'describe' | 'status'>;
  readonly signal: AbortSignal;
}

/** A survey counts for this long after it began. So this is the most by which it can be older than a read of the key. */
const surveyAgeMsMax = 250;
const surveyIntervalMs = 100;

/** The members are listed anew after this time. A survey that failed is not repeated sooner. */
const describeIntervalMs = 2_000;

/** Reading this many keys takes less time than connecting to all members. */
const keysBeforeSurvey = 4_096;

/**
 * Keeps asking all members which partitions have locks, so that an import need not read the keys of the others. Without a recent answer
 * from every member, any key may be a lock.
 */
export class LockSurvey {
  readonly #context: SurveyContext;
  #described: { readonly cluster: ClusterDescription; readonly atMs: number } | undefined;
  #found = { atMs: -Infinity, partitions: 1, locked: new Set<number>() };
  #nextAtMs = 0;
  #keys = 0;

  constructor(context: SurveyContext) {
    this.#context = context;
  }

  mayBeLock(key: Uint8Array, nowMs: number): boolean {
    this.#keys += 1;
    if (this.#keys > keysBeforeSurvey && nowMs >= this.#nextAtMs) void this.#renew(nowMs);
    const { atMs, partitions, locked } = this.#found;
    if (Math.abs(nowMs - atMs) > surveyAgeMsMax) return true;
    return locked.size > 0 && locked.has(partitionOfHash(hashKey(key), partitions));
  }

  async #renew(atMs: number): Promise<void> {
    this.#nextAtMs = Infinity;
    const isComplete = await this.#survey(atMs).catch(() => false);
    this.#nextAtMs = atMs + (isComplete ? surveyIntervalMs : describeIntervalMs);
  }

  async #survey(atMs: number): Promise<boolean> {
    if (this.#described === undefined || atMs - this.#described.atMs >= describeIntervalMs)
      this.#described = { cluster: await this.#context.client.describe(), atMs };
    const { cluster } = this.#described;
    const locked = new Set<number>();
    for (const answer of await askMembers(cluster, [], this.#context)) {
      if ('error' in answer || answer.status.locks === undefined) return false;
      for (const partition of answer.status.locks.partitions) locked.add(partition);
    }
    this.#found = { atMs, partitions: cluster.partitions.length, locked };
    return true;
  }
}
