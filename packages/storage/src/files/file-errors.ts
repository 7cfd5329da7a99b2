import { hasCode, isKvError, KvError } from '@kv/errors';

import { denialDetails } from './denied-file.adapter.js';

/**
 * The operating system's code of a file error, if it has one. It avoids `instanceof`, which
 * fails between realms.
 */
export function fileErrorCode(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  const { code } = error as { code?: unknown };
  return typeof code === 'string' ? code : undefined;
}

/** Returns whether the error comes from the operating system. */
export function isSystemError(error: unknown): boolean {
  return /^E[A-Z0-9]+$/.test(fileErrorCode(error) ?? '');
}

/** Returns whether the disk or the quota is full, which may pass. */
export function isDiskFull(error: unknown): boolean {
  const code = fileErrorCode(error);
  return code === 'ENOSPC' || code === 'EDQUOT';
}

export function isOutOfDescriptors(error: unknown): boolean {
  const code = fileErrorCode(error);
  return code === 'EMFILE' || code === 'ENFILE';
}

/** Returns whether `retryingFileSystem` has given up on an operation, which may still succeed later. */
export function isBlocked(error: unknown): error is KvError {
  return hasCode(error, 'unavailable');
}

export function isDenied(error: unknown): boolean {
  const code = fileErrorCode(error);
  return code === 'EACCES' || code === 'EPERM' || code === 'EROFS';
}

export function isMissing(error: unknown): boolean {
  return fileErrorCode(error) === 'ENOENT';
}

export function directoryLocked(message: string, cause?: unknown): KvError {
  return new KvError('unavailable', message, { reason: 'directory-locked', cause });
}

/** Turns whatever goes wrong into a KvError that says what was being done. */
export async function naming<Result>(doing: string, task: () => Promise<Result>): Promise<Result> {
  try {
    return await task();
  } catch (error) {
    throw isKvError(error) ? error : toFileError(error, doing);
  }
}

/** Turns a failure of the file system into one that says what was being done, and to which path. */
export function toFileError(error: unknown, doing: string): KvError {
  const message = error instanceof Error || hasMessage(error) ? error.message : String(error);
  if (isDenied(error))
    return new KvError('invalid-argument', `${doing}: permission denied${denialDetails(error)}`, {
      cause: error,
    });
  switch (fileErrorCode(error)) {
    case 'KV_LOCKED':
      return directoryLocked(message, error);
    case 'ENOTDIR':
    case 'EEXIST':
    case 'EISDIR':
    case 'ENOENT':
      return new KvError('invalid-argument', `${doing}: ${message}`, { cause: error });
    case 'ENOSPC':
    case 'EDQUOT':
      return new KvError('disk-full', `${doing}: the disk is full`, { cause: error });
    default:
      return new KvError('internal', `${doing}: ${message}`, { cause: error });
  }
}

function hasMessage(error: unknown): error is { message: string } {
  return (
    typeof error === 'object' &&
    error !== null &&
    typeof (error as { message?: unknown }).message === 'string'
  );
}
