/** The atomic reads and holds of a simulated client, on the keys that transactions use. */
import type { KvClient } from '@kv/client';
import type { SerialRead } from '@kv/testing/checkers';

import { accounts, serialKeys } from '../plan/draw-transactions.js';
import { keyUseOf, type PlannedOperation } from '../plan/plan.js';
import type { Limits } from './client-updates.js';

/** With this many further keys, the client has to read in two parts. */
const paddingOfTwoParts = 1_022;

/** Returns the entries of the operation's keys. Keys of the padding lie between the first and the others, and are never written. */
export async function readAtomically(
  client: KvClient,
  operation: PlannedOperation,
  limits: Limits,
): Promise<SerialRead[]> {
  const { id, padding = id % 23 === 0 ? paddingOfTwoParts : 0 } = operation;
  const keys = keysOf(operation);
  const all = keys.toSpliced(1, 0, ...Array.from({ length: padding }, (_, index) => `padding${index}`));
  const entries = await client.getAtomic(all, limits);
  return keys.map((key) => ({ key, entry: entries[all.indexOf(key)] as SerialRead['entry'] }));
}

/** Every other hold is never released, like that of a client that has died. */
export async function holdKeys(client: KvClient, operation: PlannedOperation, limits: Limits): Promise<void> {
  const hold = await client.holdKeys(keysOf(operation), limits);
  if (operation.id % 2 === 0) hold.release();
}

function keysOf({ key, readKeys }: PlannedOperation): readonly string[] {
  return readKeys ?? (keyUseOf(key) === 'account' ? accounts : serialKeys);
}
