/** Converts the keys of a client's atomic read or hold, and the read's result, from and to the wire. */
import { atomicReadKeysMax } from '@kv/arguments';
import { type AtomicReadResponse, type KeyToRead, packEntries, unpackKeys } from '@kv/proto';
import type { AtomicReadResult } from '@kv/replication';

import { refused } from '../messages/invalid-request.js';
import { authorize, type Principal } from '../security/principal.js';

/** A user may hold only keys that they may read (rule *Holds*). @throws KvError `invalid-argument` or `permission-denied` */
export function toKeysToRead(bytes: Uint8Array, principal: Principal): KeyToRead[] {
  let keys: KeyToRead[];
  try {
    keys = unpackKeys(bytes, atomicReadKeysMax);
  } catch (error) {
    throw refused(`keys: ${(error as Error).message}`);
  }
  const who = principal.identity();
  for (const { key } of keys) authorize(who, 'get', key);
  return keys;
}

export function fromAtomicReadResult({ entries, serverTime }: AtomicReadResult): AtomicReadResponse {
  return { entries: packEntries(entries), serverTime };
}
