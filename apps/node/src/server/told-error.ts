import { factsOf, isKvError, KvError, toKvError } from '@kv/errors';
import {
  type CallFailure,
  callNames,
  ClusterDefinition,
  grpcStatusOf,
  isReadOnly,
  KVDefinition,
  kvErrorToTrailer,
} from '@kv/proto';
import { ServerError } from 'nice-grpc-common';

import { pathOf } from '../messages/method-path.js';
import type { Logger } from '../ports.js';

/**
 * Returns the error that a caller gets for a failure. A defect is logged in full, but reported only as `internal`, because
 * its message may hold paths, addresses or data.
 *
 * @param call `path` names the method in the log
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

/** Converts a failure to the gRPC status and trailer with which its call ends. */
export function failureOf(error: unknown, call: Parameters<typeof toldError>[1]): CallFailure {
  // The standard services for health and reflection throw these.
  if (error instanceof ServerError) return { status: error.code, details: error.details };
  const told = toldError(error, call);
  return { status: grpcStatusOf(told.code), details: told.message, trailer: kvErrorToTrailer(told) };
}

const { get } = KVDefinition.methods;
const { describe, status, check, vitals, explain, usage, top } = ClusterDefinition.methods;

/** The reads of a session report their errors under this path, as if each were a call of its own. */
export const readPath = pathOf(KVDefinition, get);

const readPaths: ReadonlySet<string> = new Set([
  ...callNames.filter(isReadOnly).map((name) => pathOf(KVDefinition, KVDefinition.methods[name])),
  pathOf(ClusterDefinition, vitals),
  pathOf(ClusterDefinition, explain),
  pathOf(ClusterDefinition, usage),
  pathOf(ClusterDefinition, top),
  pathOf(ClusterDefinition, describe),
  pathOf(ClusterDefinition, status),
  pathOf(ClusterDefinition, check),
]);

/** An outcome says what became of a write: a failed read has none. */
function withoutOutcome(error: KvError, path: string): KvError {
  if (error.outcome === undefined || !readPaths.has(path)) return error;
  return new KvError(error.code, error.message, { ...factsOf(error), outcome: undefined });
}
