import { isKvError, type KvError } from '@kv/client';

/**
 * Returns whether a loop of operations may go on after this error. A test that fails closes its clients, which then refuse at once. A loop
 * that went on would block the event loop, and the failure would never be reported.
 */
export function isPassing(error: unknown): error is KvError {
  // A node that is stopping answers `closed` too, and its answer is then the cause.
  return isKvError(error) && !(error.code === 'closed' && error.cause === undefined);
}
