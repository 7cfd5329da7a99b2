import { isKvError } from '@kv/errors';
import { PreviousState } from '@kv/proto';

import type { AnyEncoding, Codec, Decoded } from '../arguments/encoding.js';

/**
 * The previous value cannot be told: a retry met its own first attempt, the caller declined it, or it does not fit the value
 * encoding. Distinct from `undefined`, which says that there was none.
 */
export const unknown: unique symbol = Symbol('kv.unknown');

/** What a write replaced. */
export type Previous<T> = T | undefined | typeof unknown;

export function decodePrevious<V extends AnyEncoding>(
  { previous, previousValue }: { readonly previous: PreviousState; readonly previousValue: Uint8Array },
  codec: Codec<V>,
): Previous<Decoded<V>> {
  if (previous === PreviousState.NONE) return undefined;
  if (previous !== PreviousState.VALUE) return unknown;
  return decodeReplaced(previousValue, codec);
}

export function decodeReplaced<V extends AnyEncoding>(
  value: Uint8Array,
  codec: Codec<V>,
): Previous<Decoded<V>> {
  try {
    return codec.decode(value, 'value');
  } catch (error) {
    // The write succeeded, and must not look as if it had failed because of what lay there before.
    if (isKvError(error)) return unknown;
    throw error;
  }
}
