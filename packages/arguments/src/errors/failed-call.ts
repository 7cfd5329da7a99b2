/** Adds to an error which call has failed, and who made it. All of this runs only after a failure. */
import { isKvError, type KvError } from '@kv/errors';

export interface FailedCall {
  /** The name of the method. */
  readonly operation: string;
  readonly key?: unknown;
  /** The prefix of the call's namespace. It is absent or empty for a call on all keys. */
  readonly prefix?: string | undefined;
  /** The caller's options, which may be unchecked. */
  readonly options: { readonly signal?: AbortSignal | undefined } | null | undefined;
}

/** Returns the error with its call's name and key, and with the callers in its stack. */
export function withCall(error: unknown, call: FailedCall): unknown {
  if (nameCall(error, call)) traceToCaller([error]);
  return error;
}

/** Runs a synchronous step of a call, and names the call in its error. */
export function namingCall<Result>(call: FailedCall, step: () => Result): Result {
  try {
    return step();
  } catch (error) {
    nameCall(error, call);
    throw error;
  }
}

/**
 * Gives a KvError the fields `operation`, `key` and `prefix`, unless an inner call has done so. Returns false
 * for any other error, and for the reason of a signal, which must stay as it is because many calls share it.
 */
export function nameCall(error: unknown, call: FailedCall): error is KvError {
  if (!isKvError(error) || error === call.options?.signal?.reason || !Object.isExtensible(error))
    return false;
  if (error.operation !== undefined) return true;
  const { key, prefix } = error.key === undefined ? call : error;
  Object.assign(error, { operation: call.operation });
  withKey(error, { key, prefix });
  return true;
}

/**
 * Says which of a call's many keys an error is about. `nameCall` keeps both fields, because the key may
 * belong to another namespace than the call. The error must not be shared with other calls.
 */
export function withKey(error: KvError, { key, prefix }: Pick<FailedCall, 'key' | 'prefix'>): KvError {
  // Keys and prefixes can hold secrets, so they are not enumerable, which hides them from loggers.
  if (key !== undefined)
    Object.defineProperty(error, 'key', { value: key, writable: true, configurable: true });
  if (prefix) Object.defineProperty(error, 'prefix', { value: prefix, writable: true, configurable: true });
  return error;
}

/**
 * Appends the functions that await the running code to the stack of each error. V8 finds them by following promises, so call it from a
 * promise's handler or an async function. `overloaded` gets no trace, because a burst of them would slow down the calls that can succeed.
 */
export function traceToCaller(errors: readonly KvError[]): void {
  let frames: string[] | undefined;
  for (const error of errors) {
    if (error.code === 'overloaded') continue;
    frames ??= currentFrames();
    const stack = String(error.stack);
    error.stack = [stack, ...frames.filter((frame) => !stack.includes(frame))].join('\n');
  }
}

function currentFrames(): string[] {
  const trace: { stack?: string } = {};
  Error.captureStackTrace(trace, traceToCaller);
  return String(trace.stack).split('\n').slice(1);
}
