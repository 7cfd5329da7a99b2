import { isKvError } from '@kv/errors';
import { PreviousState } from '@kv/proto';

import type { AnyEncoding, Codec, Decoded } from '../arguments/encoding.js';

/**
 * Stands for a previous value that is not known: a retry met its own first attempt, the caller passed `previous: false`, or the
 * value does not fit the encoding. In contrast, `undefined` means that there was no previous value.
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
    // The write succeeded, so an undecodable previous value must not make it look failed.
    if (isKvError(error)) return unknown;
    throw error;
  }
}
