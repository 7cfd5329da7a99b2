/** The waiting that `update` and `lock` do between their operations. A caller's signal, a deadline or `close()` ends it. */
import { listenToMany } from '@kv/arguments';
import { KvError } from '@kv/errors';

import { overloadedRetryMs } from '../limits.js';
import type { TimePorts } from '../ports.js';
import { closedError } from '../retries/failure.js';

export interface WaitBounds {
  readonly signal: AbortSignal | undefined;
  /**
   * Returns the deadline by the monotonic clock, or `Infinity` for none. It is called again at that time, so the deadline may
   * move.
   */
  readonly endsAtMs: () => number;
  /** Returns the message of the `timeout` error. */
  readonly lateness: () => string;
}

/** Starts to wait, and calls `done` or `fail` later. Returns a function that cancels the wait. */
export type Waitable<T> = (done: (value: T) => void, fail: (reason: unknown) => void) => () => void;

export class Waits {
  readonly #waitsMax: number;
  readonly #ports: TimePorts;
  /** The functions that fail each pending wait. */
  readonly #open = new Set<(reason: unknown) => void>();
  #isClosed = false;

  constructor({ operationsMax }: { readonly operationsMax: number }, ports: TimePorts) {
    this.#waitsMax = operationsMax;
    this.#ports = ports;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Rejects with the signal's reason, or with a KvError that is `not-applied`. */
  until<T>(waitable: Waitable<T>, { signal, endsAtMs, lateness }: WaitBounds): Promise<T> {
    const { clock, timers } = this.#ports;
    return new Promise((resolve, reject) => {
      this.#refuse(signal);
      let cancelTimer: (() => void) | undefined;
      const end = (): void => {
        this.#open.delete(fail);
        signal?.removeEventListener('abort', onAbort);
        cancelTimer?.();
      };
      const fail = (reason: unknown): void => {
        end();
        takeBack();
        // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- A signal's reason may be anything.
        reject(reason);
      };
      const onAbort = (): void => fail(signal!.reason);
      const watchDeadline = (): void => {
        const leftMs = endsAtMs() - clock.monotonicMs();
        if (leftMs <= 0) fail(lateError(lateness()));
        else if (leftMs < Infinity) cancelTimer = timers.after(leftMs, watchDeadline);
      };
      const takeBack = waitable((value) => {
        end();
        resolve(value);
      }, fail);
      this.#open.add(fail);
      if (signal !== undefined) listenToMany(signal, onAbort);
      watchDeadline();
    });
  }

  /** @param alarm Its `wake` is set to a function that ends the pause early. */
  pause(pauseMs: number, bounds: WaitBounds, alarm?: { wake: (() => void) | undefined }): Promise<void> {
    return this.until((done) => {
      const cancel = this.#ports.timers.after(pauseMs, done);
      if (alarm !== undefined)
        alarm.wake = () => {
          cancel();
          done();
        };
      return cancel;
    }, bounds);
  }

  /** Refuses a new call if it was aborted, if the client is closed, or if `operationsMax` calls are waiting already. */
  checkNewCall(signal: AbortSignal | undefined): void {
    this.#refuse(signal);
    if (this.#open.size < this.#waitsMax) return;
    const message = `${this.#open.size} calls of update or lock are waiting in this client already`;
    throw new KvError('overloaded', message, { outcome: 'not-applied', retryAfterMs: overloadedRetryMs });
  }

  close(): void {
    this.#isClosed = true;
    for (const fail of this.#open) fail(closedError('not-applied'));
  }

  #refuse(signal: AbortSignal | undefined): void {
    if (this.#isClosed) throw closedError('not-applied');
    if (signal?.aborted === true) throw signal.reason;
  }
}

export function lateError(message: string): KvError {
  return new KvError('timeout', message, { outcome: 'not-applied' });
}
