import { isPromise } from 'node:util/types';

import { type ErrorCode, isKvError, type KvError } from '@kv/errors';

/** An error with one of Level's codes, by which applications recognize errors of any Level database. */
export class LevelError extends Error {
  readonly code: string;

  constructor(code: string, message: string, cause?: KvError) {
    super(message, cause === undefined ? undefined : { cause });
    this.name = code === 'LEVEL_ABORTED' ? 'AbortError' : 'LevelError';
    this.code = code;
  }
}

/** Maps the store's error codes to those that classic-level uses in the same situation. */
const levelCodes: Partial<Record<ErrorCode, string>> = {
  unavailable: 'LEVEL_LOCKED',
  corrupt: 'LEVEL_CORRUPTION',
  'disk-full': 'LEVEL_IO_ERROR',
  internal: 'LEVEL_IO_ERROR',
  closed: 'LEVEL_DATABASE_NOT_OPEN',
};

/** Runs a store operation and converts its errors to Level's, with the original error as the cause. */
export function inLevelTerms<Result>(act: () => Result): Result {
  try {
    const result = act();
    return isPromise(result) ? (result.catch(rethrow) as Result) : result;
  } catch (error) {
    return rethrow(error);
  }
}

function rethrow(error: unknown): never {
  const code = isKvError(error) ? codeOf(error) : undefined;
  throw code === undefined ? error : new LevelError(code, (error as KvError).message, error as KvError);
}

function codeOf({ code, cause }: KvError): string | undefined {
  // The operating system may have refused, for example because the directory is read-only or is a file.
  const isOfSystem = /^E[A-Z0-9]+$/.test(String((cause as { code?: unknown } | undefined)?.code));
  return levelCodes[code] ?? (isOfSystem ? 'LEVEL_IO_ERROR' : undefined);
}
