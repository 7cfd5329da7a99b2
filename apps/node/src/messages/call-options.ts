import { KvError } from '@kv/errors';
import { ConsistencyLevel as LevelMessage, type Version as VersionMessage } from '@kv/proto';
import type { CallOptions, ConsistencyLevel } from '@kv/replication';
import { isTimestamp, type Version } from '@kv/hlc';

import type { CallContext } from '../transport.js';

/** The header in which `@kv/client` tells, with every call, how many milliseconds the caller waits. */
export const timeoutMetadataKey = 'kv-timeout-ms';

/**
 * A request is answered this long before its caller gives up. So the caller learns how many replicas acknowledged, and
 * whether the write may have happened.
 */
const answerEarlierMs = 50;

/** Returns how long the caller waits, or undefined if it did not say. */
export function callerTimeoutMs({ metadata }: Pick<CallContext, 'metadata'>): number | undefined {
  const text = metadata.get(timeoutMetadataKey);
  if (text === undefined) return standardTimeoutMs(metadata.get('grpc-timeout'));
  const callerMs = typeof text === 'string' && /^\d+$/.test(text) ? Number(text) : 0;
  if (callerMs > 0) return Math.min(callerMs, timeoutMsMax);
  throw new KvError(
    'invalid-argument',
    `${timeoutMetadataKey}: expected a whole number of milliseconds above 0`,
    { outcome: 'not-applied' },
  );
}

/** Parses gRPC's standard header `grpc-timeout`, which has up to eight digits and a unit. */
function standardTimeoutMs(text: string | Uint8Array | undefined): number | undefined {
  const [, number, unit] = /^(\d{1,8})([HMSmun])$/.exec(String(text)) ?? [];
  if (unit === undefined) return undefined;
  return Math.min(Math.max(1, Math.floor(Number(number) * unitMs[unit]!)), timeoutMsMax);
}

/** The largest value of `Operation.timeout_ms`. */
const timeoutMsMax = 0xffff_ffff;

const unitMs: Readonly<Record<string, number>> = { H: 3.6e6, M: 6e4, S: 1e3, m: 1, u: 1e-3, n: 1e-6 };

/** Returns the time within which to answer a caller that waits for `callerMs`. */
export function answerWithinMs(callerMs: number): number {
  return Math.max(1, callerMs - Math.min(answerEarlierMs, callerMs / 10));
}

/** A scan may take as long as its caller likes: the request timeout bounds each of its pages, not the whole. */
export function scanOptions(context: CallContext): CallOptions {
  const callerMs = callerTimeoutMs(context);
  const timeoutMs = callerMs === undefined ? undefined : answerWithinMs(callerMs);
  return { signal: context.signal, timeoutMs, client: context.principal?.client };
}

export function toConsistency(level: LevelMessage): ConsistencyLevel {
  switch (level) {
    case LevelMessage.UNSPECIFIED:
    case LevelMessage.QUORUM:
      return 'quorum';
    case LevelMessage.ONE:
      return 'one';
    case LevelMessage.ALL:
      return 'all';
    case LevelMessage.LINEARIZABLE:
      return 'linearizable';
    default:
      throw new KvError('invalid-argument', `consistency: there is no level ${String(level)}`, {
        outcome: 'not-applied',
      });
  }
}

export function toVersion(message: VersionMessage | undefined, name = 'ticket'): Version | undefined {
  if (message === undefined) return undefined;
  const { timestamp, node } = message;
  if (isTimestamp(timestamp)) return { timestamp, node };
  throw new KvError('invalid-argument', `${name}: expected a version that a server issued`, {
    outcome: 'not-applied',
  });
}
