import { checkNoOptions } from '@kv/arguments';

import { progressBytesMax } from '../limits.js';
import { JobData } from '../stored/job-data.js';
import type { Tables } from '../stored/tables.js';
import { refusal } from './watched-promise.js';

const values = new JobData<unknown, unknown>('progress', progressBytesMax);

/** The progress of an attempt whose worker has died expires after this time. */
const keptMs = 24 * 3_600_000;

/** Stores the progress of one attempt. It has one write in flight at a time, and skips the values that come meanwhile, except for the last. */
export class Progress {
  readonly #tables: Tables;
  readonly #key: string;
  readonly #report: (error: unknown) => void;
  #text: string | undefined;
  #lastWrite = Promise.resolve();
  #isWaiting = false;

  constructor(tables: Tables, key: string, report: (error: unknown) => void) {
    this.#tables = tables;
    this.#key = key;
    this.#report = report;
  }

  set(value: unknown, rest: readonly unknown[]): Promise<void> {
    try {
      checkNoOptions(rest);
      this.#text = values.encode(value);
    } catch (error) {
      return refusal(error as Error, this.#tables.ports.timers, this.#report);
    }
    return this.#writeSoon();
  }

  delete(): Promise<void> {
    this.#text = undefined;
    return this.#writeSoon();
  }

  #writeSoon(): Promise<void> {
    if (!this.#isWaiting) {
      this.#isWaiting = true;
      this.#lastWrite = this.#writeAfter(this.#lastWrite).catch(this.#report);
    }
    return this.#lastWrite;
  }

  async #writeAfter(previous: Promise<void>): Promise<void> {
    const { progress, options } = this.#tables;
    await previous;
    this.#isWaiting = false;
    if (this.#text === undefined) await progress.delete(this.#key, options.write);
    else await progress.put(this.#key, this.#text, { ttlMs: keptMs, ...options.write });
  }
}
