import type { Timestamp } from '@kv/hlc';

import type { AppendedBatch } from '../memory/record-memory.js';
import type { LogPosition } from '../record/log-position.js';
import { CeilingMark } from './ceiling-mark.js';
import { DurabilityWaiters } from './durability-waiters.js';

/** Tracks how far the log is durable, and the callers that wait for more. */
export class LogProgress {
  readonly waiters = new DurabilityWaiters();
  readonly ceiling: CeilingMark;
  #written = 0 as LogPosition;
  #records = 0;
  #batches = 0;

  constructor(ceiling: Timestamp) {
    this.ceiling = new CeilingMark(ceiling);
  }

  get written(): LogPosition {
    return this.#written;
  }

  get records(): number {
    return this.#records;
  }

  get batches(): number {
    return this.#batches;
  }

  /** Records that these batches, and the ceiling that they carried, are as durable as the level promises. */
  reach(batches: readonly AppendedBatch[], ceiling: Timestamp): void {
    this.#batches += batches.length;
    for (const { records, position } of batches) {
      this.#records += records;
      if (position > this.#written) this.#written = position;
    }
    this.waiters.resolveUpTo(this.#written);
    this.ceiling.persisted(ceiling);
  }

  /** @param error is called only if somebody waits, because capturing a stack is expensive */
  rejectAll(error: () => Error): void {
    if (this.waiters.empty && this.ceiling.idle) return;
    const made = error();
    this.waiters.rejectAll(made);
    this.ceiling.rejectAll(made);
  }
}
