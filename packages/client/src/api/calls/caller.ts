/** Hands the result of a call to the application, or an error that names the call and leads to its caller. */
import { type FailedCall, withCall } from '@kv/arguments';

import type { Attempts } from '../../operations/attempts.js';
import type { Operation, Waiter } from '../../operations/lifecycle/base-operation.js';

/** Runs a call that is a single operation. If `create` throws, the returned promise rejects. */
export function runOne<T>(
  { attempts, prefix }: { readonly attempts: Attempts; readonly prefix: string | undefined },
  name: string,
  key: unknown,
  options: FailedCall['options'],
  create: () => Operation<T>,
): Promise<T> {
  const caller = new Caller<T>(name, key, prefix, options);
  try {
    attempts.begin(create(), caller);
  } catch (error) {
    caller.reject(error);
  }
  return caller.result;
}

/** Names the failure of a call that takes several steps. */
export function named<T>(result: Promise<T>, call: FailedCall): Promise<T> {
  return result.catch((error: unknown) => {
    throw withCall(error, call);
  });
}

let lastResolve: unknown;

/** All promises share this executor, which saves a closure for each call. */
function keepResolve(resolve: unknown): void {
  lastResolve = resolve;
}

/** Does the same as `named` for a single operation, whose success must not pay for a second promise. */
class Caller<T> implements Waiter<T>, FailedCall {
  readonly result = new Promise<T>(keepResolve);
  readonly resolve = lastResolve as (value: T | Promise<T>) => void;

  constructor(
    readonly operation: string,
    readonly key: unknown,
    readonly prefix: string | undefined,
    readonly options: FailedCall['options'],
  ) {
    lastResolve = undefined;
  }

  reject(reason: unknown): void {
    this.resolve(
      whenAwaited(() => {
        throw withCall(reason, this);
      }),
    );
  }
}

/**
 * Runs `settle` where a stack trace shows the callers that await a promise. Resolve that promise with the returned one at once. It takes a
 * microtask to link the two, so `settle` runs in the one after.
 */
export function whenAwaited<T>(settle: () => T): Promise<T> {
  return Promise.resolve().then().then(settle);
}
