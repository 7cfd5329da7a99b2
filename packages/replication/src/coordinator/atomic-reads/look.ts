/** A strong read of one key, which also tells the version of an absence (rule *Confirm*). */
import { plusMs } from '@kv/hlc';

import { roundResendMs } from '../../limits.js';
import { serverTime } from '../../replica/times.js';
import { travelMs } from '../../replica/travel.js';
import type { Batcher } from '../batching/batcher.js';
import { promised, started } from '../caller.js';
import { Read } from '../reads/read.js';
import type { GetResult } from '../requests.js';
import { runStep } from '../transactions/status.js';
import { absence, type KeyToRead, type Sighting } from './sighting.js';

/** The id of a look lies this far ahead, so that it waits for every transaction and closes none (rule *Blocked keys*). */
const lookAheadMs = 60_000;

/** Rejects as a get does. @param current returns the batcher of the newest view */
export async function lookAt(
  current: () => Batcher,
  { key, omitsValue }: KeyToRead,
  deadlineAtMs: number,
): Promise<Sighting> {
  const seen = await lookWithoutQueue(current(), key);
  if (seen !== undefined) return seen;
  const { context } = current();
  const id = { timestamp: plusMs(serverTime(context), lookAheadMs), node: context.options.node(), salt: 0 };
  const timeoutMs = Math.max(1, Math.ceil(deadlineAtMs - context.clock.monotonicMs()));
  const request = { key, update: { kind: 'look', id }, omitPrevious: omitsValue === true } as const;
  const { before, beforeBytes } = await runStep(context, request, { timeoutMs });
  const { value, version, expiresAtMs } = before;
  if (value === undefined) return absence(version);
  return { value, valueBytes: beforeBytes ?? value.length, version, expiresAtMs, record: undefined };
}

/** Returns undefined where only the key's queue can tell, as at a promise, at an intent, or if the purge floors differ. */
async function lookWithoutQueue(batcher: Batcher, key: Uint8Array): Promise<Sighting | undefined> {
  // A read asks no owner twice, so the queue takes over if its messages seem lost.
  const options = { timeoutMs: roundResendMs + 2 * travelMs(batcher.context.health) };
  const request = { key, level: 'quorum', onPromise: 'fail' } as const;
  const read = await promised<GetResult>(
    (caller) => started(new Read(batcher, request, options, caller)),
    undefined,
  ).catch(() => undefined);
  if (read === undefined) return undefined;
  if (read.found) {
    const { value, version, expiresAtMs, hasIntent } = read;
    return hasIntent
      ? undefined
      : { value, valueBytes: value.length, version, expiresAtMs, record: undefined };
  }
  if (read.version !== undefined) return absence(read.version);
  return read.purgeFloor === undefined ? undefined : absence({ timestamp: read.purgeFloor, node: 0 });
}
