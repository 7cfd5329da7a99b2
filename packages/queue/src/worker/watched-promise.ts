import type { Ports } from '../ports.js';

/** A promise that knows whether somebody awaits or catches it, and that is never an unhandled rejection. */
export class WatchedPromise<Value> extends Promise<Value> {
  static override readonly [Symbol.species] = Promise;
  hasHandler = false;

  static of<Value>(source: Promise<Value>): WatchedPromise<Value> {
    const promise = new WatchedPromise<Value>((resolve, reject) => void source.then(resolve, reject));
    promise.catch(() => undefined);
    promise.hasHandler = false;
    return promise;
  }

  override then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((error: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    this.hasHandler ||= typeof onRejected === 'function';
    return super.then(onFulfilled, onRejected);
  }
}

/** Returns a promise that rejects with the error. If nobody awaits or catches it, the error is reported instead of crashing the process. */
export function refusal(
  error: Error,
  timers: Ports['timers'],
  report: (error: unknown) => void,
): Promise<never> {
  const promise = WatchedPromise.of<never>(Promise.reject(error));
  timers.nextTurn(() => {
    if (!promise.hasHandler) report(error);
  });
  return promise;
}
