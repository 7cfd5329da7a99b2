/* oxlint-disable typescript/unified-signatures, typescript/no-unnecessary-type-parameters -- The comment of the interface says why. */
import type { Transaction, TransactionEntry } from './transaction.js';

type PutOptions = Parameters<Transaction<never, never, never, never>['put']>[2];

/**
 * A `Transaction` that also accepts the `tx` of a typed client or store, and keeps the types of its own values.
 *
 * TypeScript ignores the type parameters of overloaded methods when it compares two types, but checks them in a call. So each method
 * that has a value is generic, and is declared twice.
 */
export interface HelperTransaction<Key, Value, Decoded, Version> extends Pick<
  Transaction<Key, Value, Decoded, Version>,
  'has' | 'delete' | 'increment'
> {
  /** Returns the value, or `undefined` if the key is absent, deleted or expired. */
  get<D extends Decoded = Decoded>(key: Key): Promise<D | undefined>;
  get<D extends Decoded = Decoded>(key: Key): Promise<D | undefined>;
  /** Returns the value with its version and expiry, or `undefined` if the key does not exist. */
  getEntry<D extends Decoded = Decoded>(key: Key): Promise<TransactionEntry<D, Version> | undefined>;
  getEntry<D extends Decoded = Decoded>(key: Key): Promise<TransactionEntry<D, Version> | undefined>;
  put<V extends Value>(key: Key, value: V, options?: PutOptions): void;
  put<V extends Value>(key: Key, value: V, options?: PutOptions): void;
}
