/** Runs gets, puts and deletes as updates when they meet a promise on their key (rules *Strong reads* and *Plain writes*). */
import { compareVersions, type Version } from '@kv/hlc';

import { uncertainError } from '../../errors.js';
import { sameBytes } from '../../quorum/previous-record.js';
import type { KeyState, UpdateRequest } from '../../quorum/update.js';
import { serverTime } from '../../replica/times.js';
import type { Caller, RunningOperation } from '../caller.js';
import type { CheckedWrite } from '../check-request.js';
import type { Context } from '../context.js';
import type { CallOptions, GetResult, PreviousValue, WriteResult } from '../requests.js';

export function queueRead(
  context: Context,
  key: Uint8Array,
  options: CallOptions,
  caller: Caller<GetResult>,
): RunningOperation {
  context.counters.queuedReads += 1;
  return context.updates.submit({ key, update: { kind: 'read' } }, options, {
    resolve: ({ before: { value, version, expiresAtMs } }) =>
      caller.resolve(
        value === undefined
          ? { serverTime: serverTime(context), found: false, version: versionShown(version) }
          : { serverTime: serverTime(context), found: true, value, version, expiresAtMs },
      ),
    reject: (error) => caller.reject(error),
  });
}

/**
 * @param sent the versions with which the write was sent before, in rising order. Any of them may have taken effect.
 */
export function queueWrite(
  context: Context,
  { write, sent }: { readonly write: CheckedWrite; readonly sent: readonly Version[] },
  options: CallOptions,
  caller: Caller<WriteResult>,
): RunningOperation {
  const { key, value, ttlMs, operationId, upperBound, wantPrevious } = write;
  const request: UpdateRequest = {
    key,
    update: { kind: 'write', value, ttlMs, operationId },
    lowerBound: sent.at(-1)?.timestamp ?? write.lowerBound,
    upperBound,
    omitPrevious: !wantPrevious,
    waitsForAll: write.consistency === 'all',
    isRepeatable: sent.length > 0,
    ignoreQuota: write.ignoreQuota,
  };
  context.counters.queuedWrites += 1;
  return context.updates.submit(request, options, {
    resolve: ({ before, after }) =>
      caller.resolve({
        version: after!.version,
        previous: wantPrevious ? previousOf(before, operationId, sent) : { kind: 'not-asked' },
        serverTime: serverTime(context),
      }),
    reject: (error) => caller.reject(sent.length > 0 ? uncertainError(error) : error),
  });
}

/** The tombstone of member 0 stands for no record at all (rule *Accept*), and is shown as none. */
export function versionShown(version: Version): Version | undefined {
  return version.node === 0 ? undefined : version;
}

/** Rule *Previous value*: a write that meets itself cannot tell what was there before it. */
function previousOf(
  before: KeyState,
  operationId: Uint8Array | undefined,
  sent: readonly Version[],
): PreviousValue {
  const isOwn =
    sent.some((version) => compareVersions(version, before.version) === 0) ||
    (operationId !== undefined && sameBytes(before.operationId, operationId));
  if (isOwn) return { kind: 'unknown' };
  return before.value === undefined ? { kind: 'none' } : { kind: 'value', value: before.value };
}
