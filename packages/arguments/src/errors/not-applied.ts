import { type ErrorReason, factsOf, isKvError, KvError } from '@kv/errors';

/** Marks a KvError as `not-applied`. Use it for failures before a write is sent. */
export function notApplied(error: unknown): unknown {
  if (!isKvError(error)) return error;
  const { code, message } = error;
  const make = (): KvError => new KvError(code, message, { ...factsOf(error), outcome: 'not-applied' });
  return code === 'overloaded' ? untraced(make) : make();
}

/**
 * Makes an error without a stack trace, which would only lead to a socket or a timer. A trace costs more than an operation, so the failures
 * of a burst would keep the client from reading its answers.
 */
export function untraced(make: () => KvError): KvError {
  const { stackTraceLimit } = Error;
  // An assignment would throw in a process with frozen intrinsics.
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return make();
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}

/** Runs a step that precedes a write, so that its errors say `not-applied`. */
export function beforeWrite<T>(step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw notApplied(error);
  }
}

export function refused(message: string, reason?: ErrorReason): KvError {
  return new KvError('invalid-argument', message, { reason, outcome: 'not-applied' });
}
