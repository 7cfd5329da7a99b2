import { messageWithoutPlace } from '@kv/arguments';
import { commitKeysMax, type ErrorCode, isCommitTooLarge, KvError } from '@kv/client';

import type { GatewayPorts } from '../ports.js';
import { CommandError } from '../resp/errors.js';
import { asBytes, type ErrorReply, isError, type Reply } from '../resp/reply.js';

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
    'TRYAGAIN the command was not carried out, because it has waited too long for others; the cluster is overloaded or slow, or they wait behind transactions of other clients',
};

export const noRoom: ErrorReply = {
  error: 'TRYAGAIN the gateway has no memory left for this reply; read fewer large values at once',
};

/** Stands in for an unexpected error of a write, which has been reported. */
export const defect = new KvError('internal', 'the gateway has failed; see its log', { outcome: 'unknown' });

/** Thrown when the gateway sees for itself that no commit could take all keys. */
export class TooManyKeys extends KvError {
  constructor() {
    super('invalid-argument', `it has more than ${commitKeysMax} keys`, { outcome: 'not-applied' });
  }
}

export function isTooLarge(error: KvError): boolean {
  return error instanceof TooManyKeys || isCommitTooLarge(error);
}

/** Returns the refusal of a command that is too large. It also logs it, because cache libraries swallow the error and keep stale entries. */
export function beyondCommit(cause: KvError, { warn }: Pick<GatewayPorts, 'warn'>): CommandError {
  const text = `too large for one commit: ${cause.message}. With --allow-non-atomic, kv-redis stores such an MSET, MULTI or script in parts, but no other command`;
  warn?.(`refused a command that is ${text}`);
  return new CommandError(`CROSSSLOT this is ${text}`);
}

/** Converts a KvError to an error reply. Every code except UNKNOWN promises that the command has changed nothing. */
export function failureReply(error: KvError, { mayWrite }: { readonly mayWrite: boolean }): ErrorReply {
  // An error without an outcome states none. The reply's first word tells that of the command, which may differ from the operation's.
  // A commit may join the commands of several connections, so neither its places nor its keys belong in a
  // reply.
  const message = asBytes(new KvError(error.code, messageWithoutPlace(error)).message);
  if (mayWrite && error.outcome === 'unknown') {
    return { error: `UNKNOWN the command may or may not take effect: ${message}` };
  }
  return { error: `${codes[error.code]} ${message}` };
}

/** Returns the reply for a command on several keys that failed on one key and may have written another. */
export function partlyApplied(failure: ErrorReply): ErrorReply {
  if (isUnknown(failure)) return failure;
  const reason = failure.error.replace('the command was not carried out', 'a part was not carried out');
  return { error: `UNKNOWN the command may have been carried out in part: ${reason}` };
}

export function isUnknown({ error }: ErrorReply): boolean {
  return error.startsWith('UNKNOWN ');
}

/** Returns whether the reply settles its command. An error such as WRONGTYPE or NOPERM does, and so shows that a pipeline advances. */
export function isFinal(reply: Reply): boolean {
  return !isError(reply) || !(isUnknown(reply) || reply.error.startsWith('TRYAGAIN '));
}

export function isPassing(error: KvError): boolean {
  return codes[error.code] === 'TRYAGAIN';
}
