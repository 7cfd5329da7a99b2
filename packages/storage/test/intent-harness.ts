import { encodeRecord } from '../src/record/encode-record.js';
import { encodeIntent, type EntryState, type TransactionId } from '../src/record/intent.js';
import { statusKeyOf } from '../src/record/status-key.js';
import { bytesOf, stamp } from './engine-harness.js';

export const idOf = (order: number): TransactionId => ({ timestamp: stamp(order), node: 1, salt: 7 });

/** The order determines the version, and an undefined value stands for a tombstone. */
export function entryOf(value: string | undefined, order: number, expiresAtMs = 0): EntryState {
  const version = { timestamp: stamp(order), node: 1 };
  return { value: value === undefined ? undefined : bytesOf(value), version, expiresAtMs };
}

export function intentOf(
  key: string,
  { id = idOf(2), before = entryOf('old', 1), after = entryOf('new', 3) } = {},
): Uint8Array {
  const value = encodeIntent({ id, before, after });
  return encodeRecord({ key: bytesOf(key), value, version: after.version, hasIntent: true });
}

export function statusOf(id: TransactionId, state: 'committed' | 'closed'): Uint8Array {
  const tombstone = state === 'closed';
  const { version } = entryOf(undefined, 9);
  return encodeRecord({ key: statusKeyOf(id), value: bytesOf(tombstone ? '' : 'keys'), version, tombstone });
}
