import { type ErrorCode, KvError } from '@kv/errors';

/**
 * Why a node could not start:
 * - `usage`: its settings are wrong or contradict each other
 * - `address`: it cannot listen where it should: the port is taken, or the address is not one of this machine
 * - `data-directory`: the directory belongs to another node or cluster, is in use, damaged or not writable
 * - `cluster`: no member of the cluster to join answered
 * - `system`: the system failed to read a file that a setting names, and a later start may succeed
 */
export type StartFailureReason = 'usage' | 'address' | 'data-directory' | 'cluster' | 'system';

const codeOf: Readonly<Record<StartFailureReason, ErrorCode>> = {
  usage: 'invalid-argument',
  address: 'unavailable',
  'data-directory': 'invalid-argument',
  cluster: 'unavailable',
  system: 'unavailable',
};

/** The error with which `createNode` rejects. The message is one sentence for a person. */
export class StartFailure extends KvError {
  declare readonly reason: StartFailureReason;

  constructor(
    reason: StartFailureReason,
    message: string,
    facts: { code?: ErrorCode; cause?: unknown } = {},
  ) {
    super(facts.code ?? codeOf[reason], message, { reason, cause: facts.cause });
  }
}

/** These errors come from a busy machine or a network file system, and say nothing about the path. */
const transientCodes = [
  'EAGAIN',
  'EBUSY',
  'EIO',
  'EMFILE',
  'ENFILE',
  'ENOMEM',
  'ENOTCONN',
  'ESTALE',
  'ETIMEDOUT',
];

/** Returns the reason for a file that cannot be read. Supervisors do not restart a node after `usage`. */
export function unreadableFileReason(code = ''): StartFailureReason {
  return transientCodes.includes(code) ? 'system' : 'usage';
}

/** Recognises the error by its `reason` field, because `instanceof` fails between two installed copies of this package. */
export function isStartFailure(error: unknown): error is StartFailure {
  return error instanceof Error && 'reason' in error && Object.hasOwn(codeOf, String(error.reason));
}
