import { KvError } from '@kv/errors';

/** Returns the error for a request that is malformed, and therefore was not applied. */
export function refused(reason: string): KvError {
  return new KvError('invalid-argument', reason, { outcome: 'not-applied' });
}
