import { isKvError, KvError, toKvError } from '@kv/errors';
import { type CallFailure, ClusterDefinition, grpcStatusOf, KVDefinition, kvErrorToTrailer } from '@kv/proto';
import { ServerError } from 'nice-grpc-common';

import { pathOf } from '../messages/method-path.js';
import type { Logger } from '../ports.js';

/**
 * What a caller is told of a failure. A defect is logged here in full, and told as nothing but `internal`: its message
 * may hold paths, addresses or data.
 *
 * @param call `path`: of the method, as the log names it
 */
export function toldError(
  error: unknown,
  { path, logger }: { readonly path: string; readonly logger: Logger },
): KvError {
  const told = toKvError(error);
  if (told.code === 'internal') {
    logger.error({ err: error, path }, 'a request failed for an internal reason');
    const { outcome, required, received } = told;
    const facts = { outcome, required, received };
    return withoutOutcome(new KvError('internal', 'internal error, see the log of the node', facts), path);
  }
  if (!isKvError(error)) logger.debug({ err: error, path }, 'a request failed');
  return withoutOutcome(told, path);
}

/** The same as a call tells it. */
export function failureOf(error: unknown, call: Parameters<typeof toldError>[1]): CallFailure {
  // Of the standard services.
  if (error instanceof ServerError) return { status: error.code, details: error.details };
  const told = toldError(error, call);
  return { status: grpcStatusOf(told.code), details: told.message, trailer: kvErrorToTrailer(told) };
}

const { get, scan, range, watch } = KVDefinition.methods;
const { describe, status, vitals, explain } = ClusterDefinition.methods;

/** As if it were a call of its own, for the reads of a session. */
export const readPath = pathOf(KVDefinition, get);

const readPaths: ReadonlySet<string> = new Set([
  readPath,
  pathOf(KVDefinition, scan),
  pathOf(KVDefinition, range),
  pathOf(KVDefinition, watch),
  pathOf(ClusterDefinition, vitals),
  pathOf(ClusterDefinition, explain),
  pathOf(ClusterDefinition, describe),
  pathOf(ClusterDefinition, status),
]);

/** An outcome says what became of a write: a failed read has none. */
function withoutOutcome(error: KvError, path: string): KvError {
  const { code, message, outcome, required, received, retryAfterMs, cause } = error;
  if (outcome === undefined || !readPaths.has(path)) return error;
  return new KvError(code, message, { required, received, retryAfterMs, cause });
}
