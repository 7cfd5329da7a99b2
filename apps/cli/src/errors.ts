import { BrokenPipeError, sentenceOf } from '@kv/cli-core';
import { withoutSecrets } from '@kv/client';
import { messageOf } from '@kv/doctor';
import { isKvError } from '@kv/errors';

import { type ExitCode, exitCodes } from './exit-code.js';

export { BrokenPipeError, messageOf, sentenceOf };

/** The command line is invalid, or asks for something impossible. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** The input of an import is not a list of records, is cut short, or is damaged. */
export class UnreadableInputError extends Error {
  override readonly name: string = 'UnreadableInputError';
}

/** The input of an import lacks some records, but those that it has are intact. */
export class IncompleteInputError extends UnreadableInputError {
  override readonly name = 'IncompleteInputError';
}

/** The command of `kv lock` could not be started. */
export class CannotRunError extends Error {
  override readonly name = 'CannotRunError';
  /** The code that a shell would give: 127 if the command does not exist, and 126 otherwise. */
  readonly exitCode: ExitCode;

  constructor(file: string, cause: unknown) {
    const { code } = cause as NodeJS.ErrnoException;
    const reason = code === 'EACCES' ? 'it is not executable' : messageOf(cause);
    super(`cannot run ${file}: ${code === 'ENOENT' ? 'there is no such command' : reason}`, { cause });
    this.exitCode = code === 'ENOENT' ? 127 : 126;
  }
}

export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CannotRunError) return error.exitCode;
  if (error instanceof BrokenPipeError) return exitCodes.ok;
  if (error instanceof UsageError) return exitCodes.usage;
  return isKvError(error) && error.code === 'invalid-argument' ? exitCodes.usage : exitCodes.failed;
}

/** Formats an error as the object that `--json` prints. */
export function errorObjectOf(error: unknown): { readonly error: object } {
  if (!isKvError(error)) return { error: { message: messageOf(error) } };
  const { code, reason, message, outcome, required, received, retryAfterMs } = error;
  return {
    error: { code, reason, message: withoutSecrets(message), outcome, required, received, retryAfterMs },
  };
}
