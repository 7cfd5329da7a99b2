/**
 * A directory is refused as `corrupt` for damage, and also if it is intact but belongs to a newer release or another program. Only damage may
 * lead to a salvage, or to the advice to start anew.
 */
import { isKvError, KvError } from '@kv/errors';

import { isReadError } from './with-file.js';

/** Returns the error for a damaged or missing file without which the directory cannot be opened. */
export function damagedFile(message: string): KvError {
  return new KvError('corrupt', message, { reason: 'file-damaged' });
}

/** Returns whether a directory was refused because a file is damaged, missing or unreadable. */
export function isDamage(error: unknown): boolean {
  if (!isKvError(error)) return isReadError(error);
  return error.reason === 'file-damaged' || isReadError(error.cause);
}
