/** Reports the errors of a worker, and repeats its writes through outages. */
import { emitWarning } from 'node:process';

import { type ErrorCode, isKvError, toKvError } from '@kv/errors';

import type { WorkerOptions } from '../options.js';
import type { Tables } from '../stored/tables.js';
import { errorTextOf } from './error-text.js';
import type { Sleeper } from './sleeper.js';

/** A write that fails with one of these codes is repeated. */
const passingCodes: readonly ErrorCode[] = [
  'unavailable',
  'timeout',
  'overloaded',
  'clock-drift',
  'wrong-epoch',
  'disk-full',
];

const repeatMs = 250;

/** In an outage every job meets the same error, so each code is reported at most this often. */
const reportEveryMs = 5_000;

export interface ReporterOptions extends Pick<WorkerOptions, 'onError'> {
  /** This sleeper stops together with the worker. */
  readonly pauses: Sleeper;
  /** Is called when the client or the store turns out to be closed. */
  readonly onClosed: () => void;
}

export class Reporter {
  readonly #tables: Tables;
  readonly #options: ReporterOptions;
  readonly #reportedAtMs = new Map<ErrorCode, number>();

  constructor(tables: Tables, options: ReporterOptions) {
    this.#tables = tables;
    this.#options = options;
  }

  /** Repeats a write through an outage, for as long as `mayRepeat` allows. */
  async insist<Result>(write: () => Promise<Result>, mayRepeat = () => true): Promise<Result> {
    const { pauses } = this.#options;
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (!isPassing(error) || !mayRepeat()) throw error;
        this.report(error);
        await pauses.sleep(repeatMs);
        if (pauses.isStopped()) throw error;
      }
    }
  }

  /** Takes an error that belongs to no job. */
  report(error: unknown): void {
    const { pauses, onClosed } = this.#options;
    const { code } = toKvError(error);
    if (code === 'closed' && !pauses.isStopped()) onClosed();
    const nowMs = this.#tables.ports.clock.monotonicMs();
    if (pauses.isStopped() || nowMs - (this.#reportedAtMs.get(code) ?? -Infinity) < reportEveryMs) return;
    this.#reportedAtMs.set(code, nowMs);
    this.notify(error);
  }

  notify(error: unknown, job?: { readonly id: string; readonly attempt: number }): void {
    const warn = (cause: unknown): void => {
      const what = job === undefined ? 'a worker' : `attempt ${job.attempt} of a job`;
      emitWarning(`${what} of ${this.#tables.prefix} has an error`, {
        code: 'KV_QUEUE',
        detail: errorTextOf(cause),
      });
    };
    const { onError = warn } = this.#options;
    Promise.try(onError, error, job && { id: job.id, attempt: job.attempt }).catch(warn);
  }
}

/** A lost lock has the code of an outage, but waiting does not bring it back. */
export function isPassing(error: unknown): boolean {
  return isKvError(error) && passingCodes.includes(error.code) && error.reason !== 'lease-lost';
}
