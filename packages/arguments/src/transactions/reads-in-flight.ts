import type { VersionFields } from '../options/conditions.js';
import type { Attempt } from './transaction.js';

/** Returns whether the function that was given this `tx` waits for a read of the store. */
export function hasReadsInFlight(tx: object): boolean {
  // The store may have its own copy of this package, whose symbol only has the same description.
  const key = Object.getOwnPropertySymbols(tx).find(({ description }) => description === 'kv.attempt');
  const attempt = key && (Reflect.get(tx, key) as Attempt<unknown, never, unknown, VersionFields>);
  return attempt?.pendingReads() !== undefined;
}
