import { type ErrorCode, isKvError, KvError, type Outcome, toKvError } from '@kv/errors';

import { fewAttempts } from '../limits.js';

/**
 * How many attempts may end so. Another node, or the same one a moment later, may do better; what is wrong with a request, or with
 * what is stored, is the same everywhere.
 */
export function attemptsMax({ code, required }: KvError): number {
  // Replicas were not asked: only the node that was to coordinate has no room.
  if (code === 'disk-full' && required === undefined) return fewAttempts;
  return attemptsMaxOf[code];
}

const attemptsMaxOf: Readonly<Record<ErrorCode, number>> = {
  'invalid-argument': 1,
  unavailable: Infinity,
  timeout: Infinity,
  overloaded: Infinity,
  'memory-full': 1,
  'disk-full': 1,
  'clock-drift': Infinity,
  'wrong-epoch': Infinity,
  corrupt: fewAttempts,
  unimplemented: fewAttempts, // Nodes of another release may know it.
  closed: Infinity, // The node was.
  unauthenticated: fewAttempts, // Another node may have read the new users already.
  'permission-denied': 1,
  internal: fewAttempts,
};

/** Whatever fails before a write is sent: nothing was applied. */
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

export function closedError(outcome?: Outcome): KvError {
  return new KvError('closed', 'the client was closed', { outcome });
}

/** The failure of one attempt, naming the endpoint. */
export function failedAt({ endpoint }: { readonly endpoint: string }, error: unknown): KvError {
  const failure = toKvError(error);
  const { code, message, outcome, required, received, retryAfterMs } = failure;
  const facts = { outcome, required, received, retryAfterMs, cause: failure.cause ?? failure };
  return new KvError(code, message.startsWith(endpoint) ? message : `${endpoint}: ${message}`, facts);
}

/** Of a failed write: what the node or the transport is certain of, else unknown. */
export function outcomeOf({ code, outcome }: KvError): Outcome {
  // A node that does not understand a request, or does not have the method, did nothing with it.
  return outcome ?? (code === 'invalid-argument' || code === 'unimplemented' ? 'not-applied' : 'unknown');
}
