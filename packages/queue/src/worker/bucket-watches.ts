import { textOf } from '@kv/arguments';

import { bucketMs, prefixOfBucket, timeOf } from '../stored/layout.js';
import type { Tables } from '../stored/tables.js';
import type { Candidate } from './lease.js';

export interface WatchListener {
  readonly onPut: (job: Candidate) => void;
  readonly onGone: (key: string) => void;
  /** Is called when a watch has ended, or may have missed a job. */
  readonly onGap: () => void;
  readonly report: (error: unknown) => void;
}

/** A watch outlasts its bucket by this time, because jobs are stored a little after the time in their key. */
const overlapMs = 2_000;

/** A watch costs more than reading if this many of its jobs are not due yet. */
const earlyJobsMax = 2_048;

/** Watches the jobs that are due in the current ten seconds. So producers need not notify anybody, and delayed jobs cost nothing. */
export class BucketWatches {
  readonly #tables: Tables;
  readonly #listener: WatchListener;
  readonly #watches = new Map<number, { readonly controller: AbortController; isSynced: boolean }>();
  #pausedUntilMs = -Infinity;

  constructor(tables: Tables, listener: WatchListener) {
    this.#tables = tables;
    this.#listener = listener;
  }

  /** Starts to watch the bucket, and returns whether its new jobs are being reported already. */
  cover(bucket: number): boolean {
    const isPaused = this.#tables.ports.clock.monotonicMs() < this.#pausedUntilMs;
    if (!isPaused && !this.#watches.has(bucket)) void this.#watch(bucket);
    return this.#watches.get(bucket)?.isSynced === true;
  }

  /** Ends all watches. No new one begins during the pause. */
  stop(pauseMs: number): void {
    if (this.#watches.size === 0) return;
    this.#pausedUntilMs = this.#tables.ports.clock.monotonicMs() + pauseMs;
    for (const { controller } of this.#watches.values()) controller.abort();
    this.#watches.clear();
  }

  async #watch(bucket: number): Promise<void> {
    const { jobs, time } = this.#tables;
    const { onPut, onGone, onGap, report } = this.#listener;
    const watch = { controller: new AbortController(), isSynced: false };
    const { signal } = watch.controller;
    this.#watches.set(bucket, watch);
    let earlyJobs = 0;
    try {
      for await (const event of jobs.watch({ prefix: prefixOfBucket(bucket), signal })) {
        if (event.type === 'gone') onGone(textOf(event.key));
        else if (event.type === 'put') {
          if (event.error !== undefined) throw event.error;
          const key = textOf(event.key);
          time.observe(event.version);
          onPut({ key, value: event.value, version: event.version });
          if (timeOf(key) > time.nowMs()) earlyJobs += 1;
          if (earlyJobs > earlyJobsMax) this.stop(bucketMs);
        } else {
          watch.isSynced = event.type === 'synced';
          if (event.type === 'synced') time.reach(event.atMs);
          else onGap();
          if (Math.abs(time.nowMs() - (bucket + 0.5) * bucketMs) > bucketMs / 2 + overlapMs) break;
        }
      }
    } catch (error) {
      if (!signal.aborted) {
        report(error);
        this.stop(bucketMs);
      }
    }
    if (!signal.aborted) this.#watches.delete(bucket);
    onGap();
  }
}
