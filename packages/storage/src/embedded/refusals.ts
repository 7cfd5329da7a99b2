import { errorOfItem, placeOf } from '@kv/arguments';
import { factsOf, isKvError, KvError } from '@kv/errors';

import type { RefusalCode } from '../engine/engine.js';

export function refuseLonger(role: 'key' | 'value', bytes: Uint8Array, bytesMax: number, remark = ''): never {
  throw new KvError(
    'invalid-argument',
    `a ${role} of ${bytes.length} bytes${remark} exceeds ${role}BytesMax ${bytesMax}`,
    { outcome: 'not-applied' },
  );
}

/** Returns a promise that rejects with what was thrown, because a write never throws. */
export function rejection(error: unknown): Promise<never> {
  // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- what was thrown, as it was
  return Promise.reject(error);
}

/**
 * All who wait for one sync get the same error from the log. A call that adds its name and key to that error
 * needs a copy.
 */
export function copyOfError(error: unknown): unknown {
  return isKvError(error) ? new KvError(error.code, error.message, factsOf(error)) : error;
}

export function rethrowCopy(error: unknown): never {
  throw copyOfError(error);
}

/**
 * Returns an error that names the key at its place in a batch. An error about the whole batch is returned as
 * it is.
 */
export function withKeyOfWrite(
  error: unknown,
  writes: readonly { readonly key: unknown }[],
  prefix: string,
): unknown {
  if (!isKvError(error) || error.place === undefined) return error;
  const write = writes.find((_, index) => placeOf('writes', index) === error.place);
  return errorOfItem(error, error.place, { givenKey: write?.key, prefix });
}

export function refusalOf(code: RefusalCode): KvError {
  return new KvError(code, refusals[code], { outcome: 'not-applied' });
}

export function readOnlyRefusal(): KvError {
  return new KvError(
    'invalid-argument',
    'the store was opened with readOnly, so it can neither be written nor watched: open it without that option',
    { outcome: 'not-applied' },
  );
}

const refusals: Readonly<Record<RefusalCode, string>> = {
  'memory-full': 'the store holds as many bytes as memoryBytesMax allows: delete something, or raise it',
  'disk-full': 'the disk is full: reads still work, and writes are accepted again once there is room',
  corrupt:
    "the key belongs to a partition that may have lost records: restore a backup, or open the store with damage: 'accept'",
  closed: 'the store was closed',
  internal: 'the disk failed: no write is acknowledged until the store is closed and opened again',
};
