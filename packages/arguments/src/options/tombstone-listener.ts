import type { VersionFields } from './conditions.js';

/**
 * A read of the client calls the function under this key of its options with the version of an absent key's tombstone. The Redis gateway
 * needs that version to notice a key that has come and gone. The option is a symbol, because it is no part of the client's API.
 */
export const onTombstone: unique symbol = Symbol.for('kv.onTombstone');

export type TombstoneListener = (version: VersionFields) => void;

export interface TombstoneOption {
  readonly [onTombstone]?: TombstoneListener | undefined;
}
