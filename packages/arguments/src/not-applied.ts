import { isKvError, KvError } from '@kv/errors';

/** Marks a KvError as `not-applied`. Use it for failures before a write is sent. */
export function notApplied(error: unknown): unknown {
  if (!isKvError(error)) return error;
  const { code, message, cause } = error;
  return new KvError(code, message, { outcome: 'not-applied', cause });
}

/** Runs a step that precedes a write, so that its errors say `not-applied`. */
export function beforeWrite<T>(step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw notApplied(error);
  }
}

export function refused(message: string): KvError {
  return new KvError('invalid-argument', message, { outcome: 'not-applied' });
}
