/** What an atomic read has seen of one key. */
import type { Version } from '@kv/hlc';
import type { RecordHead } from '@kv/storage';

export interface KeyToRead {
  readonly key: Uint8Array;
  /** A version leaves the value out only if the key has that version. */
  readonly omitsValue: boolean | { readonly timestamp: number; readonly node: number };
}

/** The result of a strong read. */
export interface Sighting {
  /** The value is undefined if the key is absent, or if the value is left out. */
  readonly value: Uint8Array | undefined;
  /** The size is undefined if the key is absent. */
  readonly valueBytes: number | undefined;
  /** The version of an absent key is that of its tombstone, or else the purge floor (rule *Confirm*). */
  readonly version: Version;
  readonly expiresAtMs: number;
  /** The record on which a quorum has agreed, if it is known. A later round recognizes it by its head. */
  readonly record: RecordHead | undefined;
}

export function absence(version: Version, record?: RecordHead): Sighting {
  return { value: undefined, valueBytes: undefined, version, expiresAtMs: 0, record };
}
