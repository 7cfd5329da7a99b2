import type { ErrorCode, KvError } from '@kv/client';

import { CommandError } from '../resp/errors.js';
import type { ErrorReply } from '../resp/reply.js';

const codes: Readonly<Record<ErrorCode, string>> = {
  unavailable: 'TRYAGAIN',
  timeout: 'TRYAGAIN',
  overloaded: 'TRYAGAIN',
  'clock-drift': 'TRYAGAIN',
  'wrong-epoch': 'TRYAGAIN',
  closed: 'TRYAGAIN',
  'memory-full': 'OOM',
  'disk-full': 'MISCONF',
  unauthenticated: 'NOAUTH',
  'permission-denied': 'NOPERM',
  'invalid-argument': 'REFUSED',
  unimplemented: 'REFUSED',
  corrupt: 'CORRUPT',
  internal: 'REFUSED',
};

export const overdue: ErrorReply = {
  error:
    'TRYAGAIN the command was not carried out, because it has waited too long for others; the cluster is overloaded or slow',
};

export const crowdedOut: ErrorReply = {
  error: 'TRYAGAIN the command was not carried out, because the cluster is overloaded',
};

export function beyondCommit(cause: string): CommandError {
  return new CommandError(
    `CROSSSLOT this is too large for one commit: ${cause}. With --allow-non-atomic, kv-redis runs such an MSET or MULTI key by key, but no other command`,
  );
}

/** Converts a KvError to an error reply. Every code except UNKNOWN promises that the command has changed nothing. */
export function failureReply(error: KvError, { mayWrite }: { readonly mayWrite: boolean }): ErrorReply {
  const message = Buffer.from(error.message).toString('latin1');
  if (mayWrite && error.outcome === 'unknown') {
    return { error: `UNKNOWN the command may or may not take effect: ${message}` };
  }
  return { error: `${codes[error.code]} ${message}` };
}

/** Returns the reply for a command on several keys that failed on one key and may have written another. */
export function partlyApplied(failure: ErrorReply): ErrorReply {
  if (isUnknown(failure)) return failure;
  return { error: `UNKNOWN the command may have been carried out in part: ${failure.error}` };
}

export function isUnknown({ error }: ErrorReply): boolean {
  return error.startsWith('UNKNOWN ');
}

export function isPassing(error: KvError): boolean {
  return codes[error.code] === 'TRYAGAIN';
}
