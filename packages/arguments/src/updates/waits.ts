/** The waiting that `update`, `transaction` and `lock` do between their operations. A caller's signal, a deadline or `close()` ends it. */
import { type ErrorReason, KvError } from '@kv/errors';

import { listenToMany } from '../options/signals.js';
import type { DelayTimers } from '../time/timers.js';

export interface WaitsOptions {
  /** Makes the error of a wait that `close()` has ended. */
  readonly closedError: () => KvError;
  /** Returns the error for a new call while this many are waiting, if there is one. */
  readonly refusalAt?: (waits: number) => KvError | undefined;
  /** Called with 1 when a wait begins, and with -1 when it ends. */
  readonly onChange?: (change: 1 | -1) => void;
}

export interface TimePorts {
  readonly clock: { monotonicMs(): number };
  readonly timers: DelayTimers;
}

export interface WaitBounds {
  readonly signal: AbortSignal | undefined;
  /**
   * Returns the deadline by the monotonic clock, or `Infinity` for none. It is called again at that time, so the deadline may
   * move.
   */
  readonly endsAtMs: () => number;
  /** Returns the message of the `timeout` error. */
  readonly lateness: () => string;
  /** The `reason` of the `timeout` error. */
  readonly reason?: ErrorReason;
}

/** Starts to wait, and calls `done` or `fail` later. Returns a function that cancels the wait. */
export type Waitable<T> = (done: (value: T) => void, fail: (reason: unknown) => void) => () => void;

export class Waits {
  readonly #options: WaitsOptions;
  readonly #ports: TimePorts;
  /** The functions that fail each pending wait. */
  readonly #open = new Set<(reason: unknown) => void>();
  #isClosed = false;

  constructor(options: WaitsOptions, ports: TimePorts) {
    this.#options = options;
    this.#ports = ports;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Rejects with the signal's reason, or with a KvError that is `not-applied`. */
  until<T>(waitable: Waitable<T>, { signal, endsAtMs, lateness, reason }: WaitBounds): Promise<T> {
    const { clock, timers } = this.#ports;
    return new Promise((resolve, reject) => {
      this.#refuse(signal);
      let cancelTimer: (() => void) | undefined;
      const end = (): void => {
        if (this.#open.delete(fail)) this.#options.onChange?.(-1);
        signal?.removeEventListener('abort', onAbort);
        cancelTimer?.();
      };
      const fail = (reason: unknown): void => {
        end();
        takeBack();
        // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- A signal's reason may be anything.
        reject(reason);
      };
      const onAbort = (): void => fail(signal!.reason);
      const checkDeadline = (): void => {
        const leftMs = endsAtMs() - clock.monotonicMs();
        if (leftMs <= 0) fail(lateError(lateness(), reason));
        else if (leftMs < Infinity) cancelTimer = timers.after(leftMs, checkDeadline);
      };
      const takeBack = waitable((value) => {
        end();
        resolve(value);
      }, fail);
      this.#open.add(fail);
      this.#options.onChange?.(1);
      if (signal !== undefined) listenToMany(signal, onAbort);
      checkDeadline();
    });
  }

  /** Waits for what a function of the application has returned. That may reject after the wait has ended, which is not reported. */
  forResult<T>(returned: T | PromiseLike<T>, bounds: WaitBounds): Promise<T> {
    const pending = Promise.resolve(returned);
    pending.catch(() => undefined);
    return this.until<T>((done, fail) => {
      pending.then(done, fail);
      return () => undefined;
    }, bounds);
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

  /** Refuses a new call if it was aborted, after `close()`, or if too many calls are waiting already. */
  checkNewCall(signal: AbortSignal | undefined): void {
    this.#refuse(signal);
    const refusal = this.#options.refusalAt?.(this.#open.size);
    if (refusal !== undefined) throw refusal;
  }

  close(): void {
    this.#isClosed = true;
    for (const fail of this.#open) fail(this.#options.closedError());
  }

  #refuse(signal: AbortSignal | undefined): void {
    if (this.#isClosed) throw this.#options.closedError();
    if (signal?.aborted === true) throw signal.reason;
  }
}

export function lateError(message: string, reason?: ErrorReason): KvError {
  return new KvError('timeout', message, { reason, outcome: 'not-applied' });
}
