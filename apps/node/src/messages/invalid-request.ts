import { type ErrorReason, KvError } from '@kv/errors';

/** Returns the error for a request that is malformed, and therefore was not applied. */
export function refused(message: string, reason?: ErrorReason): KvError {
  return new KvError('invalid-argument', message, { reason, outcome: 'not-applied' });
}
